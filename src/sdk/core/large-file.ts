/**
 * Options for files that need not fit in memory. The workload converts the file's lines once, before any run, into
 * scratch files of its own format, and its clients read those. The host does all I/O.
 */
import type { FileOption, OptionValue } from "./option.ts";

/** A temporary file, which is gone when the command ends. */
export interface ScratchFile {
  write(bytes: Uint8Array, position: number): void;
  /** Fills `bytes`, or as much of it as the file has from `position` on. */
  read(bytes: Uint8Array, position: number): void;
}

/** Returns the scratch file with this name, which is empty at first. */
export type Scratch = (name: string) => ScratchFile;

export interface LargeInput {
  /** The lines can be read once. A very long line of JSON or EDN arrives as several, which are split between values. */
  readonly lines: Iterable<string>;
  /** The values of the options that the conversion `uses`. */
  readonly options: Readonly<Record<string, OptionValue>>;
  /** The most characters that the heap has room to parse as one record. */
  readonly maxRecord: number;
  /** Tells the user how the file was interpreted. */
  notice(text: string): void;
}

export interface Conversion<T> {
  /** The names of the workload's other options that affect the conversion. */
  readonly uses: readonly string[];
  /** Reads and validates the file. Throws a `UsageError` that begins with `line N: ` and says what is allowed. */
  convert(input: LargeInput, scratch: Scratch): void;
  /** Returns what the workload receives. Each thread or process that has clients calls it before a run. */
  open(scratch: Scratch): T;
}

/** Declares a required input file of any size. Its `read` converts a text in memory, for the workload's tests. */
export const largeFile = <T>(doc: string, conversion: Conversion<T>): FileOption<T> => ({
  default: "",
  doc,
  allowed: "a file",
  parse: (text) => text,
  conversion,
  read(text) {
    const files = new Map<string, ScratchFile>();
    const scratch: Scratch = (name) => files.get(name) ?? files.set(name, inMemory()).get(name)!;
    conversion.convert({ lines: text.split("\n"), options: {}, maxRecord: Infinity, notice() {} }, scratch);
    return conversion.open(scratch);
  },
});

const inMemory = (): ScratchFile => {
  let content = new Uint8Array(0);
  return {
    write(bytes, position) {
      if (position + bytes.length > content.length) {
        const larger = new Uint8Array(2 * (position + bytes.length));
        larger.set(content);
        content = larger;
      }
      content.set(bytes, position);
    },
    read: (bytes, position) => bytes.set(content.subarray(position, position + bytes.length)),
  };
};
