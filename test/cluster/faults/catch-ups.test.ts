import { beforeEach, describe, expect, test } from "vitest";
import { CatchUps } from "../../../src/cluster/faults/catch-ups.ts";

const ms = 1000;
const cuts = new Set<string>();
const isCut = (from: number, to: number): boolean => cuts.has(`${from}→${to}`);
beforeEach(() => cuts.clear());

/** Three replicas; all execute a command a millisecond for the first 1000 ms, then replica 2 none. */
const behind = (): CatchUps => {
  const catchUps = new CatchUps(3, isCut);
  for (let at = 0; at <= 4000; at += 10)
    for (const replica of [0, 1, 2]) catchUps.executed(replica, replica === 2 ? Math.min(at, 1000) : at, at * ms);
  return catchUps;
};

test("a replica has caught up when it has executed what the others had when it was back", () => {
  const catchUps = behind();
  catchUps.leader = 1;
  catchUps.back(2, 4000 * ms);
  catchUps.sent(1, 2, 700, 4001 * ms);
  catchUps.executed(0, 4200, 4200 * ms);
  catchUps.executed(2, 3999, 4200 * ms);
  catchUps.sent(1, 2, 50, 4201 * ms);
  catchUps.sent(0, 2, 9, 4202 * ms);
  catchUps.sent(1, 0, 5, 4202 * ms);
  catchUps.executed(2, 4000, 4210 * ms);
  catchUps.sent(1, 2, 10_000, 4211 * ms);
  expect(catchUps.all).toEqual([
    { replica: 2, from: 4000 * ms, to: 4210 * ms, done: true, sent: [9, 750, 0], leader: 1 },
  ]);
});

test("one that takes longer must come close to the others", () => {
  const catchUps = behind();
  catchUps.back(2, 4000 * ms);
  for (let at = 4010; at <= 6000; at += 10) catchUps.executed(0, at, at * ms);
  catchUps.executed(2, 5499, 6000 * ms);
  expect(catchUps.all[0]!.done).toBe(false);
  catchUps.executed(2, 5500, 6000 * ms);
  expect(catchUps.all).toMatchObject([{ to: 6000 * ms, done: true }]);
});

test("one that was away for less than half a second has nothing to do, nor have the others", () => {
  const catchUps = behind();
  catchUps.executed(2, 3500, 4000 * ms);
  for (const replica of [0, 1, 2]) catchUps.back(replica, 4000 * ms);
  expect(catchUps.all).toEqual([]);
});

test("a restarted replica begins with what its journal has, and what it said before it died is forgotten", () => {
  const catchUps = behind();
  catchUps.down(0, 4000 * ms);
  catchUps.executed(0, 4000, 4001 * ms);
  catchUps.back(0, 4002 * ms);
  expect(catchUps.all).toEqual([]);
  catchUps.restarted(0, 3000, 5000 * ms);
  catchUps.executed(0, 4000, 5100 * ms);
  expect(catchUps.all).toMatchObject([{ replica: 0, from: 5000 * ms, to: 5100 * ms, done: true }]);
});

describe("it is over, and not done,", () => {
  test("when the replica goes down", () => {
    const catchUps = behind();
    catchUps.back(2, 4000 * ms);
    catchUps.down(2, 4100 * ms);
    catchUps.restarted(2, 1000, 4200 * ms);
    catchUps.end(4300 * ms);
    expect(catchUps.all).toMatchObject([
      { from: 4000 * ms, to: 4100 * ms, done: false },
      { from: 4200 * ms, to: 4300 * ms, done: false },
    ]);
  });

  test("when it reaches nobody any more, and begins again when it does", () => {
    const catchUps = behind();
    catchUps.back(2, 4000 * ms);
    cuts.add("0→2");
    catchUps.cut(0, 2, 4100 * ms);
    expect(catchUps.all[0]!.to).toBe(Infinity);
    cuts.add("2→1");
    catchUps.cut(2, 1, 4200 * ms);
    expect(catchUps.all).toMatchObject([{ to: 4200 * ms, done: false }]);
    cuts.delete("2→1");
    catchUps.healed(2, 1, 4300 * ms);
    expect(catchUps.all).toMatchObject([{}, { replica: 2, from: 4300 * ms, to: Infinity }]);
  });

  test("when the load ends; later nobody catches up", () => {
    const catchUps = behind();
    catchUps.end(4000 * ms);
    catchUps.back(2, 4100 * ms);
    expect(catchUps.all).toEqual([]);
  });
});
