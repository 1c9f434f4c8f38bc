/**
 * Reads histories in the format of Porcupine (A. Athalye), where one record has both the call and the return: ClientId,
 * Input, Call, Output, Return.
 */
import { withPlainNames, wordOf } from "../../history/events.ts";
import { reject } from "../../history/parse-error.ts";
import { json } from "../../history/notation.ts";
import { isMapping, type Fields } from "../../history/records.ts";
import { etcdOperations, isOfEtcd, type Completed } from "./etcd.ts";

/** The operation codes of Porcupine's own key-value model, and of the labs of MIT's 6.5840. */
const numbered = ["read", "write", "append"];
/** Recorders without an infinity write -1 or the largest integer for an operation that never returned. */
const never = 2 ** 62;

/** An outcome is given as a word or as an HTTP status. */
const [fine, noKey] = [
  /^(?:ok|success(?:ful)?|succeeded|done|completed?|true|2\d\d)$/,
  /^(?:errnokey|(?:key)?notfound|404)$/,
];

const first = (fields: Fields, ...names: string[]): unknown => fields[names.find((name) => name in fields) ?? ""];

/**
 * Returns a call and a completion for each operation in the record, or null if the record is a single event. May throw
 * a `ParseError`.
 */
export const eventsOfOperation = (record: Fields, remarks: Set<string>): Fields[] | null => {
  if ("f" in record && "type" in record) return null;
  const fields = withPlainNames(record);
  const call = first(fields, "call", "calltime", "start", "starttime");
  if (call === undefined) return null;
  const back = first(fields, "return", "returntime", "end", "endtime") ?? never;
  const hasReturned = !(Number(back) >= never || (Number(back) <= 0 && Number(back) < Number(call)));
  // Op and Key may be at the top level, with an Input that is only the value.
  const isFlat = !isMapping(fields["input"]) && "key" in fields;
  const flat = { ...fields, ...("input" in fields && { value: fields["input"] }) };
  const { input = record, output = "input" in fields ? null : record } = isFlat
    ? {
        input: flat,
        output: isMapping(fields["output"])
          ? fields["output"]
          : { ...flat, ...("output" in fields && { result: fields["output"] }) },
      }
    : fields;
  if (!isMapping(input)) return reject(`Input is ${json(input)}; allowed: a mapping with Op, Key and Value`);
  remarks.add(
    isOfEtcd(input) ? "etcd's operations, without their revisions and leases" : "operations with call and return",
  );
  const operations = isOfEtcd(input)
    ? etcdOperations(input, hasReturned ? output : null)
    : [operationOf(withPlainNames(input), isMapping(output) ? withPlainNames(output) : { value: output }, remarks)];
  const client = first(fields, "clientid", "client", "process") ?? 0;
  return operations.flatMap(({ f, key, asked, type, answered }) => [
    { process: client, type: "invoke", f, key, value: asked, time: call },
    hasReturned
      ? { process: client, type, f, key, value: answered, time: back }
      : { process: client, type: "info", f, key },
  ]);
};

const operationOf = (input: Fields, output: Fields, remarks: Set<string>): Completed => {
  const op = first(input, "op", "operation", "f", "type", "kind");
  if (op === undefined)
    reject("Input has no Op; allowed: a mapping with Op, Key and Value; Go writes only fields with a capital");
  if (typeof op === "number") remarks.add("Op 0 is get, 1 put, 2 append");
  const f = typeof op === "number" ? (numbered[op] ?? op) : wordOf(op);
  const value = first(input, "new", "newvalue", "to", "value") ?? null;
  const expected = first(input, "expected", "old", "oldvalue", "from");
  const asked =
    f === "read" || f === "delete" ? null : f === "cas" && expected !== undefined ? [expected, value] : value;
  const error = wordOf(first(output, "error", "err")) || wordOf(first(output, "status", "outcome")) || "ok";
  const word = typeof error === "string" || typeof error === "number" ? String(error) : "";
  const isAbsent = f === "read" && (noKey.test(word) || first(output, "exists", "found") === false);
  // An error does not prove that the operation had no effect.
  const wentWrong = !fine.test(word) || (f !== "cas" && first(output, "ok", "success", "succeeded") === false);
  const isUnknown = (wentWrong && !isAbsent) || output["unknown"] === true;
  if (isUnknown) remarks.add("an error is an unknown outcome");
  const hasFailed = f === "cas" && first(output, "ok", "success", "succeeded", "swapped", "value") === false;
  const seen = (f === "read" || f === "swap") && !isAbsent ? (first(output, "result", "value") ?? null) : null;
  return { f, key: input["key"], asked, type: isUnknown ? "info" : hasFailed ? "fail" : "ok", answered: seen };
};
