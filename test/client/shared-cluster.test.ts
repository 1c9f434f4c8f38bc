/** Tests how clients handle the state that other runs have left on their cluster. */
import { second, UsageError } from "paxbench";
import { expect, test } from "vitest";
import { Route } from "../../src/client/route.ts";
import { Directory, foreignLock, RoutedClient } from "../../src/client/routed-client.ts";
import { TransactionClient } from "../../src/client/transactions/client.ts";
import { encodeReply } from "../../src/core/transaction-calls.ts";

const nothing = () => {};

const setUp = (operation, more = {}) => {
  const sent = [];
  const host = {
    now: 0,
    reachable: () => true,
    send: (_, request) => sent.push(request),
    setTimer: nothing,
    clearTimer: nothing,
    completed: nothing,
    failed: nothing,
    ...more,
  };
  return { sent, host, source: { next: () => ({ operation, shared: true }) } };
};

test("snapshot reads keep to the versions that another run has left", () => {
  const { sent, host, source } = setUp(
    { type: "get", key: "a" },
    { readObservers: [{ by: "snapshot", join: () => 0, began: nothing }] },
  );
  const client = new TransactionClient(
    { number: 0, index: 0, route: new Route([0]), view: null, timeout: second, host },
    source,
    null,
    { epsilon: 0, staleness: 60 * second, versions: 120 * second },
    { clock: () => 100 * second, later: nothing, counted: nothing, violated: nothing, died: nothing },
  );
  client.start(0);
  client.reply(sent[0].sequence, encodeReply({ type: "expired", horizon: 90 * second }), 0);
  client.reply(sent[1].sequence, encodeReply({ type: "done", time: 0, result: { ok: true, value: null } }), 0);
  expect(client.answered).toBe(1);
  expect(sent.map(({ read }) => read.minPosition / second)).toEqual([40, 90, 90]);
});

test.each([0, 1])("a scan that meets a lock in range %i says what to do", (range) => {
  const { sent, host, source } = setUp({ type: "scan", key: ["a", "x"][range], limit: 5 });
  const directory = new Directory(["m"]);
  const view = { directory, routes: [0, 1, 2].map(() => new Route([0])), known: { map: directory.decode(null) } };
  const client = new RoutedClient(0, view, source, second, host);
  client.start(0);
  const ticket = { client: 9, attempt: 1, coordinator: 0, began: 0 };
  const locked = encodeReply({ type: "locked", holders: [{ ticket, keys: ["z"] }] });
  expect(() => client.reply(sent[0].sequence, locked, 0, undefined, range, range)).toThrow(new UsageError(foreignLock));
});
