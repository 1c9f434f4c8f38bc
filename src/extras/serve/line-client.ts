/**
 * The commands of `paxbench client`, and their replies. The format is that of MadKV's runner
 * (https://github.com/josehu07/madkv, runner/src/ioapi.rs). The keys are those of `paxbench serve`.
 */
import { isUtf8 } from "node:buffer";
import { UsageError } from "../../sdk/core/errors.ts";
import { excerpt } from "../../sdk/core/spelling.ts";
import { serviceLimits, type Entry, type Step } from "../../cluster/machines/service/calls.ts";
import type { Store } from "./gateway/store.ts";
import { done } from "./http/calls.ts";
import { longestKey } from "./http/shapes.ts";

export type LineCommand =
  | { readonly verb: "PUT" | "SWAP"; readonly key: string; readonly value: string }
  | { readonly verb: "GET" | "DELETE"; readonly key: string }
  /** A scan includes its `last` key. */
  | { readonly verb: "SCAN"; readonly key: string; readonly last: string }
  | { readonly verb: "STOP" };

const parameters = {
  PUT: ["KEY", "VALUE"],
  GET: ["KEY"],
  SWAP: ["KEY", "VALUE"],
  DELETE: ["KEY"],
  SCAN: ["FIRST", "LAST"],
  STOP: [],
} as const;

type Verb = keyof typeof parameters;

const usageOf = (verb: string): string => [verb, ...parameters[verb as Verb]].join(" ");

/** A scan reads this many entries at a time. */
const scanPage = 10_000;

/** Returns null for an empty line, a comment or a Markdown fence. May throw a `UsageError`. */
export const parseLine = (line: string): LineCommand | null => {
  if (/^\s*(?:$|#|\/\/|```|~~~)/.test(line)) return null;
  if (/[\0\ufffd]/.test(line)) throw new UsageError("is not plain text in UTF-8; save it as UTF-8");
  const [typed = "", ...words] = line.trim().split(/\s+/);
  const verb = typed.toUpperCase() as Verb;
  if (!Object.hasOwn(parameters, verb))
    throw new UsageError(`no command ${excerpt(typed)}; allowed: ${Object.keys(parameters).map(usageOf).join(", ")}`);
  if (words.length !== parameters[verb].length)
    throw new UsageError(`${excerpt(line.trim())}: allowed: ${usageOf(verb)}, without spaces in a key or value`);
  for (const [index, parameter] of parameters[verb].entries()) {
    const [what, limit] = parameter === "VALUE" ? ["value", serviceLimits.value] : ["key", longestKey];
    const length = Buffer.byteLength(words[index]!);
    if (length > limit) throw new UsageError(`a ${what} of ${length} bytes; allowed: at most ${limit}`);
  }
  const [key, second] = words as [string, string];
  if (verb === "STOP") return { verb };
  if (verb === "SCAN") return { verb, key, last: second };
  return verb === "PUT" || verb === "SWAP" ? { verb, key, value: second } : { verb, key };
};

/** Executes the command, and returns the lines of its reply. May throw a `Refusal`. */
export const replyTo = async (command: LineCommand, store: Pick<Store, "call" | "read">): Promise<string[]> => {
  if (command.verb === "STOP") return ["STOP"];
  const { verb, key } = command;
  const reply = (text: string): string[] => [`${verb} ${key} ${text}`];
  const run = async (step: Step): Promise<Entry> =>
    done(await store.call({ idempotency: null, conditions: [], steps: [step] })).results[0]!;
  switch (command.verb) {
    case "GET":
      return reply(wordOf((await run({ type: "get", key })).value));
    case "DELETE":
      return reply(foundIf((await run({ type: "delete", key })).revision > 0));
    case "PUT":
    case "SWAP": {
      // PUT is a swap too, because its reply says whether the key existed.
      const { value } = await run({ type: "swap", key, value: Buffer.from(command.value) });
      return reply(verb === "PUT" ? foundIf(value !== null) : wordOf(value));
    }
    case "SCAN":
      return [...reply(`${command.last} BEGIN`), ...(await scan(store, key, command.last)), "SCAN END"];
  }
};

const scan = async (store: Pick<Store, "read">, first: string, last: string): Promise<string[]> => {
  const lines = [];
  for (let from = first <= last ? first : null; from !== null;) {
    const query = { type: "range", prefix: "", from, to: `${last}\0`, limit: scanPage, values: true } as const;
    const { entries, next } = await store.read(query, { consistency: "linearizable" });
    for (const { key, value } of entries) lines.push(`  ${quotedIfNeeded(key)} ${wordOf(value)}`);
    from = next;
  }
  return lines;
};

const foundIf = (found: boolean): string => (found ? "found" : "not_found");

const wordOf = (value: Uint8Array | null): string => {
  if (value === null) return "null";
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  return isUtf8(bytes) ? quotedIfNeeded(bytes.toString()) : `base64:${bytes.toString("base64")}`;
};

/** The REST API can write any text. One that would break a line or look absent is printed as a JSON string without spaces. */
const quotedIfNeeded = (text: string): string =>
  /^[^\s\p{Cc}]+$/u.test(text) && text !== "null"
    ? text
    : JSON.stringify(text).replaceAll(
        /[\s\p{Cc}]/gu,
        (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`,
      );
