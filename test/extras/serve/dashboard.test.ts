/** What the dashboard says about a cluster, and the requests that it sends. All times are given. */
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { firstReplicas } from "../../../src/sdk/core/ids.ts";
import { majorities } from "../../../src/cluster/faults/quorums.ts";
import { Availability } from "../../../src/extras/serve/availability.ts";
import { liveEnv } from "../../../src/extras/serve/gateway/env.ts";
import { Links } from "../../../src/extras/serve/gateway/links.ts";
import { Monitor } from "../../../src/extras/serve/monitor.ts";
import { Overview } from "../../../src/extras/serve/overview.ts";
import { Refusal } from "../../../src/extras/serve/refusal.ts";
import { Traffic } from "../../../src/extras/serve/traffic.ts";
import { loadScript } from "./page-script.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Each word has the peers that a replica reaches, or is "x" if the replica does not run. */
const reachesOf = (words) =>
  words.split(" ").map((word) => (word === "x" ? null : (word.match(/\d/g) ?? []).map(Number)));
const observed = (words, leader, waited = 0) => {
  const reaches = reachesOf(words);
  return { members: firstReplicas(reaches.length), reaches, leader, waited };
};

describe("the state of a cluster", () => {
  test.each([
    ["12 02 01", 0, "serving", 3],
    ["1 0 x", 0, "serving", 2],
    ["- x x", 0, "no-quorum", 1],
    ["x x x", null, "no-quorum", 0],
    ["- - -", 0, "no-quorum", 1],
    ["1 2 0", 0, "no-quorum", 1],
    ["x 2 1", null, "no-leader", 2],
    ["- 2 1", 0, "no-leader", 2],
    ["x 2 1", undefined, "serving", 2],
    ["1 0 3 2 x", undefined, "no-quorum", 2],
  ])("with links %s and leader %s is %s", (links, leader, state, connected) => {
    const verdict = new Availability(majorities).assess(0, observed(links, leader));
    expect([verdict.state, verdict.connected.length]).toEqual([state, connected]);
  });

  test("counts the member that reaches the spare as connected, if no two members are linked", () => {
    const verdict = new Availability(majorities).assess(0, { ...observed("- - 3 2", 0), members: firstReplicas(3) });
    expect(verdict).toMatchObject({ state: "no-quorum", hub: 2, connected: [2] });
  });

  test("is stalled from a write that waits in vain until a command is executed", () => {
    const availability = new Availability(majorities);
    const at = (now, waited) => availability.assess(now, observed("12 02 01", 0, waited)).state;
    expect([at(0, 0), at(1000, 1000), at(3000, 3000), at(11_000, 0)]).toEqual([
      "serving",
      "serving",
      "stalled",
      "stalled",
    ]);
    availability.progressed(12_000);
    expect(at(12_000, 5000)).toBe("serving");
  });

  test("is serving without a quorum only if commands are executed well after its loss", () => {
    const availability = new Availability(majorities);
    const at = (now) => availability.assess(now, observed("1 0 x x x", 0)).state;
    at(0);
    availability.progressed(200);
    expect([at(1000), availability.needsProbe(1000, false)]).toEqual(["no-quorum", true]);
    availability.progressed(3000);
    expect([at(60_000), availability.needsProbe(60_000, false)]).toEqual(["serving", false]);
  });
});

test("the overview names each replica's condition, and lists an outage with its causes", () => {
  const overview = new Overview(majorities);
  const see = (links, ...processes) => {
    const { reaches, ...rest } = observed(links, undefined);
    const seen = reaches.map((each, at) => ({ process: processes[at] ?? "running", reaches: each, isNew: false }));
    overview.update(seen, rest);
    vi.advanceTimersByTime(2000);
    return `${overview.summary.state}: ${overview.conditions.join(" ")}`;
  };
  expect(see("x x x")).toBe("starting: starting starting starting");
  expect(see("1 0 -")).toBe("serving: up up cut-off");
  overview.injecting({ type: "crash", replica: 1 });
  expect(see("2 x 0", "running", "down")).toBe("serving: up down up");
  expect(see("2 x 0", "running", "down", "paused")).toBe("no-quorum: no-quorum down paused");
  expect(see("2 x 0")).toBe("serving: up starting up");
  expect(see("x 2 1", "down")).toBe("serving: down up up");
  overview.end();
  expect(see("x x x")).toBe("ended: ended ended ended");
  expect(overview.events.map(({ text }) => text)).toEqual([
    "crash replica 1",
    "no quorum, 1 of 3 members",
    "replica 2 is back",
    "serving again after 2.0 s",
    "replica 0 has ended",
    "replica 1 is back",
  ]);
});

test("the headline does not say that members without a quorum are serving", async () => {
  const { stateOf } = await loadScript("headline.js");
  const availability = new Availability(majorities);
  availability.progressed(0);
  const at = (now, links) => ({ ...availability.assess(now, observed(links, 0)), outageSince: null });
  const [before, after] = [at(0, "1 0 x"), at(100, "- x x")];
  const partitioned = { ...before, groups: [before, { ...after, name: "manager" }], ranges: [{ partition: 0 }] };
  expect([before, after, partitioned].map((cluster) => stateOf({ cluster })[1])).toEqual([
    "Serving, 2 of 3 members",
    "No quorum, 1 of 3 members",
    "No quorum in manager",
  ]);
});

/** Returns a function that lets so many ms pass on both clocks, while no timer fires. */
const suspender = () => {
  let skipped = 0;
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skipped);
  onTestFinished(() => clock.mockRestore());
  return (ms) => {
    skipped += ms;
    vi.setSystemTime(Date.now() + ms);
  };
};

describe("a suspension of the service", () => {
  test("is no fault of a replica, and leaves a gap in the charts", async () => {
    const { gaps } = await loadScript("charts.js");
    const suspend = suspender();
    let [executedCommands, writtenAt] = [0, 0];
    const waited = () => performance.now() - writtenAt;
    const surroundings = { quorums: majorities, processOf: () => "running", waited, requests: null };
    const monitor = new Monitor(3, { members: 7, changes: 0 }, { ...surroundings, sampled: () => [monitor] });
    const serve = (seconds, replicas) => {
      for (let turn = 0; turn < 4 * seconds; turn++) {
        vi.advanceTimersByTime(250);
        const state = { executedCommands: ++executedCommands, reaches: 7, led: null, rate: 10, latency: null };
        for (const replica of replicas) monitor.record(replica, state);
        writtenAt = performance.now();
      }
    };
    const start = Date.now() / 1000;
    serve(3, [0, 1, 2]);
    suspend(7500);
    serve(3, [0, 1, 2]);
    expect([monitor.overview.events, monitor.overview.summary.state]).toEqual([[], "serving"]);
    const plot = { data: [monitor.view.samples.map(({ time }) => time)], valToPos: (time) => time - start };
    expect(gaps(plot, 1, 0, 0, [])).toEqual([[expect.closeTo(3), expect.closeTo(12.5)]]);

    suspend(7500);
    serve(3, [0, 1]);
    expect(monitor.overview.events.map(({ text }) => text)).toEqual(["replica 2 does not reply"]);
  });

  test("does not count as the silence after which a connection is reopened", () => {
    const suspend = suspender();
    const abort = vi.fn<() => void>();
    const env = { ...liveEnv, connect: () => ({ dial() {}, abort }) };
    const links = new Links({ replicas: [{}], loads: [], spares: 0, initialLeader: 0 }, env);
    links.send = () => {};
    vi.advanceTimersByTime(1000);
    suspend(60_000);
    vi.advanceTimersByTime(9000);
    expect(abort).not.toHaveBeenCalled();
    vi.advanceTimersByTime(2000);
    expect(abort).toHaveBeenCalled();
  });
});

describe("the light load", () => {
  test("names no key, is announced, and stops by itself", async () => {
    const [call, changed] = [
      vi.fn<(call: object) => Promise<object>>(async () => ({})),
      vi.fn<(text: string) => void>(),
    ];
    const traffic = new Traffic([{ call }], changed);
    traffic.startLoad();
    traffic.startLoad();
    await vi.advanceTimersByTimeAsync(1000);
    expect(call).toHaveBeenCalledTimes(20);
    expect(call.mock.lastCall[0]).toMatchObject({ conditions: [], steps: [] });
    vi.advanceTimersByTime(600_000);
    expect([traffic.load.running, changed.mock.calls.flat()]).toEqual([
      false,
      ["load started: 20 writes/s for 10 min", "load stopped"],
    ]);
  });

  test("keeps a bounded number of writes waiting, and counts those that fail", async () => {
    const { promise, reject } = Promise.withResolvers();
    const traffic = new Traffic([{ call: () => promise }], () => {});
    traffic.startLoad();
    traffic.probe(0, 0);
    vi.advanceTimersByTime(60_000);
    expect([traffic.waiting, traffic.waited([0]), traffic.failed]).toEqual([20, 60_000, 0]);
    reject(new Refusal("outcome-unknown", "no reply"));
    await vi.advanceTimersByTimeAsync(0);
    expect([traffic.waiting, traffic.waited([0]), traffic.failed]).toEqual([0, 0, 20]);
  });
});
