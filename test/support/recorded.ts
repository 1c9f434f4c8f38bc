/** Keeps what a search has found in a JSON file so that tests can try it first. ../mutants/record.ts writes these files. */
import { readFileSync, writeFileSync } from "node:fs";

export class Recorded<T> extends Map<string, T> {
  readonly #file: URL;

  constructor(file: URL) {
    super(Object.entries(JSON.parse(readFileSync(file, "utf8")) as Record<string, T>));
    this.#file = file;
  }

  /** Writes the entries with these keys, in this order, and drops all others. */
  save(keys: readonly string[]): void {
    const entries = Object.fromEntries(keys.map((key) => [key, this.get(key)]));
    writeFileSync(this.#file, `${JSON.stringify(entries, null, 2)}\n`);
  }
}
