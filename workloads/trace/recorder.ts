/** Writes the scratch files that recording.ts describes and reads. */
import { hashText, writeOperation, Writer, type Scratch, type ScratchFile } from "paxbench";
import { bytesOf, indexWords, none, sizeNames, word, type Entry } from "./recording.ts";

/** At most this many processes are told apart, which bounds the memory. */
export const maxProcesses = 250_000;

/** The index is written in blocks of this many operations, and `operations` in blocks of this many bytes. */
const block = 2 ** 14;

export class Recorder {
  /** The number of operations so far. */
  length = 0;
  /** The processes' numbers, in the order of their first appearance. */
  readonly processes = new Map<string, number>();
  /** This is true if a process has got no number, because there were too many. */
  hasMoreProcesses = false;
  readonly #files: Readonly<Record<"operations" | "index" | "summary", ScratchFile>>;
  readonly #writer = new Writer();
  /** The bytes of `operations` that have been written to the file. */
  #flushed = 0;
  readonly #index = new Uint32Array(block * indexWords);
  readonly #unowned = { start: 0, end: 0 };

  constructor(scratch: Scratch) {
    this.#files = { operations: scratch("operations"), index: scratch("index"), summary: scratch("summary") };
  }

  /** The size of the two large files. */
  get bytes(): { readonly operations: number; readonly index: number } {
    return { operations: this.#flushed, index: 4 * indexWords * this.length };
  }

  add({ process: name, operation, size, count }: Entry): void {
    const writer = this.#writer;
    const owner = name === null ? none : this.#numberOf(name);
    if (owner === none) {
      if (this.#unowned.end === 0) this.#unowned.start = this.length;
      this.#unowned.end = this.length + 1;
    }
    this.#addToIndex(owner);
    if (++this.length % block === 0) this.#writeIndex(this.#index, this.length - block);
    writer.uint(count);
    writer.uint(typeof size === "number" ? size + sizeNames.length : sizeNames.indexOf(size));
    writeOperation(writer, operation);
    if (writer.length >= 4 * block) this.#flush();
  }

  finish(): void {
    const { length, processes } = this;
    this.#flush();
    this.#addToIndex(none);
    this.#writeIndex(this.#index.subarray(0, ((length % block) + 1) * indexWords), length - (length % block));
    const counts = Uint32Array.of(length, processes.size, this.#unowned.start, this.#unowned.end);
    const firsts = this.#link();
    this.#files.summary.write(bytesOf(counts), 0);
    this.#files.summary.write(bytesOf(firsts), counts.byteLength);
  }

  #numberOf(name: string): number {
    const { processes } = this;
    const short = name.length <= 64 ? name : `${hashText(name)} ${hashText(name, 1)}`;
    const known = processes.get(short);
    if (known !== undefined) return known;
    this.hasMoreProcesses = processes.size === maxProcesses;
    if (this.hasMoreProcesses) return none;
    // The name is copied, because a part of a string keeps the whole string alive.
    return processes.set(JSON.parse(JSON.stringify(short)) as string, processes.size).size - 1;
  }

  #addToIndex(owner: number): void {
    const [at, offset] = [(this.length % block) * indexWords, this.#flushed + this.#writer.length];
    this.#index[at + word.offsetLow] = offset;
    this.#index[at + word.offsetHigh] = offset / 2 ** 32;
    this.#index[at + word.process] = owner;
  }

  #writeIndex(words: Uint32Array, first: number): void {
    this.#files.index.write(bytesOf(words), 4 * indexWords * first);
  }

  #flush(): void {
    const writer = this.#writer;
    this.#files.operations.write(writer.bytes.subarray(0, writer.length), this.#flushed);
    this.#flushed += writer.length;
    writer.reset();
  }

  /** Links the operations of each process in a backward pass over the index, and returns the first of each. */
  #link(): Uint32Array {
    const firsts = new Uint32Array(this.processes.size).fill(none);
    for (let end = firsts.length === 0 ? 0 : this.length; end > 0; end -= block) {
      const start = Math.max(0, end - block);
      const words = this.#index.subarray(0, (end - start) * indexWords);
      this.#files.index.read(bytesOf(words), 4 * indexWords * start);
      for (let index = end - 1; index >= start; index--) {
        const at = (index - start) * indexWords;
        const owner = words[at + word.process]!;
        if (owner === none) continue;
        words[at + word.following] = firsts[owner]!;
        firsts[owner] = index;
      }
      this.#writeIndex(words, start);
    }
    return firsts;
  }
}
