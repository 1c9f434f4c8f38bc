/** Formats each warning as one line with its remedy. `--verbose` and the report have its figures and its rule. */
import type { RunResult, WarningRule } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";
import { readFallbacks } from "./read-paths.ts";
import { prose, terminalWidth } from "./terminal.ts";

/** Each text leaves room for the affected runs within 80 columns. The verdict reports an undecided history. */
export const advice: Readonly<Record<Exclude<WarningRule, "history">, string>> = {
  unwritable: "journals could not be written; free or replace the disk",
  quorum: "the quorum was lost, so nothing was measured; run again",
  lost: "a replica was lost, so not ranked; run again",
  suspended: "suspended, so not ranked; run again",
  throttled: "throttled by a CPU quota, so not ranked; use whole cores",
  slowed: "clients were slowed, so not ranked; omit --history",
  silent: "no request got a reply; try a longer --duration",
  traitors: "more traitors than tolerated, so checks may fail; use fewer",
  invalid: "an honest replica's message was invalid; debug with fuzz",
  reads: "--read-by had no reads to act on; add --set reads=0.9",
  generator: "the load generator was the limit",
  behind: "throughput fell behind the offered load; lower --rate",
  dropped: "latencies omit requests that were dropped; lower --rate",
  starved: "a site got hardly any replies; load all equally with --rate",
  late: "requests were sent late, which adds latency; lower --rate",
  timeouts: "clients timed out and retried; raise --set requestTimeout",
  bandwidth: "links may have exceeded their bandwidth; use --transport sim",
  unsteady: "throughput did not become steady; use a longer --warmup",
  warmup: "throughput was still rising; use a longer --warmup",
  dispersion: "throughput varied widely; use a longer --duration",
  machine: "other programs used the CPUs; run on an idle machine",
  stolen: "other virtual machines used the CPUs; use dedicated cores",
  disk: "fsync does nothing on tmpfs; put the journals on a disk",
  exceptions: "exceptions forced rebuilds of the state; throw CommandError",
  errors: "the system returned errors; check its logs, or lower the load",
  remains: "data was left in the cluster; delete what --verbose names",
  lagging: "a replica was still at work at the end; lower the load",
  members: "an operator changed the members; use a scenario for that",
  maintenance: "a transfer or snapshot was not done; move or remove the step",
  operations: "one kind of operation never succeeded; check its handler",
  shortened: "measured for less time, to fit the history; omit --history",
  leaderChanges: "leaders changed without a fault; raise the election timeout",
  copies: "kept fewer copies, which is cheaper; compare without faults",
  batches: "batching added conflicts; --set batch=1 turns it off",
  uneven: "the partitions' load was uneven; spread keys and leaders",
  aborts: "many transactions aborted; use more keys or fewer clients",
  expired: "many snapshot reads expired; raise --set versions",
  crypto: "digests or signatures were free; add them to the cost file",
  profiler: "the profiler added overhead; measure without --cpu-prof",
};

const generatorRemedy = ({ simulated, exec, external }: RunResult): string => {
  if (simulated) return "use --set cores=0";
  if (exec) return "use fewer clients";
  return external ? "give it its own machine" : "add more with --cluster";
};

export const briefWarnings = (runs: readonly RunResult[]): string[] => {
  const all = runs.flatMap((run) =>
    run.warnings.flatMap(({ rule }) =>
      rule === "history" ? [] : { run, text: advice[rule] + (rule === "generator" ? `; ${generatorRemedy(run)}` : "") },
    ),
  );
  const lines = [...Map.groupBy(all, ({ text }) => text)].map(([text, own]) => {
    if (own.length === runs.length) return `! ${text}`;
    const names = distinct(own.map(({ run }) => run.protocol));
    const { length: total } = runs.filter(({ protocol }) => names.includes(protocol));
    const named = `! ${names.join(", ")}${own.length < total ? ` (${own.length} of ${total})` : ""}: ${text}`;
    return named.length <= terminalWidth() ? named : `! ${own.length} of ${runs.length} runs: ${text}`;
  });
  return [...lines.map((line) => prose(line)), ...readFallbacks(runs)];
};
