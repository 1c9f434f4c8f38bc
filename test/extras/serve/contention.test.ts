/** Counts the work of the service's transactions when many want the same keys. A transfer alone takes 5 commands and 16 ms. */
import { expect, test } from "vitest";
import { Burst } from "./burst.ts";
import { simulation } from "../../support/kinds.ts";

const transfers = (index) => (index % 2 === 0 ? ["a", "b"] : ["b", "a"]);
const overlapping = (index) => [`a${index % 3}`, `${"bc"[index % 2]}${index % 5}`];

test.each([
  { gateways: 1, keysOf: transfers, limit: 1000 },
  { gateways: 1, keysOf: overlapping, limit: 1000 },
  { gateways: 3, keysOf: transfers, limit: 4000 },
  { gateways: 7, keysOf: overlapping, limit: 4000 },
  { gateways: 200, keysOf: transfers, limit: 4000 },
])(
  "200 $keysOf.name at $gateways gateways take at most $limit commands",
  simulation,
  async ({ gateways, keysOf, limit }) => {
    const burst = new Burst();
    for (let index = 0; index < 200; index++) burst.request(index / 10, index % gateways, keysOf(index));
    await burst.run();
    expect([burst.done.length, burst.wrongKeys]).toEqual([200, []]);
    expect(burst.commands).toBeLessThanOrEqual(limit);
    expect(burst.now).toBeLessThan(1.25 * 200 * 16);
  },
);

test("a transaction that waits in one range is not taken for dead in another", simulation, async () => {
  const burst = new Burst(1000);
  for (let index = 0; index < 40; index++) burst.request(3 * index, index, ["a", "b"]);
  burst.request(120, 40, ["a", "c"]);
  const last = burst.request(123, 41, ["c"]);
  await burst.run();
  expect([burst.done.length, burst.aborts]).toEqual([42, 0]);
  expect(last.at).toBeGreaterThan(123 + 1000 / 4);
});

test("the attempts of many dead gateways are removed after one timeout, by the first in line", simulation, async () => {
  const burst = new Burst(2000);
  burst.isLost = (gateway) => gateway < 10 && burst.now > 0;
  for (let index = 0; index < 30; index++) burst.request(index < 10 ? 0 : 3 * index, index, ["a", "b"]);
  await burst.run();
  expect([burst.done.length, burst.wrongKeys]).toEqual([20, []]);
  expect(burst.aborts).toBeLessThanOrEqual(2 * 10);
});

test("transactions that need a dead range do not keep others from their keys", async () => {
  const burst = new Burst();
  burst.isLost = (_, range) => range === 2;
  for (let index = 0; index < 40; index++) burst.request(index, 0, ["a", index < 20 ? "c" : "b"]);
  await burst.run();
  expect([burst.done.length, burst.wrongKeys]).toEqual([20, []]);
});

test(
  "under overload, commits go on at full speed, and the other requests are refused without effect",
  simulation,
  async () => {
    const burst = new Burst(400);
    for (let at = 0; at < 2000; at += 4) burst.request(at, 0, ["a", "b"]);
    await burst.run();
    expect(burst.done.length).toBeGreaterThan(2000 / 16);
    expect([burst.commands, burst.wrongKeys]).toEqual([5 * burst.done.length, []]);
    for (const { outcome } of burst.requests) expect(outcome).toMatch(/^done$|was not accepted/);
  },
);

test("behind a transfer, readers run together, and calls within one range take no locks", async () => {
  const burst = new Burst();
  burst.request(0, 0, ["a", "b"]);
  const reads = Array.from({ length: 10 }, () => burst.request(1, 0, ["a", "b"], "get"));
  for (let index = 0; index < 10; index++) burst.request(2, 0, ["a"]);
  await burst.run();
  expect([burst.done.length, burst.commands, burst.wrongKeys]).toEqual([21, 5 * 11 + 10, []]);
  expect(reads.at(-1).at).toBeLessThan(3 * 16);
});
