/** Reads what YCSB's binding `basic` prints: its properties, lines such as `SCAN usertable user1 5 [ field0 ]`, and its statistics. */
import { UsageError } from "paxbench";
import { entryOf } from "./entry.ts";
import { excerpt } from "./fields.ts";
import type { Entry } from "./recording.ts";

/** Values are random characters, among them spaces, commas and brackets, so these lines are no table. */
const call = /^(?:(?:READ|INSERT|UPDATE) \S+ \S+|SCAN \S+ \S+ \d+) \[ (.*?) ?\]\s*$/;

/** The properties may be longer than the `head`. */
export const isOfYcsb = (head: readonly string[]): boolean =>
  head.some((text) => call.test(text) || /^\*+ properties \*+/.test(text));

/** See `readRows`. */
export const readYcsb = (lines: Iterable<string>, take: (entry: Entry) => boolean): string[] => {
  let [line, others] = [0, 0];
  for (const text of lines) {
    line++;
    if (!/^(?:READ|INSERT|UPDATE|SCAN|DELETE)\b/.test(text)) {
      if (text.trim() !== "") others++;
      continue;
    }
    try {
      if (!take(entryIn(text))) break;
    } catch (error) {
      throw error instanceof UsageError ? new UsageError(`line ${line}: ${error.message}`) : error;
    }
  }
  return [
    "YCSB's output",
    "a write replaces the record by a value as long as the written fields",
    ...(others > 0 ? [`left out: ${others} other ${others === 1 ? "line" : "lines"}`] : []),
    "the store starts empty",
  ];
};

const entryIn = (text: string): Entry => {
  const match = call.exec(text) ?? /^DELETE \S+ \S+\s*$/.exec(text);
  if (match === null)
    throw new UsageError(
      `is "${excerpt(text)}"; allowed: a whole line of YCSB, such as READ usertable user1 [ field0 ]`,
    );
  const [name, , key, limit] = text.split(/\s/, 4);
  const size = match[1]?.replaceAll(/(?:^| )field\d+=/g, "").length;
  return entryOf(
    { f: name!.toLowerCase(), key: key!, value: name === "SCAN" ? limit : undefined },
    null,
    size,
    undefined,
  );
};
