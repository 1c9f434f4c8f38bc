/** When a gateway ends a lease that nobody renews, in virtual time. */
import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { VirtualClock } from "../../../src/extras/fuzz/gateways/clock.ts";
import { timedOut } from "../../../src/extras/serve/etcd/errors.ts";
import { LeaseTimers } from "../../../src/extras/serve/etcd/leases.ts";
import { EventQueue } from "../../../src/hosts/sim/event-queue.ts";

/** All times are in seconds. */
const [timeout, limit] = [10, 200];

/** Returns when the gateway asks to expire the lease. `delayAt` says how long a poll takes that begins at that time. */
const expiryOf = async (ttl: number, delayAt: (time: number) => number): Promise<number> => {
  const queue = new EventQueue();
  const env = new VirtualClock(queue, () => {});
  const now = () => env.now() / 1000;
  const stopped = new AbortController();
  const query = async (_: string, after: number) => {
    const delay = delayAt(now());
    await env.sleep(1000 * Math.min(delay, timeout));
    if (delay > timeout) throw timedOut();
    return { found: after === 0 ? [{ id: "1", ttl, stamp: 1 }] : [] };
  };
  void new LeaseTimers({ env, query, write: () => stopped.abort(), on() {} }).run(stopped.signal);
  while (!stopped.signal.aborted && now() < limit && queue.run()) await turn();
  return now();
};

const outages =
  (...spans: [from: number, to: number][]) =>
  (time: number): number =>
    (spans.find(([from, to]) => time >= from && time < to)?.[1] ?? time) - time;

test.each([0, 0.1, 1.1, 2.2, 9])("if each poll takes %d s, a lease ends at most three polls late", async (delay) => {
  const late = (await expiryOf(5, () => delay)) - 5;
  expect(late).toBeGreaterThanOrEqual(0);
  expect(late).toBeLessThanOrEqual(3 * (delay + 0.25));
});

test.each([
  ["slow polls long before the deadline change nothing", 60, outages([10, 13], [40, 43]), 60],
  ["a client gets as long to renew as the gap between polls", 5, outages([4, 7]), 10.25],
  ["but no more than its TTL", 5, outages([4, 30]), 35],
  ["a second slow poll gives nothing", 5, outages([4, 7], [8, 11]), 11],
  ["a second loss of the quorum does", 5, outages([4, 30], [31, 50]), 55],
])("%s", async (_, ttl, delayAt, expected) => {
  expect(await expiryOf(ttl, delayAt)).toBe(expected);
});
