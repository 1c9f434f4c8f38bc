/** Runs in which chance picks each step, and runs that are played again. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { caseText, readCase } from "../../../src/extras/fuzz/case-file.ts";
import type { FaultKind, Protocol } from "../../../src/sdk/core/protocol.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { AdaptiveTimeout } from "../../../src/cluster/client/retries.ts";
import { evenTopology } from "../../../src/cluster/network/topology.ts";
import { caseOf, type FuzzCase } from "../../../src/extras/fuzz/case.ts";
import { runCase, type Subject } from "../../../src/extras/fuzz/run-case.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { walkAgain } from "../../../src/extras/fuzz/run-walk.ts";
import { shrinkWalk } from "../../../src/extras/fuzz/shrink-walk.ts";
import { walkOnce, walkSeed } from "../../../src/extras/fuzz/walked.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import type { RecordedSchedule } from "../../../src/hosts/sim/schedule.ts";
import { Trace } from "../../../src/hosts/sim/trace.ts";
import { Draw } from "../../../src/extras/walk/draw.ts";
import { Walk } from "../../../src/extras/walk/walk.ts";
import { saved } from "../../support/saved.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";

const subjectOf = async (name: string): Promise<Subject> => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));
  return {
    protocol,
    options: parseOptions<object>(name, protocol.options, new Map()),
    workload,
    workloadOptions: parseOptions<object>("mixed", workload.options, new Map()),
  };
};

/** As from a file. */
const copied = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;

describe("time decides", () => {
  test("slow replies lengthen the clients' timeout, although no case has CPU costs", simulation, async () => {
    const subject = await subjectOf("raft");
    const spy = vi.spyOn(AdaptiveTimeout.prototype, "remaining");
    onTestFinished(() => spy.mockRestore());
    const { mock } = spy;
    // Before the first reply, the timeout is always 8 s.
    const isLengthened = ({ value }, call) => value > 0 && value + mock.calls[call][0] !== 8_000_000;
    const reaches = (seed) => (runCase(subject, caseOf(seed, {}), {}), mock.results.some(isLengthened));
    expect(seeds(12).some(reaches)).toBe(true);
  });

  test.each(["raft", "epaxos"])(
    "a run is played again from what was kept of it, whatever is drawn anew (%s)",
    simulation,
    async (name) => {
      const subject = await subjectOf(name);
      const played = (fuzzCase: ReturnType<typeof caseOf>): { sent: string[]; course: RecordedSchedule } => {
        const sent: string[] = [];
        let course: RecordedSchedule = {};
        runCase(subject, fuzzCase, {
          sent: (now, from, to, frame) => void sent.push(`${now} ${from}>${to} ${Buffer.from(frame).toString("hex")}`),
          course: (made) => void (course = made),
        });
        return { sent, course };
      };
      for (const seed of seeds(4)) {
        const fuzzCase = caseOf(seed, { duration: 4_000_000 });
        const first = played(fuzzCase);
        expect(first.sent.length).toBeGreaterThan(100);
        // With links that would be late by other times.
        expect(
          played({ ...copied({ ...fuzzCase, course: first.course }), jitter: fuzzCase.jitter + 7000 }).sent,
          `seed ${seed}`,
        ).toEqual(first.sent);
      }
    },
  );
});

test("packet loss is drawn in every mode that has time, and reaches the links", simulation, async () => {
  const subject = await subjectOf("raft");
  const limits = [
    { mode: "time" },
    { mode: "narrow" },
    { mode: "progress" },
    { mode: "gateways" },
    { partitions: 2 },
  ] as const;
  for (const each of limits)
    expect([6, 7].map((seed) => timedCaseOf(subject, seed, each).packetLoss)).toEqual([undefined, expect.any(Number)]);
  const delaysWith = (packetLoss?: number): Set<number> => {
    let course: RecordedSchedule = {};
    const rttMs = evenTopology(3, 40).rttMs;
    const drawn = caseOf(1, { replicas: 3, faults: [], duration: 3_000_000 });
    runCase(subject, { ...drawn, rttMs, jitter: 0, packetLoss }, { course: (made) => void (course = made) });
    return new Set(Object.values(course).flat(2));
  };
  expect(delaysWith()).toEqual(new Set([20_000]));
  expect(delaysWith(0.05)).toContain(65_000);
});

test("some seeds of the mode narrow have network cards, and some have syncs that block", simulation, async () => {
  const subject = await subjectOf("raft");
  const cases = Array.from({ length: 20 }, (_, seed) => timedCaseOf(subject, seed, { mode: "narrow" }));
  const messagesOf = (run: FuzzCase): number[] => {
    const times: number[] = [];
    runCase(subject, { ...run, duration: 2_000_000, steps: [] }, { sent: (now) => void times.push(now) });
    return times;
  };
  for (const name of ["nicMbps", "syncBlocks"] as const) {
    const { true: having, false: others } = Object.groupBy(cases, (run) => String(name in run));
    expect(Math.min(having!.length, others!.length)).toBeGreaterThan(2);
    const run = having!.find(({ sync }) => sync > 0)!;
    expect(messagesOf(run)).not.toEqual(messagesOf({ ...run, [name]: undefined }));
  }
});

test("a run in time is kept in a file with all that was drawn for it", simulation, async () => {
  const subject = await subjectOf("raft");
  const folder = mkdtempSync(join(tmpdir(), "paxbench-"));
  try {
    for (let seed = 1; seed <= 30; seed++) {
      const run = { ...timedCaseOf(subject, seed, { changesMembers: true }), faults: [], course: {} };
      const file = join(folder, "case.json");
      writeFileSync(file, caseText({ protocol: "raft", workload: "mixed", set: [] }, { kept: { run }, findings: [] }));
      expect(readCase(file).kept, `seed ${seed}`).toEqual({ run });
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

describe("chance decides", () => {
  test("walks in episodes are kept in a file, and go the same way again", simulation, async () => {
    const subject = await subjectOf("raft");
    const folder = mkdtempSync(join(tmpdir(), "paxbench-"));
    try {
      for (let seed = 1; seed <= 6; seed++) {
        const { walk, commands } = walkOnce(subject, seed, 13, { changesMembers: true });
        const file = join(folder, "case.json");
        const kept = { walk: walk! };
        writeFileSync(file, caseText({ protocol: "raft", workload: "mixed", set: [] }, { kept, findings: [] }));
        const read = readCase(file).kept as typeof kept;
        expect(walkAgain(subject, read.walk), `seed ${seed}`).toMatchObject({ walk: copied(walk), commands });
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  sampled(test, ["raft", "multipaxos", "omnipaxos", "epaxos"], raftAndEPaxos)(
    "%s: a walk goes the same way again from what was kept of it",
    simulation,
    async (name) => {
      const subject = await subjectOf(name);
      for (const seed of seeds(3)) {
        const { walk, findings } = walkSeed(subject, seed, {});
        expect(findings).toEqual([]);
        const traces = [0, 1].map(() => new Trace(subject.protocol, walk!.replicas));
        const again = traces.map((trace) => walkAgain(subject, copied(walk!), trace).walk);
        expect(again).toEqual([walk, walk]);
        expect(traces[0]!.events.length).toBeGreaterThan(500);
        expect(traces[0]!.events).toEqual(traces[1]!.events);
      }
    },
  );

  test("a walk is kept in a file with all its steps", simulation, async () => {
    const folder = mkdtempSync(join(tmpdir(), "paxbench-"));
    try {
      const { walk, findings } = walkSeed(await subjectOf("raft"), 1, {});
      expect(walk!.steps.map(({ type }) => type)).toContain("compact");
      const file = join(folder, "case.json");
      writeFileSync(
        file,
        caseText({ protocol: "raft", workload: "mixed", set: [] }, { kept: { walk: walk! }, findings }),
      );
      expect(readCase(file).kept).toEqual({ walk });
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test("a message is overtaken by others that were sent several elections later", simulation, async () => {
    const subject = await subjectOf("raft");
    const late = new Set<number>();
    for (let seed = 1; seed <= 400 && Math.max(...late) < 3; seed++) {
      const { walk } = walkOnce(subject, seed, 0, { replicas: 3 });
      const trace = new Trace(subject.protocol, 3);
      walkAgain(subject, walk!, trace);
      const led = trace.events.map((event) => event.type === "noted" && event.note === "leader");
      for (const [at, event] of trace.events.entries())
        if (event.type === "delivered") late.add(led.slice(event.message, at).filter(Boolean).length);
    }
    expect(Math.max(...late)).toBeGreaterThanOrEqual(3);
  });

  test("what is sent to a replica that is down waits for it to come back", simulation, async () => {
    const subject = await subjectOf("raft");
    let [waited, vain] = [0, 0];
    for (let seed = 1; seed <= 20; seed++) {
      const walk = new Walk({ ...subject, replicas: 3, clients: 3, seed }, new RecordedHistory());
      const draw = new Draw(walk, createRandom(seed, "draw"), []);
      const isDown = (replica: number): boolean => !walk.nodes[replica]!.up;
      for (let step = 0; step < 1000; step++) {
        const next = draw.next();
        if (next?.type === "message" && isDown(next.to)) vain++;
        if (walk.flights.some(({ to }) => isDown(to))) waited++;
        if (next !== null) walk.do(next);
      }
    }
    expect(waited).toBeGreaterThan(20);
    expect(vain).toBe(0);
  });

  test(
    "messages are lost, doubled and overtaken, and clocks jump, only where the protocol's model allows it",
    simulation,
    async () => {
      const subject = await subjectOf("raft");
      const stepsWith = (
        excludes: readonly FaultKind[],
      ): { lost: number; again: number; overtaking: number; early: number } => {
        const seen = { lost: 0, again: 0, overtaking: 0, early: 0 };
        for (let seed = 1; seed <= 20; seed++) {
          const walk = new Walk({ ...subject, replicas: 3, clients: 3, seed }, new RecordedHistory());
          const draw = new Draw(walk, createRandom(seed, "draw"), excludes);
          for (let step = 0; step < 1000; step++) {
            const next = draw.next();
            if (next?.type === "loss") seen.lost++;
            if (next?.type === "message" && next.again === true) seen.again++;
            if (next?.type === "message" && next.place > 0) seen.overtaking++;
            if (next?.type === "timer" && walk.nodes[next.replica]!.wait > 0) seen.early++;
            if (next !== null) walk.do(next);
          }
          expect(walk.violation).toBeUndefined();
        }
        return seen;
      };
      const { lost, again, overtaking, early } = stepsWith([]);
      for (const count of [lost, again, overtaking, early]) expect(count).toBeGreaterThan(20);
      expect(stepsWith(["loss", "duplicate", "reorder", "clock"])).toEqual({
        lost: 0,
        again: 0,
        overtaking: 0,
        early: 0,
      });
    },
  );

  test("a violation is shrunk to few steps, without those that do not contribute to it", simulation, async () => {
    const sound = await subjectOf("raft");
    // Every leader takes its own copy for durable: what a crash takes from its disk was counted.
    const hasty: Protocol["create"] = (env, effects, options) =>
      sound.protocol.create(env, { ...bound(effects), ...bound(effects.ahead) }, options);
    const subject = { ...sound, protocol: { ...sound.protocol, create: hasty } };
    const failed = Array(100)
      .keys()
      .map((at) => walkSeed(subject, at + 1, {}))
      .find(({ findings }) => findings.length > 0)!;
    const [finding] = failed.findings;
    const shrunk = shrinkWalk(subject, failed.walk!, finding!);
    expect(shrunk.finding.kind).toBe(finding!.kind);
    expect(shrunk.walk.steps.length).toBeLessThan(60);
    expect(shrunk.walk.steps.length).toBeLessThan(failed.walk!.steps.length / 4);
    expect(walkAgain(subject, copied(shrunk.walk)).findings[0]).toEqual(shrunk.finding);
  });
});

/** An object's own methods and its class's, each with its object. */
const bound = <T extends object>(object: T): T => {
  const names = [...Object.keys(object), ...Object.getOwnPropertyNames(Object.getPrototypeOf(object))];
  const of = (name: string): unknown => (object as Record<string, unknown>)[name];
  return Object.fromEntries(
    names.map((name) => [name, typeof of(name) === "function" ? (of(name) as () => void).bind(object) : of(name)]),
  ) as T;
};

const stored = (kept) =>
  readCase(saved(caseText({ protocol: "raft", workload: "mixed", set: [] }, { kept, findings: [] }), "case.json")).kept;

describe("transfers, snapshots and partitions", () => {
  const kinds = ["transfer", "snapshot", "partition"];

  test("are drawn in time, and a stored case has them", () => {
    const drawn = Array.from({ length: 100 }, (_, seed) => caseOf(seed));
    const run = drawn.find(({ steps }) => kinds.every((kind) => steps.some(({ fault }) => fault.type === kind)));
    expect(stored({ run: { ...run, course: {} } }).run.steps).toEqual(run.steps);
  });

  test("are drawn in walks, and a stored walk takes the same course", simulation, async () => {
    const subject = await subjectOf("raft");
    let outcome;
    for (let seed = 1; seed < 50 && !kinds.every((kind) => outcome?.faults[kind] > 0); seed++)
      outcome = walkOnce(subject, seed, 0, {});
    expect(Object.keys(outcome.faults)).toEqual(expect.arrayContaining(kinds));
    expect(walkAgain(subject, stored({ walk: outcome.walk }).walk)).toEqual(outcome);
  });
});
