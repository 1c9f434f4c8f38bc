/** Takes each mutant of matrix.ts through the commands that give a verdict. DESIGN.md explains the matrix. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTitle } from "../../src/report/verdict.ts";
import type { FuzzResult } from "../../src/cli/fuzz/result.ts";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { until } from "../support/cluster.ts";
import { Service } from "../support/service.ts";
import type { CommandOptions } from "../support/command.ts";
import { files, matrix, type Column, type Row } from "./matrix.ts";
import { withTerminal, type Terminal } from "./terminal.ts";
import { rowsWith, sampled, wide } from "../support/wide.ts";

/** This only guards against hanging. */
const timeout = 600_000;
const unchanged = { id: "unchanged", edits: [] };
/** The delays make replicas lag whatever the machine's speed, and keep the CPU idle. */
const network = "--topology even-20ms --replicas 3";
const maxSeeds = 200;
/** A live run lasts until it has this many replies, so a busy machine gives a mutant as many chances as an idle one. */
const replies = { correct: 30, mutant: 500 };

type Host = "simulated" | "live";

const withFiles = <T>(mutant: Row["mutant"], use: (paxbench: Terminal) => Promise<T>): Promise<T> =>
  withTerminal(mutant, (paxbench, folder) => {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), JSON.stringify(content));
    return use(paxbench);
  });

const json = async <T>(paxbench: Terminal, line: string, options?: CommandOptions) => {
  const { code, stdout, stderr } = await paxbench(`${line} --json --quiet`, options);
  expect(stdout, `${line}: ${stderr}`).not.toBe("");
  return { code, ...(JSON.parse(stdout) as T) };
};

const run = async (paxbench: Terminal, flags: string, atLeast = replies.correct) => {
  const line = `run ${flags} --warmup 0s --duration 500ms --no-report`;
  const { code, runs } = await json<ResultFile>(paxbench, line, { replies: atLeast });
  return { ...runs[0]!, code, line };
};

/** Returns the flags of the row's runs. The one with a history comes last, so that it is `results/latest`. */
const runsOf = ({ run: flags, except = {} }: Row, host: Host): string[] => {
  const live = `${flags} ${network}`;
  const simulated = `${live} --transport sim`;
  const history = `${"simulated" in except ? live : simulated} --history`;
  const columns = { simulated, live, history } satisfies Partial<Record<Column, string>>;
  return Object.entries(columns)
    .flatMap(([column, words]) => (column in except ? [] : [words]))
    .filter((words) => words.startsWith(simulated) === (host === "simulated"));
};

const expectCheckFinds = async (paxbench: Terminal, { check, detail = /./, except = {} }: Row): Promise<void> => {
  const { code, stdout } = await paxbench("check results/latest");
  expect(stdout).toMatch(new RegExp(`the run failed these checks: .*${checkTitle(check)}`));
  expect(code).toBe(1);
  if (!("check" in except)) expect(stdout).toMatch(detail);
};

/** Goes seed by seed, because `fuzz` saves only its first failure, which may be that of another checker. */
const savedCase = async (paxbench: Terminal, row: Row) => {
  const { fuzz, fuzzReports: check = row.check, detail = /./, seed: first = 1 } = row;
  for (let seed = first; seed < first + maxSeeds; seed++) {
    const [found] = (await json<FuzzResult>(paxbench, `fuzz ${fuzz} --seed ${seed} --seeds 1`)).violations;
    if (found?.kind === check && detail.test(found.detail)) return found;
  }
  throw new Error(`fuzz ${fuzz}: ${check} held for ${maxSeeds} seeds`);
};

const expectPasses = async (paxbench: Terminal, rows: readonly Row[], host: Host): Promise<void> => {
  for (const flags of new Set(rows.flatMap((row) => runsOf(row, host)))) {
    const { code, line, violations, examined } = await run(paxbench, flags);
    expect([code, violations], `paxbench ${line}`).toEqual([0, []]);
    for (const { check } of Object.values<Row>(matrix).filter((row) => runsOf(row, host).includes(flags)))
      expect(examined![check], `${line}: ${check}`).toBeGreaterThan(0);
    if (!flags.endsWith("--history")) continue;
    expect(await paxbench("check results/latest")).toMatchObject({ code: 0 });
  }
};

const expectRunsFind = async (paxbench: Terminal, row: Row, host: Host): Promise<void> => {
  const { check, detail = /./ } = row;
  for (const flags of runsOf(row, host)) {
    const { code, line, checks, examined, violations } = await run(paxbench, flags, replies.mutant);
    expect([code, checks[check], examined![check]], `paxbench ${line}`).toEqual([1, false, undefined]);
    expect(violations, `paxbench ${line}`).toContainEqual({ check, detail: expect.stringMatching(detail) });
    if (flags.endsWith("--history")) await expectCheckFinds(paxbench, row);
  }
};

const rows = Object.entries<Row>(matrix);
const rowsOf = (host: Host) => rows.filter(([, row]) => runsOf(row, host).length > 0);

/** The live runs of the other rows repeat these with other loads and protocols. */
const liveControls = ["liveness", "durable", "serializable", "reads", "linearizable"];

sampled<[string, Host, Row[]]>(
  test,
  [
    ["simulated runs", "simulated", rows.map(([, row]) => row)],
    ["first live runs", "live", liveControls.map((name) => matrix[name])],
    ["other live runs", "live", rows.flatMap(([name, row]) => (liveControls.includes(name) ? [] : row))],
  ],
  (_, index) => index < 2,
)("correct code passes the %s, and says what it examined", { timeout }, (_, host, some) =>
  withFiles(unchanged, (paxbench) => expectPasses(paxbench, some, host)),
);

// mutants.test.ts shows that these checks can fail, and the controls above that the commands call them.
const repeated = [
  "agreement",
  "converged",
  "durable",
  "exactlyOnce",
  "invariants",
  "leaders",
  "ledger",
  "liveness",
  "reads",
  "serializable",
];

sampled(test, rowsOf("simulated"), ([name]) => !repeated.includes(name))(
  "%s: a simulated run finds the mutant",
  { timeout },
  (_, row) => withFiles(row.mutant, (paxbench) => expectRunsFind(paxbench, row, "simulated")),
);

// No run reaches the mistake of votes.
sampled(test, rows, rowsWith("votes"))("%s: fuzz finds the mutant, and its case replays it", { timeout }, (_, row) =>
  withFiles(row.mutant, async (paxbench) => {
    const saved = await savedCase(paxbench, row);
    expect(await json(paxbench, `fuzz --case ${saved.case}`)).toMatchObject({
      code: 1,
      violations: [{ kind: saved.kind, detail: saved.detail }],
      replayed: { followed: true },
    });
  }),
);

// Only a live run reaches the mistake of staleValues.
sampled(test, rowsOf("live"), rowsWith("staleValues"))("%s: a live run finds the mutant", { timeout }, (_, row) =>
  withFiles(row.mutant, (paxbench) => expectRunsFind(paxbench, row, "live")),
);

test("a healthy cluster passes ten runs in a row", { ...wide, timeout }, () =>
  withTerminal(unchanged, async (paxbench, folder) => {
    const shape = "-p raft --replicas 1 --partitions 2 --manager-replicas 1 --spares 0 --durability none --data data";
    const service = await Service.start(shape.split(" "), folder);
    try {
      await until(async () => (await service.ask("GET", "/health")).status === 200);
      const load = "--cluster data/cluster.yaml --workload mixed --set scans=0.3 --clients 4 --set think=2ms";
      for (let number = 0; number < 10; number++) {
        const flags = `${load} --read-by ${number % 3 === 2 ? "log" : "snapshot"} ${number % 2 === 0 ? "" : "--history"}`;
        const { code, line, violations, examined } = await run(paxbench, flags);
        expect([code, violations], `paxbench ${line}`).toEqual([0, []]);
        expect(examined!.linearizable, `paxbench ${line}`).toBeGreaterThan(0);
      }
    } finally {
      await service.stop();
    }
  }),
);
