/** Reads the files that a workload's options name. Workloads do no I/O, so this is their only way to get files. */
import { resolve } from "node:path";
import { UsageError } from "../core/errors.ts";
import { inputLimits } from "../core/limits.ts";
import type { FileOption, Option } from "../core/option.ts";
import type { Workload } from "../core/workload.ts";
import { readText } from "../text/file.ts";

type Values = Readonly<Record<string, unknown>>;

/**
 * Returns the options as `create` takes them, with each file's name replaced by its content. May throw a `UsageError`.
 */
export const withFiles = ({ name: owner, options }: Workload, values: object): object => {
  const read: Record<string, unknown> = { ...values };
  for (const [name, option] of filesOf(options)) {
    const file = read[name] as string;
    if (file === "") throw new UsageError(`${owner}: ${name} is missing: allowed: --set ${name}=FILE`);
    read[name] = contentOf(file, option);
  }
  return read;
};

/** Returns the options with absolute file names, resolved against `cwd`. */
export const withPaths = <V extends Values>({ options }: Workload, values: V, cwd: string): V => {
  const given = filesOf(options).filter(([name]) => values[name] !== "");
  return { ...values, ...Object.fromEntries(given.map(([name]) => [name, resolve(cwd, values[name] as string)])) };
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
  if (workload.prepare === undefined && files.every(([name, option]) => checked.get(option) === values[name])) return;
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
