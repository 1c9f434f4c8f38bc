/**
 * Executes the calls of `paxbench snapshot`. A backup consists of the state machine's sections of a snapshot:
 *
 *     format | machine | machine's extension
 *
 * It arrives in parts, which snapshots have as reserved keys of the key-value machine. So they survive a restart and reach a new
 * member like any other key, and no client sees them before one command installs them all. In memory they stay in the
 * buffers of their commands, which the protocol's log holds anyway.
 */
import { Reader } from "../../../sdk/core/bytes.ts";
import { decode, encode } from "../../../sdk/core/codec.ts";
import { readText } from "../../../sdk/core/text.ts";
import { outOfMemory, OutOfMemoryError } from "../../../sdk/core/thrown.ts";
import { requireFormat, snapshotWriter, userFormat, type StateMachine } from "../../engine/machine.ts";
import type { Stored } from "../kv/cells.ts";
import { backupAnswer, backupCall, backupKey, upload } from "./backup-calls.ts";
import type { BackupAnswer, BackupCall, Upload } from "./backup-calls.ts";

type RestoreCall = BackupCall & { readonly type: "restore" };

export interface BackupHost extends StateMachine {
  readonly extension: NonNullable<StateMachine["extension"]>;
  snapshotBytes(): number;
  /** This is true until a client has written anything. */
  readonly isEmpty: boolean;
  /** These two access a reserved key. Null stands for an absent key. */
  reserved(key: string): Uint8Array | null;
  setReserved(key: string, value: Uint8Array | null): void;
  /** Makes a new store of the one that `install` puts in place. */
  renew(call: RestoreCall, install: () => void): void;
}

/** Returns the name of the user's machine whose state the backup has, if any. */
export const machineIn = (backup: Uint8Array): string | undefined => {
  const reader = new Reader(backup);
  return reader.byte() === userFormat ? readText(reader) : undefined;
};

const partKey = (index: number): string => `${backupKey}/${index}`;

export class Backups {
  /** A replica calls these when it executes their marks. They are not replicated state. */
  readonly onMarks = new Map<number, () => void>();
  readonly #host: BackupHost;
  /** The value of the reserved key. */
  #upload: Upload | null = null;
  #parts: Stored[] = [];

  constructor(host: BackupHost) {
    this.#host = host;
  }

  /** This is true while parts wait for the rest of their restore. */
  get isRestoring(): boolean {
    return this.#upload !== null && this.#upload.parts > 0;
  }

  /** The host must write these keys into its snapshots. */
  get parts(): readonly Stored[] {
    return this.#parts;
  }

  /** Replicas that have applied the same requests return the same bytes. */
  take(): Uint8Array {
    const writer = snapshotWriter(this.#host.snapshotBytes());
    writer.byte(this.#host.snapshotFormat!);
    this.#host.snapshot(writer, true);
    this.#host.extension.snapshot(writer);
    return writer.bytes.subarray(0, writer.length);
  }

  /** Executes an encoded `backupCall`, and returns its encoded `backupAnswer`. */
  execute(encoded: Uint8Array): Uint8Array {
    return encode(backupAnswer, this.#answer(decode(backupCall, encoded)));
  }

  /** Call this after the host has installed a snapshot. */
  installed(): void {
    const value = this.#host.reserved(backupKey);
    this.#upload = value && decode(upload, value);
    this.#parts = Array.from({ length: this.#upload?.parts ?? 0 }, (_, index) => ({
      key: partKey(index),
      value: this.#host.reserved(partKey(index))!,
    }));
    for (const { key } of this.#parts) this.#host.setReserved(key, null);
  }

  /** Call this after a client's write, because an interrupted restore can then never be completed. */
  discardParts(): void {
    if (!this.isRestoring) return;
    this.#parts = [];
    this.#setUpload(null);
  }

  #answer(call: BackupCall): BackupAnswer {
    if (call.type === "mark") {
      this.onMarks.get(call.mark)?.();
      return { type: "done" };
    }
    const isSameFile = this.#upload?.file === call.file;
    if (!this.#host.isEmpty) {
      this.discardParts();
      return { type: isSameFile && this.#upload !== null ? "restoredBefore" : "notEmpty" };
    }
    const parts = isSameFile ? this.#upload!.parts : 0;
    if (call.type === "restore") return call.parts === parts ? this.#restore(call) : { type: "displaced" };
    if (call.index > parts) return { type: "displaced" };
    // A part that is there already comes from a restore that is repeated.
    if (call.index < parts) return { type: "done" };
    if (!isSameFile) this.discardParts();
    this.#parts.push({ key: partKey(parts), value: call.bytes });
    this.#setUpload({ file: call.file, parts: parts + 1 });
    return { type: "done" };
  }

  /**
   * A fault of the backup must not escape, because it would end every replica, and again whenever one replays its journal. A
   * failed allocation must escape, because the other replicas may have succeeded, and this one would diverge from them.
   */
  #restore(call: RestoreCall): BackupAnswer {
    const parts = this.#parts.map(({ value }) => value);
    this.discardParts();
    const before = this.take();
    try {
      const backup = Buffer.concat(parts);
      this.#host.renew(call, () => this.#install(new Uint8Array(backup.buffer, backup.byteOffset, backup.length)));
    } catch (error) {
      if (outOfMemory(error) !== null)
        throw new OutOfMemoryError("out of memory during a restore; start this replica again with more memory", {
          cause: error,
        });
      this.#install(before);
      return { type: "invalid", reason: error instanceof Error ? error.message : String(error) };
    }
    // The backup may have been taken during an interrupted restore.
    this.discardParts();
    this.#setUpload({ file: call.file, parts: 0 });
    return { type: "done" };
  }

  #install(backup: Uint8Array): void {
    const reader = new Reader(backup);
    this.#host.install(reader, requireFormat(reader.byte(), this.#host));
    this.#host.extension.install(reader);
    reader.expectDone();
  }

  #setUpload(next: Upload | null): void {
    this.#upload = next;
    this.#host.setReserved(backupKey, next && encode(upload, next));
  }
}
