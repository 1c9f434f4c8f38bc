/**
 * A file beside a journal that says how many of its bytes are synced. It outlives the process, and disk-faults.ts uses
 * it to simulate a power cut.
 */
import { openSync, writeSync } from "node:fs";
import { join } from "node:path";

export const markFile = "synced";
export const markBytes = 8;

export class SyncMark {
  readonly #descriptor: number;
  readonly #bytes = Buffer.alloc(markBytes);

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Returns null if the file does not exist, because the scenario has no disk faults. */
  static in(folder: string): SyncMark | null {
    try {
      return new SyncMark(openSync(join(folder, markFile), "r+"));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
      throw error;
    }
  }

  set(synced: number): void {
    this.#bytes.writeDoubleLE(synced);
    writeSync(this.#descriptor, this.#bytes, 0, markBytes, 0);
  }
}
