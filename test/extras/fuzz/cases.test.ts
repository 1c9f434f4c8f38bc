import { describe, expect, it } from "vitest";
import { caseText, readCase, replayCase } from "../../../src/extras/fuzz/case-file.ts";
import { capabilitiesOf } from "../../../src/sdk/core/capabilities.ts";
import { second } from "../../../src/sdk/core/ids.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { caseOf, modes, type CaseLimits } from "../../../src/extras/fuzz/case.ts";
import { divergenceOf } from "../../../src/extras/fuzz/divergence.ts";
import { limitsFor } from "../../../src/extras/fuzz/sizes.ts";
import { trace, type Kept } from "../../../src/extras/fuzz/task.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { kindsOf, walkOnce } from "../../../src/extras/fuzz/walked.ts";
import { listPlugins, loadProtocol, loadWorkload } from "../../../src/hosts/plugins/modules.ts";
import { PlayedPath } from "../../../src/hosts/sim/schedule.ts";
import { specOf } from "../../support/cases.ts";
import { saved } from "../../support/saved.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { rowsWith, sampled } from "../../support/wide.ts";

const stored = (kept: Kept) =>
  readCase(saved(caseText({ protocol: "any", workload: "mixed", set: [] }, { kept, findings: [] }), "case.json"));

sampled(it, listPlugins("protocol"), rowsWith("raft", "epaxos", "pbft"))(
  "drawn cases of %s come back equal from their files",
  simulation,
  async (name) => {
    const spec = await specOf(name);
    const [protocol, workload] = [await loadProtocol(spec.protocol), await loadWorkload(spec.workload)];
    const subject = { ...spec, protocol, workload };
    const plain = limitsFor(protocol, spec.options);
    const large: CaseLimits = {
      ...plain,
      partitions: 2,
      transactions: capabilitiesOf(protocol).transactions ? "all" : undefined,
    };
    for (const limits of [plain, large]) {
      const kinds = kindsOf(subject, limits);
      const cases = [
        ...seeds(20).map((seed) => ({ run: { ...timedCaseOf(subject, seed, limits), faults: [] } })),
        ...Array.from(new Set(kinds), (kind) => ({ walk: walkOnce(subject, 2, kinds.indexOf(kind), limits).walk! })),
      ];
      for (const kept of cases) expect(stored(kept).kept).toEqual(kept);
    }
  },
);

it("some seeds start with a minority down, which is back before the end", () => {
  const counts = seeds(400).map((seed) => {
    const { steps, replicas } = caseOf(seed);
    const { length } = steps.filter(({ inWarmup, fault }) => inWarmup && fault.type === "crash");
    expect(2 * length).toBeLessThan(replicas);
    expect(steps.map(({ fault }) => fault)).toContainEqual({ type: "restart", replica: "all" });
    return length;
  });
  expect(counts).toEqual(expect.arrayContaining([0, 1, 2]));
});

const follows = async (spec, given) => (await replayCase(spec, given, 120_000)).replayed.followed;

it("a case keeps its order of execution, which is the former one if it names none", simulation, async () => {
  const spec = await specOf("epaxos", "conflict");
  Object.assign(spec.workloadOptions, { conflict: 1 });
  const limits = { mode: "time", replicas: 5, duration: 2 * second, commands: 60, faults: [], partitions: 1 } as const;
  const subject = { ...spec, options: { ...spec.options, execution: "hold" }, typed: ["execution"] };
  for (let seed = 1; seed <= 20; seed++) {
    const old = stored((await trace({ subject, seed, limits })).kept);
    if (divergenceOf(old.kept, (await trace({ subject: spec, seed, limits, kept: old.kept })).kept) === null) continue;
    const pruned = readCase(saved(caseText(old, { ...old, findings: [] }, spec.options), "case.json"));
    return expect([await follows(spec, old), await follows(spec, pruned)]).toEqual([true, false]);
  }
  expect.unreachable("no run differs between the rules");
});

it("a case keeps the defaults that a built-in protocol had, also if it stored none", simulation, async () => {
  const spec = await specOf("raft");
  const limits = { mode: "time", replicas: 3, duration: 2 * second, commands: 20, partitions: 1 } as const;
  const then = { ...spec.options, preVote: false, checkQuorum: false };
  const subject = { ...spec, options: then, typed: ["preVote", "checkQuorum"] };
  const found = { ...stored((await trace({ subject, seed: 1, limits })).kept), protocol: "raft" };
  const all = [then, undefined, spec.options].map((options) => follows(spec, { ...found, options }));
  expect(await Promise.all(all)).toEqual([true, true, false]);
});

const walk = { seed: 1, nth: 0, replicas: 3, clients: 3, options: {}, steps: [] };

it.each([
  [{ novel: true }, /walk: no field novel/],
  [{ steps: [{ type: "timer", replica: 0, novel: true }] }, /walk\.steps\.0: .*novel/],
  [{ revision: 1000 }, /walk\.revision: is from a later version/],
])("a case with %j is refused, and not replayed in part", (more, message) => {
  expect(() => stored({ walk: { ...walk, ...more } } as Kept)).toThrow(message);
});

it("a case is refused if the protocol lacks its kind of read", async () => {
  const given = stored({ walk: { ...walk, readBy: "lease" } });
  await expect(replayCase(await specOf("./sequencer.mjs"), given, 120_000)).rejects.toThrow("has no lease reads");
});

it("values keep all their bytes", () => {
  const value = String.fromCharCode(...Array(256).keys());
  const operations = [[{ type: "put" as const, key: "k", value }]];
  const kept = { walk, recording: { operations, requests: [], messages: { count: 0, checksum: 0 } } };
  expect(stored(kept).kept).toEqual(kept);
});

describe.each(modes)("a replay in the mode %s", (mode) => {
  const limits = { mode, replicas: 3, duration: 2 * second, commands: 10, service: true };
  const run = async (kept: Kept | undefined, workload = "mixed") =>
    (await trace({ subject: await specOf("./sequencer.mjs", workload), seed: 4, limits, kept })).kept;
  const first = async () => stored(await run(mode === "steps" ? { walk } : undefined)).kept;

  it("sends the recorded operations although the workload draws others", simulation, async () => {
    const kept = await first();
    expect(divergenceOf(kept, await run(kept, "lin-kv"))).toBeNull();
    expect(divergenceOf(kept, await run({ ...kept, recording: undefined }, "lin-kv"))).not.toBeNull();
  });

  it("notices a request to another replica", async () => {
    const kept = await first();
    kept.recording!.requests[1]![3]++;
    expect(divergenceOf(kept, await run(kept))).toMatch(/^the requests differ/);
  });

  it("notices messages with other contents", async () => {
    const kept = await first();
    kept.recording!.operations[0]![0] = { type: "put", key: "other", value: ["padded.", 100] };
    expect(divergenceOf(kept, await run(kept))).toBe("the replicas sent other messages");
  });
});

it("a healthy link replays no loss, duplicate or reordering", () => {
  const path = new PlayedPath(10, createRandom(1, "path"), [[], [90, 95], [20]]);
  const sent = [0, 1, 2, 3].map((now) => `${path.copies()} at ${path.arrival(now, 1)}`);
  expect(sent).toEqual(["1 at 10", "1 at 91", "1 at 91", "1 at 91"]);
});
