/** The backups that a replica has taken for `paxbench snapshot save`. It keeps one for each connection, which fetches it in parts. */
import { createHash } from "node:crypto";
import { outOfMemory } from "../../../sdk/core/thrown.ts";
import type { Engine } from "../../../cluster/engine/engine.ts";
import { backupHostOf } from "../../../cluster/machines/service/machine.ts";
import type { Shortage } from "./memory.ts";

/** The first question with a new `mark` asks for a backup. Those that follow fetch it. */
export interface BackupQuestion {
  readonly mark: number;
  /** If this is false, the replica takes the backup when it executes the mark. */
  readonly atOnce: boolean;
  /** The answer has the bytes from `start` up to `end`. */
  readonly start: number;
  readonly end: number;
}

export interface BackupPart {
  readonly size: number;
  /** The SHA-256 of the whole backup. */
  readonly digest: string;
  /** The number of commands that the replica had executed. */
  readonly commands: number;
  readonly isEmpty: boolean;
  readonly isRestoring: boolean;
  readonly bytes: Uint8Array;
}

/** A replica refuses a backup for which it lacks the memory. */
export type BackupReply = BackupPart | Shortage;

export const isRefusal = (reply: BackupReply): reply is Shortage => "needed" in Object(reply);

export const digestOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

interface Wanted {
  readonly mark: number;
  readonly cancel: () => void;
  taken: BackupReply | null;
}

export class TakenBackups {
  readonly #ofGateways = new Map<number, Wanted>();
  readonly #shortage: (bytes: number) => Shortage | null;

  constructor(shortage: (bytes: number) => Shortage | null = () => null) {
    this.#shortage = shortage;
  }

  /** Returns null until the backup has been taken. */
  answer(gateway: number, engine: Engine, question: BackupQuestion): BackupReply | null {
    if (this.#ofGateways.get(gateway)?.mark !== question.mark) this.#want(gateway, engine, question);
    const { taken } = this.#ofGateways.get(gateway)!;
    if (taken === null || isRefusal(taken)) return taken;
    return { ...taken, bytes: taken.bytes.subarray(question.start, question.end) };
  }

  drop(gateway: number): void {
    this.#ofGateways.get(gateway)?.cancel();
    this.#ofGateways.delete(gateway);
  }

  #want(gateway: number, engine: Engine, { mark, atOnce }: BackupQuestion): void {
    this.drop(gateway);
    const host = backupHostOf(engine.machine);
    const wanted: Wanted = { mark, cancel: () => host.backups.onMarks.delete(mark), taken: null };
    const take = (): void => void (wanted.taken = this.#take(engine));
    this.#ofGateways.set(gateway, wanted);
    if (atOnce) take();
    else host.backups.onMarks.set(mark, take);
  }

  #take(engine: Engine): BackupReply {
    const host = backupHostOf(engine.machine);
    const needed = host.snapshotBytes();
    const shortage = this.#shortage(needed);
    if (shortage !== null) return shortage;
    try {
      const bytes = host.backups.take();
      return {
        size: bytes.length,
        digest: digestOf(bytes),
        commands: engine.executedCommands,
        isEmpty: host.isEmpty,
        isRestoring: host.backups.isRestoring,
        bytes,
      };
    } catch (error) {
      // Taking a backup changes no state, so the replica can go on.
      if (outOfMemory(error) === null) throw error;
      return { needed, available: null };
    }
  }
}
