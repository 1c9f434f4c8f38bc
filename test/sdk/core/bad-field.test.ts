import { ballot, command, list, noop, nullable, struct, union } from "paxbench";
import { expect, test } from "vitest";
import { writeMessage, writeRecord } from "../../../src/sdk/core/bad-field.ts";
import { Writer } from "../../../src/sdk/core/bytes.ts";

const codec = union({ promise: { ballot, votes: list(nullable(struct({ command }))) } });

test.each([
  [{ ballot: undefined }, "its field ballot is missing or undefined"],
  [{ ballot: -1 }, "its field ballot must be a whole number in 0..2^53-1, but is -1"],
  [{ votes: new Set() }, "its field votes must be an array, but is a Set"],
  [{ votes: [7] }, "its field votes[0] must be { command }, but is 7"],
  [
    { votes: [null, { command: noop }, { command: null }] },
    "its field votes[2].command must be a command, but is null",
  ],
  [{ type: "pong" }, 'it must be of a declared type (promise), but is of type "pong"'],
])("a bad message or record is named with its field: %o", (fields, fault) => {
  const value = { type: "promise", ballot: 1, votes: [], ...fields };
  const named = `"${value.type}": ${fault}`;
  expect(() => writeMessage(codec, new Writer(), value as never)).toThrow(`cannot send the message ${named}`);
  expect(() => writeRecord(codec, new Writer(), value as never)).toThrow(`cannot persist the record ${named}`);
});
