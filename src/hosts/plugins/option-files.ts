/** Reads the files that a workload's options name. Workloads do no I/O, so this is their only way to get files. */
import { createHash, randomUUID } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { resolve } from "node:path";
import { getHeapStatistics } from "node:v8";
import { UsageError } from "../../sdk/core/errors.ts";
import type { Conversion } from "../../sdk/core/large-file.ts";
import { inputLimits } from "../../sdk/core/limits.ts";
import { mebibyte, type FileOption, type Option, type OptionValue } from "../../sdk/core/option.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import { readText } from "../../sdk/text/file.ts";
import { ShortLines } from "../../sdk/text/long-lines.ts";
import { notice } from "../../sdk/text/notices.ts";
import { diskFaults } from "../../sdk/text/path-faults.ts";
import { converted } from "./scratch-files.ts";

type Values = Readonly<Record<string, unknown>>;

/**
 * Returns the options as `create` takes them, with each file's name replaced by its content. May throw a `UsageError`.
 */
export const withFiles = ({ name: owner, options }: Workload, values: object): object => {
  const read: Record<string, unknown> = { ...values };
  for (const [name, option] of filesOf(options)) {
    const file = read[name] as string;
    if (file === "") throw new UsageError(`${owner}: ${name} is missing: add --set ${name}=FILE`);
    const { conversion } = option;
    read[name] =
      conversion === undefined
        ? contentOf(file, option)
        : streamed(`${owner} ${name}`, file, conversion, values as Values);
  }
  return read;
};

/** Returns the options with absolute file names, resolved against `cwd`. */
export const withPaths = <V extends Values>({ options }: Workload, values: V, cwd: string): V => {
  const given = filesOf(options).filter(([name]) => values[name] !== "");
  return { ...values, ...Object.fromEntries(given.map(([name]) => [name, resolve(cwd, values[name] as string)])) };
};

/** Every point of a sweep asks for the same files, which may be large. */
const digests = new Map<string, Promise<string>>();

/** Identifies the content of the files that the options name. */
export const fileDigests = async (
  { options }: Workload,
  values: Values,
): Promise<{ files?: Record<string, string> }> => {
  const files: Record<string, string> = {};
  for (const [name] of filesOf(options)) {
    const digest = await fileDigest(values[name] as string);
    if (digest !== undefined) files[name] = digest;
  }
  return Object.keys(files).length === 0 ? {} : { files };
};

export const fileDigest = async (file: string): Promise<string | undefined> => {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  const version = stats.isFile() ? `${file} ${stats.size} ${stats.ctimeMs}` : file;
  // A pipe cannot be read again, so its content counts as unlike any other.
  if (!digests.has(version)) digests.set(version, stats.isFile() ? hashOf(file) : Promise.resolve(randomUUID()));
  return (await digests.get(version)!).slice(0, 8);
};

const hashOf = async (file: string): Promise<string> => {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return hash.digest("hex");
};

const filesOf = (options: object): [string, FileOption][] =>
  Object.entries(options as Readonly<Record<string, Option | FileOption>>).filter(
    (entry): entry is [string, FileOption] => "read" in entry[1],
  );

/** The file that was last validated for each option, because every point of a sweep asks for the same one. */
const checked = new WeakMap<FileOption, string>();

/** Validates a workload's files and calls its `prepare`, to find errors before the run. May throw a `UsageError`. */
export const checkWorkload = (workload: Workload, values: Values): void => {
  const files = filesOf(workload.options);
  // A conversion also depends on other options, and `converted` does not repeat it.
  const isChecked = files.every(([name, option]) => !option.conversion && checked.get(option) === values[name]);
  if (workload.prepare === undefined && isChecked) return;
  const read = withFiles(workload, values);
  workload.prepare?.(read);
  for (const [name, option] of files) checked.set(option, values[name] as string);
};

const contentOf = (file: string, option: FileOption): unknown => {
  const text = readText(file, inputLimits.workloadFile);
  try {
    return option.read(text);
  } catch (error) {
    throw new UsageError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
};

/** A parsed record can take many times the memory of its text, so the text may have only this share of the heap. */
const recordShare = 1 / 48;

const streamed = (owner: string, file: string, conversion: Conversion<unknown>, values: Values): unknown => {
  const options = Object.fromEntries(conversion.uses.map((name) => [name, values[name] as OptionValue]));
  const files = converted(JSON.stringify([owner, file, options]), file, (scratch) => {
    const maxRecord = Math.ceil((getHeapStatistics().heap_size_limit * recordShare) / mebibyte) * mebibyte;
    const lines = new ShortLines(file, maxRecord);
    try {
      conversion.convert({ lines, options, maxRecord, notice: (text) => notice(`${file}: ${text}`) }, scratch);
    } catch (error) {
      if (diskFaults.includes((error as NodeJS.ErrnoException | null)?.code)) throw error;
      const message = error instanceof Error ? error.message : String(error);
      const [prefix = "", line] = /^line (\d+): /.exec(message) ?? [];
      const cause = message.slice(prefix.length);
      // An error from reading the lines names the file already.
      if (cause.includes(`${file}:`)) throw new UsageError(cause);
      throw new UsageError(`${file}: ${line === undefined ? "" : `line ${lines.numberOf(Number(line))}: `}${cause}`);
    } finally {
      lines.close();
    }
  });
  return conversion.open(files);
};
