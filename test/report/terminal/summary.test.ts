import { expect, test, vi } from "vitest";
import { sweepSummary } from "../../../src/report/terminal/sweep-summary.ts";
import { summary } from "../../../src/report/terminal/summary.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { run, silent } from "../fixture.ts";
import { expectTexts } from "../../support/texts.ts";

const held = run(0).checks;
const without = (...checks: (keyof RunResult["checks"])[]): Partial<RunResult> => ({
  checks: { ...held, ...Object.fromEntries(checks.map((check) => [check, "unknown"])) },
});
const cells = (line: string | undefined): string[] => line!.split(/ {2,}/);
const linesOf = (...runs: RunResult[]): string[] => summary(runs).split("\n");

test("checks that held in all runs are one line, and what was not checked has its reason", () => {
  const live = { simulated: false, machine: { cores: 2, usedCores: 1, ownCores: 1 } };
  const lines = linesOf(
    run(0, { ...live, ...without("linearizable", "agreement", "invariants", "leaders") }),
    run(1, { ...live, ...without("linearizable", "agreement", "invariants") }),
  );
  expectTexts(
    lines.filter((line) => /^[✓✗?–]/.test(line)),
    /^✓ (?!.*linearizable)([^,]+, ){5}one leader per term$/,
    /^\? .*linearizable.*--history.*one decision.*assertions/,
    /^– .*one leader.*protocol-0/,
  );
});

test("a check in which runs differ is a column", () => {
  const broken = run(1, { checks: { ...held, ledger: false, leaders: "unknown" } });
  const lines = linesOf(run(0, { checks: { ...held, durable: "unknown" }, unknown: 3 }), broken);
  const from = lines.findIndex((line) => line.startsWith("checks"));
  expect(lines.slice(from, from + 4)).toEqual([
    "checks      same order  reaches all replicas",
    "──────────  ──────────  ────────────────────",
    "protocol-0           ✓                     ?",
    "protocol-1           ✗                     ✓",
  ]);
  expectTexts(
    lines.filter((line) => /^(\?|protocol-0:) /.test(line)),
    /reaches all replicas.*protocol-0/,
    /^protocol-0: 3 requests/,
  );
});

test("a check that is broken in all runs is a line, red where colours are wanted", () => {
  const broken = run(0, { checks: { ...held, ledger: false }, violations: [{ check: "ledger", detail: "key hot" }] });
  vi.stubEnv("NO_COLOR", undefined);
  vi.stubEnv("FORCE_COLOR", "1");
  const coloured = summary([broken]);
  vi.unstubAllEnvs();
  vi.stubEnv("FORCE_COLOR", undefined);
  vi.stubEnv("NO_COLOR", "1");
  const plain = summary([broken]);
  vi.unstubAllEnvs();
  expect(coloured).toContain("\u001b[31m✗ checks failed: same order (ledger)\u001b[39m\n");
  expect(plain).toContain("\n✗ checks failed: same order (ledger)\n");
  expect(plain).not.toContain("\u001b");
});

test("CPU time has columns where it was measured", () => {
  const cpu = { cpuMicrosPerOperation: { busiest: 1.25, replicas: 2.5 } };
  expect(linesOf(run(0, cpu), run(1)).filter((line) => /^protocol.*(CPU|µs)/.test(line))).toEqual([
    expect.stringMatching(/ CPU\/op +busiest$/),
    expect.stringMatching(/^protocol-0 .* 2\.50 µs +1\.25 µs$/),
  ]);
  expect(summary([run(0)])).not.toContain("CPU/op");
});

test("after a scenario stand the first reply, and throughput before and after", () => {
  const timeline = {
    windowMs: 100,
    completed: [...Array(10).fill(60), ...Array(20).fill(1), ...Array(10).fill(30)] as number[],
  };
  const events = [
    { atMs: 1000, fault: { type: "crash", replica: 0 } },
    { atMs: 3000, fault: { type: "restart", replica: 0 } },
  ] as const;
  const faults = { injected: { crash: 1, restart: 1 }, excluded: {}, events, recoveredAfterMs: 5.92 };
  const told = (changes: Partial<typeof faults> | { recoveredAfterMs: null }): string[] => {
    const lines = linesOf(run(0, { timeline, longestStallMs: 42, faults: { ...faults, ...changes } }));
    return lines.slice(lines.findIndex((line) => line.startsWith("faults"))).slice(0, 3);
  };
  const [header, , row] = told({});
  expectTexts(cells(header).slice(3), /reply/, /before/, /after/);
  expect(cells(row)).toEqual(["protocol-0", "1 × crash, 1 × restart", "42.0 ms", "5.92 ms", "600", "300"]);
  expect(cells(told({ recoveredAfterMs: null })[2]).slice(3)).toEqual(["–", "600", "–"]);
});

test("a replica that was away has a row: how long it took to catch up, and what that cost", () => {
  const catchUps = [
    {
      replica: 1,
      fromMs: 5000,
      toMs: 5120,
      caughtUp: true,
      sent: [
        { replica: 0, bytes: 3 * 2 ** 20, leads: true },
        { replica: 2, bytes: 1000, leads: false },
        { replica: 3, bytes: 536, leads: false },
      ],
      throughputOpsPerSec: { before: 600, during: 450 },
    },
    {
      replica: 2,
      fromMs: 9000,
      toMs: 10_000,
      caughtUp: false,
      sent: [],
      throughputOpsPerSec: { before: null, during: null },
    },
  ];
  const faults = { injected: {}, excluded: {}, events: [], recoveredAfterMs: null };
  const lines = linesOf(run(0, { faults: { ...faults, catchUps } }));
  const from = lines.findIndex((line) => line.startsWith("catching up"));
  expect(cells(lines[from])).toMatchSnapshot();
  expect(lines.slice(from + 2, from + 4).map(cells)).toEqual([
    ["protocol-0", "1", "5 s", "120 ms", "3 MiB", "1.5 KiB", "600", "450"],
    ["protocol-0", "2", "9 s", "not in 1 s", "–", "–", "–", "–"],
  ]);
  expect(summary([run(0, { faults: { ...faults, catchUps: [] } })])).not.toContain("catching up");
  expect(summary([run(0, { faults })])).not.toContain("catching up");
});

test("a change of members has a row: how long it took, and what that cost", () => {
  const change = {
    before: [0, 1, 2],
    after: [0, 1, 3],
    fromMs: 5000,
    toMs: 5120,
    carriedOut: true,
    sent: [{ replica: 0, bytes: 3 * 2 ** 20, leads: true }],
    longestStallMs: 12,
    reducedMs: 300,
    throughputOpsPerSec: { before: 600, reduced: 150 },
  };
  const faults = { injected: {}, excluded: {}, events: [], recoveredAfterMs: null };
  const lines = linesOf(run(0, { faults: { ...faults, changes: [change] } }));
  const from = lines.findIndex((line) => line.startsWith("changes"));
  expect(cells(lines[from + 2])).toEqual([
    "protocol-0",
    "0 1 2 → 0 1 3",
    "5 s",
    "120 ms",
    "12 ms",
    "600",
    "by 75 % for 300 ms",
    "3 MiB",
    "–",
  ]);
  expect(summary([run(0, { faults: { ...faults, changes: [] } })])).not.toMatch(/^changes/m);
});

test("a warning that several runs have is told once", () => {
  const noisy = { warnings: [{ rule: "machine", detail: "noisy: other programs" }] } as const;
  expectTexts(
    linesOf(run(0, noisy), run(1), run(2, noisy)).filter((line) => /other programs/i.test(line)),
    /^! .*protocol-0, protocol-2/,
    /protocol-0, other programs.* 1 other run/,
  );
});

const repeated = (protocol: number, ...throughputs: number[]): RunResult[] =>
  throughputs.map((throughputOpsPerSec, repeat) => run(protocol, { repeat, throughputOpsPerSec }));

test("repeats are one row, with the median, its range and the speed relative to the fastest protocol", () => {
  const lines = linesOf(...repeated(0, 100, 400, 110), ...repeated(1, 500, 440, 430), ...repeated(2, 431, 396, 300));
  expectTexts(
    lines.filter((line) => line.includes("medians")),
    /3 runs/,
  );
  const from = lines.findIndex((line) => line.startsWith("protocol "));
  expect(lines.slice(from + 2, from + 5).map((line) => cells(line).slice(0, 3))).toEqual([
    ["protocol-0", "110 [100, 400]", "0.25"],
    ["protocol-1", "440 [430, 500]", "*1.00"],
    ["protocol-2", "396 [300, 431]", "~0.90"],
  ]);
  expectTexts([lines[from + 5]!], /throughput.*protocol-1.*~/);
  expect(lines.join()).not.toContain("#");
});

test("an open loop compares latency, because the user has set its throughput", () => {
  const { response } = run(0).latencyMs;
  const openLoop = {
    rateOpsPerSec: 9,
    offeredOpsPerSec: 9,
    arrived: 90,
    dropped: 0,
    lateMs: response,
    coordinatedMs: response,
  };
  const runs = [...repeated(0, 8, 8), run(1), run(3, { protocol: "protocol-1", repeat: 1 })].map(
    (each) => ({ ...each, openLoop }) as RunResult,
  );
  const rows = linesOf(...runs).filter((line) => /^protocol-\d/.test(line));
  expect(rows.slice(0, 2).map((line) => cells(line)[2])).toEqual(["*1.00", (1 / ((1.3 + 1.9) / 2)).toFixed(2)]);
});

test("a repeat without replies is not left out of the median latency", () => {
  const row = linesOf(...repeated(0, 100, 100), { ...silent(0), repeat: 2 }).find((line) =>
    line.startsWith("protocol-0"),
  );
  expect(cells(row).slice(1, 4)).toEqual(["100 [0.00, 100]", "–", "–"]);
});

const notesOn = (...runs: RunResult[]) => linesOf(...runs).filter((line) => /^\S+: /.test(line) && /commit/.test(line));

test("a commit latency above the response latency is explained, unless reads account for it", () => {
  const { response } = run(0).latencyMs;
  const commit = { ...response, p50: 1.1 * response.p50 };
  const latencyMs = { response, commit, execute: commit };
  expectTexts(notesOn(run(0, { latencyMs }), run(1)), /^protocol-0: .*commit p50.*response p50/);
  const byOperation = { read: response, write: commit };
  expect(notesOn(run(0, { latencyMs: { ...latencyMs, byOperation } }), run(1))).toEqual([]);
});

test("a sweep's table has no ✓ for a run with an undecided check", () => {
  const runs = [true, "unknown"].map((converged, clients) =>
    run(0, { varied: { clients }, checks: { ...run(0).checks, converged } }),
  );
  const text = sweepSummary({ runs, sweep: { vary: [{ key: "clients", values: [0, 1] }] } });
  expect(text.match(/(?<=  )[✓?]$/gm)).toEqual(["✓", "?"]);
});

test("a site that is down for the whole run is not described by its steps", () => {
  const events = [
    { atMs: 0, fault: { type: "crash", replica: 1 } },
    { atMs: 2980, fault: { type: "heal" } },
  ];
  const faults = { injected: { crash: 1 }, excluded: {}, events, recoveredAfterMs: null };
  expect(linesOf(run(0, { scenario: "down@B", faults }))).toContain(
    "scenario down@B: all replicas at B are down from the start",
  );
});
