/** Shows the fitted costs, and the live runs beside their simulations. */
import { type CostFile, usualCostKinds } from "../../bench/plan/draft/cost-file.ts";
import { alignedPercent, wholePercent } from "../../bench/result/percent.ts";
import type { RunResult } from "../../bench/result/result.ts";
import type { Calibrated, CalibrationRun } from "../../extras/studies/calibrate/calibration.ts";
import { gapOf, type RatioComparison } from "../../extras/studies/calibrate/validation.ts";
import { figure, table } from "../../report/terminal/table.ts";
import type { Command } from "../command.ts";
import { latencyOf } from "../../bench/result/metric.ts";

/** A point as it was measured live, and as it is simulated with the fitted costs. */
export interface PointComparison {
  readonly protocol: string;
  readonly clientsPerSite: number;
  readonly other: string;
  readonly throughputOpsPerSec: { readonly live: number; readonly simulated: number };
  readonly responseP50Ms: { readonly live: number; readonly simulated: number };
  /**
   * The CPU time of garbage collector and compiler threads in the live run, as a fraction of the nodes' own. It slows
   * the nodes if cores are shared. It is null if the operating system does not report it.
   */
  readonly helpers: number | null;
  /** See `CalibrationRun`. The live values above are as measured. */
  readonly slowdown: number;
}

export const showFit = (
  command: Command,
  errors: Calibrated["errors"],
  points: readonly PointComparison[],
  cores: number,
  otherCores: number,
): void => {
  command.log(
    `\nthe costs were fitted to ${errors.samples} measured CPU times, with a median error of ${alignedPercent(errors.median)} and a maximum of ${alignedPercent(errors.most)}\n`,
  );
  if (errors.samples < fewest * errors.unknowns) {
    command.log(
      `There were too few runs to tell ${errors.unknowns} costs apart, so only their sum is reliable. Add values to --clients, or raise --repeat.\n`,
    );
  }
  if (points.length === 0) return;
  command.log(
    `the same loads, measured and simulated with ${cores} cores for all nodes${otherCores > cores / 4 ? `; other programs used ${otherCores} of them, which slows live runs` : ""}`,
  );
  const header = [
    "",
    "clients",
    "",
    "live ops/s",
    "simulated",
    "ratio",
    "helpers",
    "drift",
    "adjusted",
    "live p50, ms",
    "simulated",
    "ratio",
  ];
  command.log(
    table(
      header,
      points.map(({ protocol, clientsPerSite, other, throughputOpsPerSec, responseP50Ms, helpers, slowdown }) => [
        protocol,
        String(clientsPerSite),
        other,
        ...sideBySide(throughputOpsPerSec),
        helpers === null ? "–" : `+${alignedPercent(helpers)}`,
        slowdown.toFixed(2),
        ratio(throughputOpsPerSec, (1 + (helpers ?? 0)) * slowdown),
        ...sideBySide(responseP50Ms),
      ]),
    ),
  );
  command.log(
    `live: measured on this machine\nratio: the simulated value divided by the live one\nhelpers: extra CPU time of garbage collection and compilation, which is not simulated\ndrift: how slow this machine was at the time, where 1 is its average\nadjusted: the ratio of throughput, corrected for helpers and drift`,
  );
};

/** A simulated ratio that is further than this from the live one is reported as a gap. */
const tolerance = 0.15;

/** Lists the ratios to the first protocol, and any other that has a gap. */
export const ratiosText = (ratios: readonly RatioComparison[], replicaCpu: number | null = null): string => {
  // A run without replies gives no number, which must not count as agreement.
  const gaps = ratios.filter((each) => !(Math.abs(gapOf(each)) <= tolerance));
  const hasIntervals = ratios.some(({ live }) => !Number.isNaN(live.low));
  const rows = ratios
    .filter((each) => each.baseline === ratios[0]!.baseline || gaps.includes(each))
    .map((each) => [
      `${each.protocol} / ${each.baseline}`,
      String(each.clientsPerSite),
      each.other,
      each.live.ratio.toFixed(2) + (hasIntervals ? ` [${each.live.low.toFixed(2)}, ${each.live.high.toFixed(2)}]` : ""),
      each.simulated.toFixed(2),
      gaps.includes(each) ? `${gapOf(each) > 0 ? "+" : ""}${wholePercent(gapOf(each))}` : "",
    ]);
  const certain = gaps.filter(({ live, simulated }) => simulated < live.low || simulated > live.high);
  return [
    `ratios of throughput on loads that were not used to fit the costs${replicaCpu === null ? "" : `, with a core for each replica at ${replicaCpu} of full speed`}`,
    table(["", "clients", "", hasIntervals ? "live [95 % interval]" : "live, one start", "simulated", "gap"], rows),
    gaps.length === 0
      ? `every simulated ratio between two protocols is within ${wholePercent(tolerance)} of the live one`
      : `a gap of more than ${wholePercent(tolerance)} remains in ${gaps.length} of ${ratios.length} ratios${hasIntervals ? `, ${certain.length} of them outside the live interval` : ""}; confirm such comparisons with run --paired`,
  ].join("\n");
};

/** Has a column for the shared costs and one per protocol, which is empty where the protocol uses the shared cost. */
export const costTable = (file: CostFile, protocols: readonly string[]): string => {
  const columns = [file.costs, ...protocols.map((protocol) => file.protocols[protocol] ?? {})];
  return table(
    ["µs for each", "any", ...protocols],
    usualCostKinds.map((kind) => [kind, ...columns.map((costs) => String(costs[kind] ?? ""))]),
  );
};

/** The fit needs at least this many samples per cost. */
const fewest = 3;

interface Pair {
  readonly live: number;
  readonly simulated: number;
}

const sideBySide = (pair: Pair): string[] =>
  Number.isNaN(pair.live + pair.simulated) ? ["–", "–", "–"] : [figure(pair.live), figure(pair.simulated), ratio(pair)];

const ratio = ({ live, simulated }: Pair, slower = 1): string => (simulated / slower / live).toFixed(2);

const helpersOf = ({ machine, work }: RunResult): number | null => {
  const counted = [...(work?.replicas ?? []), ...(work?.loads ?? []), ...(work?.judge ? [work.judge] : [])].reduce(
    (sum, { cpu }) => sum + cpu,
    0,
  );
  return machine === null || counted === 0 ? null : Math.max(0, machine.ownCores / counted - 1);
};

/** A latency that was not measured is NaN here, and null in JSON. */
const medianOf = (run: RunResult): number => latencyOf("response", "p50")(run) ?? Number.NaN;

export const comparisonOf = (live: readonly CalibrationRun[], simulated: readonly RunResult[]): PointComparison[] =>
  live.flatMap(({ point, result, slowdown }, index) => {
    if (point.isHeldOut) return [];
    const twin = simulated[index]!;
    return {
      protocol: result.protocol,
      clientsPerSite: point.clients,
      other: point.other,
      throughputOpsPerSec: { live: result.throughputOpsPerSec, simulated: twin.throughputOpsPerSec },
      helpers: helpersOf(result),
      responseP50Ms: { live: medianOf(result), simulated: medianOf(twin) },
      slowdown,
    };
  });
