/** The messages of Maelstrom's protocol (doc/protocol.md in jepsen-io/maelstrom): one JSON object on each line. */
import { excerpt } from "../../sdk/core/spelling.ts";

export type Body = Readonly<Record<string, unknown>>;

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** A node has broken the protocol. The message says what happened, and what was expected. */
export class Misbehaviour extends Error {}

export const errorCodes = { notSupported: 10, unavailable: 11, malformed: 12, absent: 20, mismatch: 22 } as const;

/** After one of these the operation has certainly had no effect. */
export const definiteErrors: ReadonlySet<unknown> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);

export const lineOf = (src: string, dest: string, body: Body): string => JSON.stringify({ src, dest, body });

/** Throws a `Misbehaviour`. */
export const messageOf = (line: string): Message => {
  let parsed: Partial<Record<keyof Message, unknown>> | null;
  try {
    parsed = JSON.parse(line) as typeof parsed;
  } catch {
    if (/^\s*\{.*\}\s*\{/.test(line))
      throw new Misbehaviour("it has two messages; expected: one on each line, so threads that print need a lock");
    throw new Misbehaviour("it is not JSON; expected: one message on each line, and logs on standard error");
  }
  const { src, dest, body } = parsed ?? {};
  if (
    typeof src === "string" &&
    typeof dest === "string" &&
    typeof body === "object" &&
    body !== null &&
    !Array.isArray(body)
  )
    return parsed as Message;
  const field = typeof src !== "string" ? "src" : typeof dest !== "string" ? "dest" : "body";
  throw new Misbehaviour(`it has no valid "${field}"; expected: {"src": "n0", "dest": "n1", "body": {…}}`);
};

/** Shortens a node's output for an error message. */
export const quote = (line: string): string => excerpt(line.trimEnd(), 200);
