/** A gateway believes no single replica of a Byzantine protocol. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { encodeMessage } from "../../../src/hosts/runtime/node/gateway-codec.ts";
import { Links } from "../../../src/extras/serve/gateway/links.ts";
import { Questions } from "../../../src/extras/serve/gateway/questions.ts";
import { Sessions } from "../../../src/extras/serve/gateway/sessions.ts";

let links: Links;
let sent: object[];

const deliver = (from: number, message: unknown): void => {
  const bytes = encodeMessage(message);
  links.received(from, bytes, 0, bytes.length);
};

const reply = (from: number, value: Uint8Array): void => {
  const { client, sequence } = sent[from].request;
  deliver(from, { type: "reply", group: 0, client, sequence, result: { ok: true, value } });
};

beforeEach(() => {
  // Nothing dials a node whose port is 0.
  const replicas = Array.from({ length: 4 }, () => ({ host: "unknown", port: 0 }));
  links = new Links({ replicas, loads: [], spares: 0, initialLeader: 0, secure: null, toleratedTraitors: 1 });
  sent = [];
  vi.spyOn(links, "send").mockImplementation((to, message) => void (sent[to] = message));
  vi.spyOn(links, "isResponsive").mockReturnValue(true);
});
afterEach(() => links.close());

test("a result needs two replicas", async () => {
  const sessions = new Sessions(links, 0, "log");
  const answered = sessions.submit({ type: "get", key: "a" }, 0, performance.now() + 60_000);
  reply(0, Uint8Array.of(9));
  reply(0, Uint8Array.of(9));
  reply(1, Buffer.of(1));
  reply(2, Uint8Array.of(1));
  expect([...(await answered).result.value]).toEqual([1]);
});

test("a replica that sends nonsense loses its connection", () => {
  const counts = { executedCommands: 0, handled: 0, rate: 0 };
  const state = { members: 15, changes: 0, status: { view: 0 }, led: null, reaches: 14, latency: [100, 1], ...counts };
  deliver(0, { type: "state", state });
  for (const wrong of [{ members: 1, changes: 1 }, { latency: [2 ** 50, 1] }, { reaches: 1n }])
    expect(() => deliver(0, { type: "state", state: { ...state, ...wrong } })).toThrow("an invalid message");
  expect(() => deliver(0, null)).toThrow("an invalid message");
});

test.each([
  [[9, 1, 2, 2], { revision: 2 }],
  [[9, 1, 2, 3], null],
  [[9, 1, 2], null],
])("replicas that answer a query at the revisions %j give %j", async (revisions, expected) => {
  const found = new Questions(links).ask(0, { query: { type: "changes", after: 0 }, atLeast: 0, counts: false });
  // The traitor answers for all.
  for (const { id } of sent) deliver(0, { type: "found", id, found: { revision: 9 } });
  for (const [from, revision] of revisions.entries())
    deliver(from, { type: "found", id: sent[from].id, found: { revision } });
  expect(await found).toEqual(expected);
});
