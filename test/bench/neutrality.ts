/**
 * Whether the harness costs the same at every conflict rate: `npm run bench -- neutrality`. The protocols here ignore
 * conflicts, so their lowest throughput over all rates must be at least 0.9 of their highest. Exits with 1 if it is not.
 *
 * `--instructions` counts machine instructions per operation with valgrind instead, in one thread and without a
 * transport. That count holds on a noisy machine, but does not include cache misses.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { getPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { UsageError } from "../../src/core/errors.ts";
import { resolvePlugin } from "../../src/plugins/modules.ts";
import { spread } from "../../src/report/series/spread.ts";
import type { ResultFile, RunResult } from "../../src/result/result.ts";
import { memoryCluster, type MemoryCluster } from "../support/memory-cluster.ts";
import { cpuMicrosOf, roundsOf } from "../support/rounds.ts";

const rates = [0, 0.02, 0.1, 0.3, 0.5, 1];
const leastRatio = 0.9;

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "raft,multipaxos,floor" },
    /** Transport and clients per site. */
    loads: { type: "string", default: "inproc:10,inproc:200,tcp:340" },
    rounds: { type: "string", default: "5" },
    warmup: { type: "string", default: "2s" },
    duration: { type: "string", default: "2s" },
    set: { type: "string", multiple: true, default: [] },
    instructions: { type: "boolean", default: false },
    /** Marks the process that valgrind runs. */
    counted: { type: "boolean", default: false },
  },
});
const protocols = flags.protocol.split(",");
for (const name of protocols) resolvePlugin("protocol", name, ".");
const loads = flags.loads.split(",").map((load) => {
  const [, transport, clients] = /^(inproc|tcp):([1-9]\d*)$/.exec(load) ?? [];
  if (clients === undefined) throw new UsageError(`--loads "${load}": allowed are inproc:CLIENTS and tcp:CLIENTS`);
  return { load, transport: transport!, clients };
});
type Load = (typeof loads)[number];
const settings = flags.set.flatMap((setting) => ["--set", setting]);

const inScratch = <T>(work: (folder: string) => T): T => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  try {
    return work(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
};

/** Prints a value for each rate, and returns the lowest over the highest. */
const printRow = (label: string, values: readonly number[], digits: number): number => {
  const ratio = Math.min(...values) / Math.max(...values);
  const cells = [...values.map((value) => value.toFixed(digits)), ratio.toFixed(3)];
  console.log(label.padEnd(30) + cells.map((cell) => cell.padStart(9)).join(""));
  return ratio;
};

const printHeading = (title: string): void =>
  console.log(`\n${title.padEnd(30)}${[...rates, "min/max"].map((cell) => String(cell).padStart(9)).join("")}`);

/** A sweep runs all its points once before it repeats one, so the rounds are interleaved. */
const timed = ({ load, transport, clients }: Load): number[] => {
  const args = [
    ...`sweep -p ${flags.protocol} --transport ${transport} --clients ${clients}`.split(" "),
    ...`--vary conflict=${rates.join()} --repeat ${roundsOf(flags.rounds)} --no-report --json`.split(" "),
    ...`--warmup ${flags.warmup} --duration ${flags.duration} --out result`.split(" "),
    ...settings,
  ];
  const command = [join(import.meta.dirname, "../../bin/run.js"), ...args];
  const { runs } = JSON.parse(
    inScratch((cwd) => execFileSync(process.execPath, command, { cwd, encoding: "utf8", maxBuffer: 2 ** 28 })),
  ) as ResultFile;
  const noisy = runs.filter(({ warnings }) => warnings.some(({ detail }) => detail.startsWith("noisy")));
  printHeading(`${load}, ${noisy.length} of ${runs.length} noisy`);
  return protocols.map((name) => {
    const own = runs.filter(({ protocol }) => protocol === name);
    const medians = (figure: (run: RunResult) => number): number[] =>
      rates.map((rate) => spread(own.filter(({ workload }) => workload["conflict"] === rate).map(figure)).median);
    const throughput = medians((run) => run.throughputOpsPerSec / 1000);
    const ratio = printRow(`${name}, 1,000 ops/s`, throughput, 0);
    printRow(`${name}, CPU µs/op`, medians(cpuMicrosOf), 2);
    return ratio;
  });
};

/** Operations at each rate, before and during the count. */
const [warmUp, counted] = [30_000, 8192];
/** V8 compiles or collects during some counts, so each rate has the lowest of several. */
const passes = 3;

/** Valgrind writes its count and starts a new one at each call of `getPriority`. */
const runCounted = async (protocol: string, { clients }: Load): Promise<void> => {
  const options = Object.fromEntries(flags.set.map((setting) => setting.split("="))) as Record<string, string>;
  const clusters: MemoryCluster[] = [];
  for (const rate of rates) {
    // The clock ticks with each turn, so that timers fire equally often however slowly valgrind runs.
    let now = 0;
    const shape = { protocol, replicas: 3, clients: 3 * Number(clients), options: { ...options, conflict: `${rate}` } };
    const cluster = await memoryCluster(shape, () => (now += 10));
    cluster.serve(warmUp);
    cluster.measure();
    clusters.push(cluster);
  }
  for (const cluster of clusters) cluster.serve(warmUp);
  // Counting is ten times slower than running under valgrind, so it starts only now.
  execFileSync("vgdb", [`--pid=${process.pid}`, "instrumentation", "on"], { stdio: "ignore" });
  const operations = Array.from({ length: passes * rates.length }, (_, i) => {
    const cluster = clusters[i % rates.length]!;
    const before = cluster.completed;
    getPriority();
    cluster.serve(counted);
    return cluster.completed - before;
  });
  getPriority();
  console.log(JSON.stringify(operations));
};

const count = (load: Load): number[] => {
  printHeading(`${load.clients} clients per site`);
  return protocols.map((name) =>
    inScratch((folder) => {
      const callgrind = "--tool=callgrind --instr-atstart=no --dump-before=uv_os_getpriority --smc-check=all-non-file";
      const args = [
        ...callgrind.split(" "),
        `--callgrind-out-file=${join(folder, "count")}`,
        process.execPath,
        ..."--single-threaded --min-semi-space-size=8".split(" "),
        import.meta.filename,
        ...`--counted -p ${name} --loads ${load.load}`.split(" "),
        ...settings,
      ];
      const operations = JSON.parse(execFileSync("valgrind", args, { encoding: "utf8", stdio: "pipe" })) as number[];
      const instructions = (i: number): number =>
        Number(/^summary: (\d+)/m.exec(readFileSync(join(folder, `count.${i + 2}`), "utf8"))![1]);
      const perOperation = operations.map((done, i) => instructions(i) / done);
      const lowest = rates.map((_, rate) => Math.min(...perOperation.filter((_, i) => i % rates.length === rate)));
      return printRow(`${name}, instructions/op`, lowest, 0);
    }),
  );
};

if (flags.counted) await runCounted(protocols[0]!, loads[0]!);
else {
  if (flags.instructions && spawnSync("valgrind", ["--version"]).error !== undefined)
    throw new UsageError("--instructions: valgrind is not on the path (Debian: apt-get install valgrind)");
  const lowest = Math.min(...loads.flatMap(flags.instructions ? count : timed));
  console.log(`\nlowest ratio: ${lowest.toFixed(3)}; required: ${leastRatio}`);
  if (lowest < leastRatio) process.exitCode = 1;
}
