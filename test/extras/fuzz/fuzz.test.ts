import { describe, expect, it } from "vitest";
import { command, defineProtocol, second, union, UsageError, type Command } from "paxbench";
import mixed from "../../../workloads/mixed/index.ts";
import { caseOf } from "../../../src/extras/fuzz/case.ts";
import { runCase, type Subject } from "../../../src/extras/fuzz/run-case.ts";
import { shrink } from "../../../src/extras/fuzz/shrink.ts";
import { sizesFor } from "../../../src/extras/fuzz/sizes.ts";
import type { AnyProtocol } from "paxbench/testing";
import { simulation } from "../../support/kinds.ts";

/** One replica orders for all and none takes over: correct while replica 0 is up, unless told to read `stale`. */
const sequencer = ({ stale }: { readonly stale: boolean }): AnyProtocol =>
  defineProtocol({
    name: "sequencer",
    title: "Sequencer",
    summary: "replica 0 orders",
    papers: [],
    messages: union({ ordered: { command } }),
    records: union({ ordered: { command } }),
    timers: [],
    options: {},
    create: (env, effects) => {
      const order = (given: Command): void => {
        effects.persist({ type: "ordered", command: given });
        effects.broadcast(env.everyone, { type: "ordered", command: given });
      };
      return {
        restore: (journal) => [...journal].forEach(({ command: given }) => effects.execute(given)),
        start: () => undefined,
        onRequest(given) {
          if (stale && given.readOnly && env.self !== 0) effects.execute(given);
          else if (env.self === 0) order(given);
          else effects.forward(0, given);
        },
        onMessage: (_, { command: given }) => effects.execute(given),
        onTimer: () => undefined,
        status: () => ({}),
      };
    },
  });

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);

const subjectOf = (protocol: AnyProtocol): Subject => ({
  protocol,
  options: {},
  workload: mixed,
  workloadOptions: { keys: 2, reads: 0.5, scans: 0, txns: 0 },
});

describe("a case", () => {
  it("is drawn from its seed", () => {
    expect(caseOf(7)).toEqual(caseOf(7));
    expect(caseOf(8)).not.toEqual(caseOf(7));
  });

  it("keeps all else when a limit is set", () => {
    const { replicas, duration, faults, ...rest } = caseOf(7);
    const limited = caseOf(7, { clients: 9 });
    expect(limited).toMatchObject({ ...rest, replicas, duration, faults, clients: 9 });
  });

  it("has few replicas, more or less, and an even number of them not seldom", simulation, () => {
    const counts = new Map<number, number>();
    for (const { replicas } of range(1, 900).map((seed) => caseOf(seed)))
      counts.set(replicas, (counts.get(replicas) ?? 0) + 1);
    expect([...counts.keys()].sort((a, b) => a - b)).toEqual([2, 3, 4, 5, 6, 7]);
    for (const [replicas, count] of counts) expect(count, `${replicas} replicas`).toBeGreaterThan(20);
    expect(counts.get(3)).toBeGreaterThan(300);
  });

  it("has as many replicas as the protocol accepts, and as it is told to", () => {
    expect(new Set(range(1, 100).map((seed) => caseOf(seed, { sizes: [4, 7] }).replicas))).toEqual(new Set([4, 7]));
    expect(caseOf(7, { sizes: [4, 7], replicas: 3 })).toEqual(caseOf(7, { replicas: 3 }));
    const odd: AnyProtocol = {
      ...sequencer({ stale: false }),
      validate: (replicas: number) => {
        if (replicas % 2 === 0) throw new UsageError("an odd number");
      },
    };
    expect([sizesFor(odd, {}), sizesFor(sequencer({ stale: false }), {})]).toEqual([
      [3, 5, 7],
      [2, 3, 4, 5, 6, 7],
    ]);
  });

  it("has never more than a minority down, power cuts aside, and at most one replica in the end", simulation, () => {
    for (let seed = 1; seed <= 500; seed++) {
      const { replicas, steps, duration } = caseOf(seed);
      const down = new Set<unknown>();
      for (const step of steps) {
        const { fault } = step;
        // Who "leader" or "asked" is, is not known here: perhaps one more.
        if (fault.type === "crash" && fault.replica !== "all")
          down.add(typeof fault.replica === "number" ? fault.replica : step);
        if (fault.type === "crashNewLeader") down.add(step);
        if (fault.type === "restart" && fault.replica === "all") down.clear();
        if (fault.type === "restart") down.delete(fault.replica);
        expect(down.size, `seed ${seed}`).toBeLessThanOrEqual(Math.max(1, Math.floor((replicas - 1) / 2)));
      }
      const healed = steps.findIndex(({ at, fault }) => at === duration - second && fault.type === "restart");
      const last = steps
        .slice(healed)
        .map(({ fault }) => fault.type)
        .join(" ");
      expect(last, `seed ${seed}`).toMatch(replicas === 2 ? /^restart heal$/ : /^restart heal( crash)?$/);
    }
  });

  it("lets one of two replicas come back soon: they can do nothing without each other", () => {
    let crashes = 0;
    for (const { steps } of range(1, 200).map((seed) => caseOf(seed, { replicas: 2 }))) {
      for (const { at } of steps.filter(({ fault }) => fault.type === "crash" && fault.replica !== "all")) {
        crashes++;
        expect(
          steps.some(({ at: later, fault }) => fault.type === "restart" && later >= at && later <= at + 5 * second),
        ).toBe(true);
      }
    }
    expect(crashes).toBeGreaterThan(50);
  });

  it("loses the disks of a minority at most, and then crashes no replica permanently", () => {
    let wiped = 0;
    for (const { replicas, steps } of range(1, 500).map((seed) => caseOf(seed))) {
      const wipes = steps.filter(({ fault }) => fault.type === "wipe").length;
      if (wipes === 0) continue;
      wiped++;
      expect(wipes).toBeLessThanOrEqual(Math.floor((replicas - 1) / 2));
      expect(steps.at(-1)!.fault.type).toBe("heal");
    }
    expect(wiped).toBeGreaterThan(20);
  });

  it("lets a new leader crash, and a leader that few hear", () => {
    const types = range(1, 300).flatMap((seed) => caseOf(seed).steps.map(({ fault }) => fault.type));
    const timesOf = (type: string): number => types.filter((one) => one === type).length;
    expect(timesOf("crashNewLeader")).toBeGreaterThan(10);
    expect(timesOf("only")).toBeGreaterThan(20);
  });

  it("lets all come back from a power cut", () => {
    const cuts = range(1, 500).flatMap((seed) => {
      const { steps } = caseOf(seed);
      return steps.flatMap(({ at, fault }) =>
        fault.type === "crash" && fault.replica === "all" ? [{ seed, at, steps }] : [],
      );
    });
    expect(cuts.length).toBeGreaterThan(50);
    for (const { seed, at, steps } of cuts) {
      expect(
        steps.some(
          (step) =>
            step.fault.type === "restart" && step.fault.replica === "all" && step.at > at && step.at <= at + second,
        ),
        `seed ${seed}`,
      ).toBe(true);
    }
  });

  it("crashes for good in the last second, however long it is told to be", () => {
    const seed = range(1, 50).find((candidate) => caseOf(candidate).steps.at(-1)!.fault.type === "crash")!;
    const whole = caseOf(seed);
    for (const duration of [2 * second, whole.duration, 20 * second]) {
      const { steps } = caseOf(seed, { duration });
      expect(steps.slice(-3).map(({ fault }) => fault.type)).toEqual(["restart", "heal", "crash"]);
      expect(duration - steps.at(-1)!.at).toBe(whole.duration - whole.steps.at(-1)!.at);
    }
    expect(caseOf(seed, { faults: [] }).steps).toHaveLength(2);
  });

  it("leaves out the faults that are not asked for", () => {
    const seed = range(1, 50).find((candidate) => caseOf(candidate).faults.length > 3)!;
    const all = caseOf(seed).faults;
    expect(caseOf(seed, { faults: [1] }).faults).toEqual([all[1]]);
    expect(caseOf(seed, { faults: [] }).faults).toEqual([]);
  });
});

describe("checkers", () => {
  it("find nothing where nothing is wrong", simulation, () => {
    const { findings, commands, undecided } = runCase(
      subjectOf(sequencer({ stale: false })),
      caseOf(3, { faults: [], replicas: 3 }),
    );
    expect([findings, undecided]).toEqual([[], 0]);
    expect(commands).toBeGreaterThan(20);
  });

  it("find reads of the past", simulation, () => {
    const { findings } = runCase(subjectOf(sequencer({ stale: true })), caseOf(3, { faults: [], replicas: 3 }));
    expect(findings.map(({ kind }) => kind)).toContain("linearizable");
  });

  it("find requests that stay open though all is healed", simulation, () => {
    const cases = range(1, 50)
      .map((seed) => caseOf(seed))
      .filter(({ faults }) => faults.some(({ fault }) => fault.type === "crash" && fault.replica === 0));
    const kinds = cases
      .slice(0, 5)
      .flatMap((drawn) => runCase(subjectOf(sequencer({ stale: false })), drawn).findings.map(({ kind }) => kind));
    expect(kinds).toContain("liveness");
  });

  it("say the same of the same case", simulation, () => {
    const subject = subjectOf(sequencer({ stale: true }));
    expect(runCase(subject, caseOf(5))).toEqual(runCase(subject, caseOf(5)));
  });

  it("take an exception for a failure, of the replica that threw", () => {
    const thrower: AnyProtocol = {
      ...sequencer({ stale: false }),
      create: () => {
        throw new RangeError("no more");
      },
    };
    const [first] = runCase(subjectOf(thrower), caseOf(1)).findings;
    expect(first!.kind).toBe("invariants");
    expect(first!.detail).toMatch(/^replica 0 at 0 µs: RangeError: no more \(fuzz\.test\.ts:\d+\)$/);
  });

  it("take an exception of the workload for a failure", () => {
    const subject = {
      ...subjectOf(sequencer({ stale: false })),
      workload: {
        ...mixed,
        create: () => {
          throw new RangeError("no more");
        },
      },
    };
    expect(runCase(subject, caseOf(1)).findings).toEqual([{ kind: "exception", detail: "RangeError: no more" }]);
  });
});

describe("shrinking", () => {
  it("ends with the least that still fails", async () => {
    const whole = caseOf(11, { replicas: 5, clients: 4 });
    const needed = whole.faults.length - 1;
    const { limits, fuzzCase, finding } = await shrink(
      (within) => caseOf(11, within),
      { replicas: 5, clients: 4 },
      { kind: "ledger", detail: "whole" },
      (candidate) =>
        candidate.faults.some(({ at }) => at === whole.faults[needed]!.at)
          ? { kind: "ledger", detail: `${candidate.faults.length} faults` }
          : undefined,
    );
    expect(fuzzCase.faults).toHaveLength(1);
    expect(finding.detail).toBe("1 faults");
    expect(caseOf(11, limits)).toEqual(fuzzCase);
  });

  it("leaves each client as few commands and the load as little time as the failure needs", async () => {
    const { fuzzCase } = await shrink(
      (within) => caseOf(11, within),
      { replicas: 7, faults: [] },
      { kind: "ledger", detail: "whole" },
      (candidate) =>
        candidate.replicas >= 5 && (candidate.commands ?? Infinity) >= 7 && candidate.duration >= 3 * second
          ? { kind: "ledger", detail: "" }
          : undefined,
    );
    expect(fuzzCase).toMatchObject({ replicas: 5, commands: 7, duration: 3 * second, clients: 1 });
  });

  it("never keeps a case that passes", async () => {
    const { limits } = await shrink(
      (within) => caseOf(11, within),
      { duration: 8 * second },
      { kind: "ledger", detail: "only as it is" },
      () => undefined,
    );
    expect(caseOf(11, limits).faults).toEqual(caseOf(11, { duration: 8 * second }).faults);
  });
});
