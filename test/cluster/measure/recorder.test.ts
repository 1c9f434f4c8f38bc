import { second } from "paxbench";
import { describe, expect, test } from "vitest";
import { summarize } from "../../../src/cluster/measure/latency.ts";
import { Recorder } from "../../../src/cluster/measure/recorder.ts";
import { recordingOf } from "../../../src/cluster/measure/recording.ts";
import { noTransactions } from "../../../src/cluster/measure/transactions.ts";

const unused = { log: 0, index: 0, lease: 0, quorum: 0, local: 0, snapshot: 0, ...noTransactions };

/** One of everything at site 1. */
const recordAll = (recorder: Recorder, now: number, latency: number): void => {
  recorder.committed(1, latency, 1);
  recorder.executed(1, 2 * latency, 1);
  recorder.completed(1, 3 * latency, true, now);
  recorder.completed(0, 4 * latency, false, now);
  recorder.arrived(1, 5 * latency);
  recorder.dropped(0, 1);
  recorder.sent(100);
  recorder.exchanged(70, 2);
  recorder.noted("leader", 7);
  for (const [note, requests] of [
    ["fast", 3],
    ["fast", undefined],
    ["slow", 5],
  ] as const)
    recorder.noted(note, requests);
};

test("nothing outside the window leaves a trace", () => {
  const recorder = new Recorder();
  recordAll(recorder, 0.5 * second, 1000);
  recorder.open(second);
  recordAll(recorder, 2 * second, 2000);
  recorder.close(3 * second);
  recordAll(recorder, 4 * second, 3000);
  expect(recorder.counts).toEqual({
    completed: 2,
    shared: 1,
    reads: 0,
    ...unused,
    fast: 2,
    slow: 1,
    fastRequests: 3,
    slowRequests: 5,
    interfered: 0,
    interferedTogether: 0,
    limited: 0,
    leaderChanges: 1,
    messages: 1,
    bytes: 100,
    clientMessages: 2,
    clientBytes: 70,
    arrived: 2,
    dropped: 1,
    timeouts: 0,
    rejections: 0,
    longestStall: second,
  });
  expect([...recorder.commandSizes]).toEqual([
    [3, 1],
    [5, 1],
  ]);
  expect(summarize(recorder.total("commit"))).toMatchObject({ count: 1, max: 2 });
  expect(summarize(recorder.total("execute")).count).toBe(1);
  expect(summarize(recorder.total("response")).count).toBe(2);
  expect([0, 1].map((site) => recorder.histogram("commit", site).totalCount)).toEqual([0, 1]);
});

test("of a request that was under way as the window ended the latency counts, and nothing else: not of one that came later", () => {
  const recorder = new Recorder();
  recorder.open(0);
  recorder.completed(0, 5, false, 10);
  recorder.close(100);
  recorder.completed(0, 5000, false, 5050); // asked at 50
  recorder.completed(1, 5000, false, 5150); // asked at 150
  recorder.coordinated(0, 5000, 5050);
  recorder.coordinated(0, 5000, 5150);
  expect(recorder.total("coordinated").totalCount).toBe(1);
  expect([recorder.counts.completed, recorder.histogram("response", 0).totalCount]).toEqual([1, 1]);
  expect([undefined, 0, 1].map((site) => recorder.latencies("response", site).totalCount)).toEqual([2, 2, 0]);
  expect(summarize(recorder.latencies("response"))).toMatchObject({ min: 0.005, max: 5.003 });
});

describe("the longest stall", () => {
  test.each<[string, number[], number]>([
    ["a window without replies is one stall", [], 10],
    ["from the start of the window to the first reply", [4, 5, 6, 7, 8, 9], 4],
    ["between two replies", [1, 2, 8, 9], 6],
    ["from the last reply to the end of the window", [1, 3], 7],
  ])("%s", (_, replies, expected) => {
    const recorder = new Recorder();
    recorder.completed(0, 1, false, 0); // in the warm-up
    recorder.open(100 * second);
    for (const reply of replies) recorder.completed(0, 1, false, (100 + reply) * second);
    recorder.close(110 * second);
    recorder.completed(0, 1, false, 200 * second);
    expect(recorder.counts.longestStall).toBe(expected * second);
  });
});

test("stalls stand in the windows in which they end; a recorder that never saw one adds none", () => {
  const recorder = new Recorder();
  recorder.open(0);
  for (const reply of [10_000, 30_000, 250_000, 260_000]) recorder.completed(0, 1, false, reply);
  recorder.close(400_000);
  expect(recorder.stalls).toEqual([20_000, 0, 220_000, 0, 140_000]);
  const replica = new Recorder();
  replica.open(0);
  replica.close(400_000);
  replica.counts.longestStall = 0;
  recorder.add(replica);
  expect(recorder.stalls).toEqual([20_000, 0, 220_000, 0, 140_000]);
  const other = new Recorder();
  other.open(0);
  other.completed(0, 1, false, 50_000);
  other.close(400_000);
  recorder.add(other);
  expect(recorder.stalls).toEqual([50_000, 0, 220_000, 0, 350_000]);
});

test.each(["the shorter", "the longer"])(
  "adding recorders adds counts and histograms site by site; of stalls the longer counts, added to %s",
  (which) => {
    const recorders = [1000, 2000].map((latency, i) => {
      const recorder = new Recorder();
      recorder.open(0);
      recordAll(recorder, (i + 1) * second, latency);
      recorder.close((i + 1) * second);
      return recorder;
    });
    const [sum, other] = (which === "the shorter" ? recorders : recorders.toReversed()) as [Recorder, Recorder];
    sum.add(other);
    expect(sum.counts).toEqual({
      completed: 4,
      shared: 2,
      reads: 0,
      ...unused,
      fast: 4,
      slow: 2,
      fastRequests: 6,
      slowRequests: 10,
      interfered: 0,
      interferedTogether: 0,
      limited: 0,
      leaderChanges: 2,
      messages: 2,
      bytes: 200,
      clientMessages: 4,
      clientBytes: 140,
      arrived: 4,
      dropped: 2,
      timeouts: 0,
      rejections: 0,
      longestStall: 2 * second,
    });
    expect(summarize(sum.histogram("response", 0))).toMatchObject({ count: 2, max: 8.003 });
    expect(summarize(sum.histogram("commit", 0)).count).toBe(0);
  },
);

test("the timeline counts replies by window, empty ones too, and adds up over recorders", () => {
  const [one, other] = [new Recorder(), new Recorder()];
  for (const [recorder, start, replies] of [
    [one, 7_000, [0, 99_999, 100_000, 350_000]],
    [other, 900_000, [350_000, 410_000]],
  ] as const) {
    recorder.completed(0, 1, false, start - 1);
    recorder.open(start);
    for (const reply of replies) recorder.completed(0, 1, false, start + reply);
    recorder.close(start + 550_000);
    recorder.completed(0, 1, false, start + 560_000);
  }
  expect(one.timeline).toEqual([2, 1, 0, 1, 0, 0]);
  one.add(other);
  expect(one.timeline).toEqual([2, 1, 0, 2, 1, 0]);
});

test("the time with each number of copies counts within the window, by the highest epoch, and once for all loads", () => {
  const recorder = new Recorder();
  const direct = (epoch, copies, at) => recorder.directed({ epoch, writes: 0, reads: null, copies }, at * second);
  direct(0, 5, 0);
  direct(1, 4, 1);
  recorder.open(2 * second);
  direct(3, 3, 3);
  direct(2, 5, 4);
  direct(4, 4, 5);
  recorder.close(9 * second);
  direct(5, 2, 10);
  const total = new Recorder();
  total.add(recorder);
  total.add(recorder);
  expect(Object.fromEntries(total.timeByCopies)).toEqual({ 3: 2 * second, 4: 5 * second });
});

test("a warm-up that was recorded leaves no trace", () => {
  const [warmed, fresh] = [new Recorder(), new Recorder()];
  warmed.open(0);
  recordAll(warmed, second, 9000);
  warmed.completed(2, 9000, true, second, true, "scan");
  warmed.completedAt(1, 9000, second);
  warmed.noted("fast", 7);
  for (const recorder of [warmed, fresh]) {
    recorder.open(2 * second);
    recordAll(recorder, 2 * second + 500, 100);
    recorder.completedAt(1, 100, 2 * second + 500);
    recorder.close(2 * second + 1000);
  }
  expect(recordingOf(warmed)).toEqual(recordingOf(fresh));
});

test("adding recorders keeps the progress of both, and the shorter stall of a site that both serve", () => {
  const [sum, other] = [150_000, 250_000].map((at) => {
    const recorder = new Recorder();
    recorder.open(0);
    recorder.progressed(at);
    recorder.completed(0, 1, false, at);
    if (at > 200_000) recorder.completed(1, 1, false, at);
    recorder.close(300_000);
    return recorder;
  });
  sum.add(other);
  expect([...sum.progress]).toEqual([1, 2]);
  expect(Object.fromEntries(sum.siteStalls)).toEqual({ 0: 150_000, 1: 250_000 });
});
