/** Protocols that break the contract, by path: fuzz says what is wrong, and always comes to an end. */
import { hash } from "node:crypto";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { replayCase } from "../../../src/extras/fuzz/case-file.ts";
import { fuzz, type FuzzOutcome } from "../../../src/extras/fuzz/fuzz.ts";
import runSeeds, { trace } from "../../../src/extras/fuzz/task.ts";
import { loadProtocol, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { chooseJobs } from "../../../src/hosts/runtime/threads/pool.ts";
import { launcher, runNode } from "../../support/command.ts";
import { until } from "../../support/cluster.ts";
import { expectRefusal, expectUsageError } from "../../support/refusal.ts";
import { runCommand } from "../../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-strangers-"));
afterAll(() => rmSync(folder, { recursive: true }));

interface Parts {
  readonly start?: string;
  readonly onRequest?: string;
  readonly onMessage?: string;
  readonly onTimer?: string;
  readonly more?: string;
}

const stranger = ({
  start = "",
  onRequest = "effects.broadcast(env.everyone, { type: 'tell', command: given });",
  onMessage = "",
  onTimer = "",
  more = "",
}: Parts): string => `
  import { command, defineProtocol, uint, union } from "paxbench";
  export default defineProtocol({
    name: "stranger", title: "Stranger", summary: "breaks its contract", papers: [],
    messages: union({ tell: { command } }), records: union({ none: { slot: uint } }), timers: ["tick"], options: {},
    create: (env, effects) => ({
      restore() {}, start() { ${start} }, onTimer() { ${onTimer} }, status: () => ({}),
      onRequest(given) { ${onRequest} }, onMessage(from, message) { ${onMessage} },
    }), ${more}
  });`;

/** The name appears in snapshots, so it must not depend on which tests have run. */
const fileOf = (source: string): string => {
  const file = join(folder, `${hash("sha256", source).slice(0, 8)}.mjs`);
  writeFileSync(file, source);
  return file;
};

const subjectOf = (source: string) => ({
  protocol: pathToFileURL(fileOf(source)).href,
  options: {},
  workload: resolvePlugin("workload", "mixed", folder),
  workloadOptions: { keys: 2, reads: 0.5 },
});
const limits = { replicas: 3 };

const fuzzed = (
  source: string,
  { seeds = 2, timeout = 120_000, signal = new AbortController().signal, progress = () => {} },
): Promise<FuzzOutcome> =>
  fuzz({ subject: subjectOf(source), firstSeed: 5, seeds, limits, trace: false, timeout }, progress, signal);

const failureOfCampaign = async (source: string) => {
  const { failures, interrupted } = await fuzzed(source, { seeds: 1 });
  expect(interrupted).toBeNull();
  return failures[0]!;
};

/** Finds, shrinks and traces a failure as a campaign does, but without starting its two threads. */
const failureInThisThread = async (source: string) => {
  const subject = subjectOf(source);
  const [{ failure }] = await runSeeds({ subject, seeds: [5], limits, shrink: true });
  const { findings } = await trace({ subject, seed: 5, limits: failure.limits, kept: { walk: failure.walk } });
  expect(findings).toContainEqual(failure.finding);
  return failure;
};

describe("fuzz finds a protocol that", () => {
  const cases: readonly (readonly [string, Parts, string, RegExp])[] = [
    [
      "throws",
      { onMessage: "throw new TypeError('out of order');" },
      "invariants",
      /^replica \d: TypeError: out of order \(\S+:\d+\)$/,
    ],
    ["never answers", {}, "liveness", / 30 s /],
    ["answers at once, without replication", { onRequest: "effects.execute(given);" }, "ledger", /executed/],
    ["ends its thread", { onMessage: "process.exit(0);" }, "exception", /thread/],
    [
      "sets a timer of no delay for ever",
      { start: "effects.setTimer('tick', 0);", onTimer: "effects.setTimer('tick', 0);" },
      "exception",
      /time stands still/,
    ],
    [
      "sets a timer of no number",
      { start: "effects.setTimer('tick', NaN);" },
      "invariants",
      /^replica 0: RangeError: setTimer\("tick", delay\).* but is NaN/,
    ],
    ["sets a timer it has not declared", { start: "effects.setTimer('tock', 1);" }, "invariants", /TypeError.*"tock"/],
    [
      "answers each message with more",
      { onMessage: "if (from !== env.self) for (let i = 0; i < 3; i++) effects.send(from, message);" },
      "exception",
      /multiply/,
    ],
    [
      "talks to itself for ever",
      { onMessage: "effects.send(env.self, message); effects.send(env.self, message);" },
      "invariants",
      /own messages.*"tell"/,
    ],
    [
      "sends to no replica",
      { onRequest: "effects.send(3, { type: 'tell', command: given });" },
      "invariants",
      /RangeError.*receiver.* 0\.\.2, but is 3 /,
    ],
    [
      "does things later",
      {
        more: "create: () => ({ restore() {}, start() {}, async onRequest() {}, onMessage() {}, onTimer() {}, status: () => ({}) }),",
      },
      "invariants",
      /TypeError.*onRequest.*synchronous/,
    ],
    ["makes no replica", { more: "create: () => ({ restore() {} })," }, "invariants", /TypeError.*create.*start/],
  ];
  it.each(cases)("%s", async (name, parts, kind, facts) => {
    // A campaign treats all broken invariants alike, so only one of them goes through its threads.
    const find = kind === "invariants" && name !== "throws" ? failureInThisThread : failureOfCampaign;
    const { seed, finding } = await find(stranger(parts));
    expect([seed, finding.kind, finding.detail]).toEqual([5, kind, expect.stringMatching(facts)]);
    // The numbers, and the lines about each replica, change with what a seed draws.
    expect(finding.detail.split("\n")[0].replaceAll(/\w+(?=\.mjs)|\d+/g, "…")).toMatchSnapshot();
  });

  it("does not return", async () => {
    chooseJobs(1);
    onTestFinished(() => chooseJobs(undefined));
    const reached = join(folder, "reached");
    const onMessage = `writeFileSync(${JSON.stringify(reached)}, ""); while (true);`;
    const source = `import { writeFileSync } from "node:fs"; ${stranger({ onMessage })}`;
    // On a busy machine, the deadline may come before the thread has reached the loop. Then a longer one follows.
    for (let timeout = 1000; !existsSync(reached) && timeout <= 27_000; timeout *= 3) {
      const progress = vi.fn<() => void>();
      const outcome = await fuzzed(source, { seeds: 8, timeout, progress });
      const finding = { kind: "hang", detail: expect.stringContaining(` ${timeout / 1000} s `) };
      expect(outcome).toMatchObject({ interrupted: null, seeds: 1, failures: [{ seed: 5, finding }] });
      // The campaign does not begin its second chunk of seeds, which may hang too.
      expect(progress).toHaveBeenCalledOnce();
    }
    expect(existsSync(reached)).toBe(true);
  });

  it("does not return, when interrupted: which seeds were under way", async () => {
    const interrupt = new AbortController();
    const started = join(folder, "started");
    const source = stranger({ start: `writeFileSync(${JSON.stringify(started)}, ""); while (true);` });
    const outcome = fuzzed(`import { writeFileSync } from "node:fs"; ${source}`, { signal: interrupt.signal });
    await until(() => existsSync(started));
    interrupt.abort();
    expect(await outcome).toMatchObject({ interrupted: [5], failures: [] });
  });
});

describe("a run that is traced in a new thread", () => {
  const request = { type: "request", client: 0, replica: 0 };
  const walk = { seed: 5, nth: 0, replicas: 3, clients: 3, short: true, options: {}, steps: [request] };
  const saved = { schema: "paxbench.fuzz-case/2", workload: "mixed", set: [], finding: null };

  it.each([
    ["does not return", "while (true);", "1s", "hang"],
    ["ends its thread", "process.exit(0);", "60s", "exception"],
  ])("fails the replay of a case if it %s", async (_, onRequest, timeout, kind) => {
    const protocol = fileOf(stranger({ onRequest }));
    writeFileSync(join(folder, "case.json"), JSON.stringify({ ...saved, protocol, walk }));
    const { code, stdout } = await runCommand(["fuzz", "--case", "case.json", "--timeout", timeout, "--json"], folder);
    expect([code, JSON.parse(stdout)]).toMatchObject([1, { seeds: 1, violations: [{ seed: 5, kind }] }]);
  });

  it("fails the search for a run that resembles a case if it ends its thread", async () => {
    const recording = { operations: [], requests: [], messages: { count: 1, checksum: 1 } };
    const kept = { walk: { ...walk, steps: [] }, recording };
    const old = { ...saved, protocol: "any", finding: { kind: "ledger", detail: "" }, kept };
    expect(await replayCase(subjectOf(stranger({ onMessage: "process.exit(0);" })), old, 120_000)).toMatchObject({
      failures: [{ finding: { kind: "exception" } }],
      replayed: { followed: false, similarRunFails: true },
    });
  });

  it("does not lose the failure of a campaign if it ends its thread", async () => {
    const loaded = JSON.stringify(join(folder, "loaded"));
    const start = `import { existsSync, writeFileSync } from "node:fs";
      if (existsSync(${loaded})) globalThis.isLater = true; else writeFileSync(${loaded}, "");`;
    const onMessage = "if (globalThis.isLater) process.exit(0); throw new Error('first');";
    const { failures, traced } = await fuzzed(`${start} ${stranger({ onMessage })}`, { seeds: 1 });
    expect([failures.map(({ finding }) => finding.kind), traced]).toEqual([["invariants", "exception"], null]);
  });
});

describe("paxbench fuzz ends with 2 and one line for a module that", () => {
  const cases: readonly (readonly [string, string, string])[] = [
    ["is no JavaScript", "export default {;", "SyntaxError"],
    ["throws", "throw new TypeError('at load');", "TypeError: at load"],
    ["ends the process", "process.exit(0);", "process.exit(0)"],
    ["is never done", "await new Promise(() => {});", ".mjs"],
    ["throws from a timer", `setTimeout(() => { throw new TypeError("late"); }); ${stranger({})}`, "TypeError: late"],
    ["exports nothing", "export const protocol = 1;", "default"],
    ["lacks create", stranger({ more: "create: undefined," }), '"create"'],
    ["fails to validate", stranger({ more: "validate() { null.x; }," }), "validate"],
  ];
  /** These cases are about how a process ends. */
  const inNewProcess = ["ends the process", "is never done", "throws from a timer"];
  it.each(cases)("%s", async (name, source, subject) => {
    const words = ["fuzz", "-p", fileOf(source)];
    const ended = await (inNewProcess.includes(name)
      ? runNode([launcher, ...words], folder)
      : runCommand(words, folder));
    expectRefusal(ended, subject);
  });
});

it.each([
  ["has options that are none", stranger({ more: "options: { a: 5 }," }), '"options"'],
  ["has timers that are no names", stranger({ more: "timers: [1]," }), '"timers"'],
  ["excludes what is no fault", stranger({ more: "excludes: ['lossy']," }), '"excludes"'],
  ["has a name that is a way out of the results", stranger({ more: "name: '../x'," }), '"name"'],
])("the loader refuses in one line a module that %s", async (_, source, subject) => {
  await expectUsageError(loadProtocol(pathToFileURL(fileOf(source)).href), subject);
});
