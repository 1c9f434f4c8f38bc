/** Recognizes a trace's format, converts it, and tells the user what was read, mapped, clamped and left out. */
import { inputLimits, isReadOnly, mebibyte, UsageError, type LargeInput, type Scratch } from "paxbench";
import { readEventEntries } from "./events.ts";
import { mappingOf } from "./fields.ts";
import { isBlank, layoutOf } from "./layout.ts";
import { maxProcesses, Recorder } from "./recorder.ts";
import { cacheBytes, type Entry } from "./recording.ts";
import { readRows } from "./table.ts";
import { isOfYcsb, readYcsb } from "./ycsb.ts";

/** The options that affect the conversion. */
export interface Reading {
  readonly fields: string;
  readonly maxValueBytes: number;
  readonly maxRecords: number;
}

/** A published trace can have a billion records, of which a run replays only the first. */
export const defaults: Reading = { fields: "", maxValueBytes: inputLimits.value, maxRecords: 30_000_000 };

/** Reading this many takes seconds, so the user is told what the wait is for. */
const manyRecords = 2_000_000;

/** The format is recognized from this many lines. */
const headLines = 20;

/** Throws a `UsageError` that names the line. */
export const convert = (input: LargeInput, scratch: Scratch): void => {
  const { fields, maxValueBytes, maxRecords } = { ...defaults, ...input.options };
  const mapping = mappingOf(fields)!;
  const recorder = new Recorder(scratch);
  const counts = { operations: 0, reads: 0, sized: 0, unsized: 0, clamped: 0, largest: 0 };
  let hasMore = false as boolean;
  const take = (entry: Entry): boolean => {
    if ((hasMore = recorder.length === maxRecords)) return false;
    if (recorder.length === manyRecords && maxRecords > 2 * manyRecords)
      input.notice(`reading up to ${counted(maxRecords, "record")} before the run; --set maxRecords=N reads fewer`);
    const { operation, size, count } = entry;
    const isClamped = typeof size === "number" && size > maxValueBytes;
    counts.operations += count;
    if (isReadOnly(operation)) counts.reads += count;
    if (size !== "recorded") counts[size === "unknown" ? "unsized" : "sized"] += count;
    if (isClamped) [counts.clamped, counts.largest] = [counts.clamped + count, Math.max(counts.largest, size)];
    recorder.add(isClamped ? { ...entry, size: maxValueBytes } : entry);
    return true;
  };

  const { head, lines } = peeked(input.lines);
  const layout = layoutOf(head, mapping);
  const [form, ...remarks] =
    mapping.size === 0 && isOfYcsb(head)
      ? readYcsb(lines, take)
      : layout === null
        ? readEventEntries({ ...input, lines }, mapping, take)
        : readRows(lines, layout, mapping, take);
  if (recorder.length === 0)
    throw new UsageError('has no operation; allowed: a line for each, such as {"f": "read", "key": "k"}');
  recorder.finish();

  const { processes, hasMoreProcesses, bytes } = recorder;
  const { operations, reads, sized, unsized, clamped, largest } = counts;
  const totals = [
    `${counted(operations, "operation")} (${counted(reads, "read")})`,
    processes.size === 0 ? "without processes" : `by ${counted(processes.size, "process", "processes")}`,
  ];
  input.notice([`read as ${form}: ${totals.join(" ")}`, ...remarks].join("; "));
  const limits = [
    hasMore && `only the first ${counted(maxRecords, "record")} were read (--set maxRecords)`,
    clamped > 0 &&
      `${counted(clamped, "value")} of up to ${counted(largest, "byte")} clamped to ${counted(maxValueBytes, "byte")} (--set maxValueBytes)`,
    sized > 0 && unsized > 0 && `valueBytes is used for ${counted(unsized, "write")} without a size`,
    sized === 0 && unsized > 0 && `valueBytes is used for ${counted(unsized, "write")} without a value or a size`,
    hasMoreProcesses && `processes after the first ${counted(maxProcesses, "process", "processes")} are ignored`,
    Math.max(bytes.operations, bytes.index) > cacheBytes &&
      `clients read a temporary copy of ${Math.ceil((bytes.operations + bytes.index) / mebibyte)} MiB as they go, which adds disk reads to live latencies if the system cannot cache it`,
  ].filter((text) => text !== false);
  if (limits.length > 0) input.notice(limits.join("; "));
};

const counted = (count: number, one: string, many = `${one}s`): string =>
  `${String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ",")} ${count === 1 ? one : many}`;

/** Returns the first lines, and all lines including those. */
const peeked = (all: Iterable<string>): { readonly head: readonly string[]; readonly lines: Iterable<string> } => {
  const rest = all[Symbol.iterator]();
  const head: string[] = [];
  for (let filled = 0, characters = 0; filled < headLines && characters < mebibyte;) {
    const next = rest.next();
    if (next.done === true) break;
    head.push(next.value);
    characters += next.value.length + 1;
    if (!isBlank(next.value)) filled++;
  }
  function* lines(): Generator<string, void> {
    yield* head;
    yield* { [Symbol.iterator]: () => rest };
  }
  return { head, lines: lines() };
};
