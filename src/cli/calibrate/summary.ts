/** Shows the fitted costs, and the live runs beside their simulations. */
import { type CostFile, usualCostKinds } from "../../bench/plan/cost-file.ts";
import { alignedPercent } from "../../bench/result/percent.ts";
import type { Environment, RunResult } from "../../bench/result/result.ts";
import type { Calibrated, CalibrationRun } from "../../extras/studies/calibrate/calibration.ts";
import { figure, table } from "../../report/terminal/table.ts";
import type { Command } from "../command.ts";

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
}

export const showFit = (
  command: Command,
  errors: Calibrated["errors"],
  points: readonly PointComparison[],
  { load, cores }: Environment,
): void => {
  command.log(
    `\nfitted to ${errors.samples} CPU times, with a median error of ${alignedPercent(errors.median)} and a maximum of ${alignedPercent(errors.most)}\n`,
  );
  if (errors.samples < fewest * errors.unknowns) {
    command.log(
      `too few loads for ${errors.unknowns} costs: their sum is reliable, but the single costs are not; add loads with --clients or --repeat\n`,
    );
  }
  if (points.length === 0) return;
  command.log(
    `the same loads, measured and simulated with ${cores} cores for all nodes${load > cores / 2 ? `; this machine had other work (load average ${load}), which slows live runs` : ""}`,
  );
  const header = [
    "",
    "clients",
    "",
    "live ops/s",
    "simulated",
    "ratio",
    "helpers",
    "adjusted",
    "live p50, ms",
    "simulated",
    "ratio",
  ];
  command.log(
    table(
      header,
      points.map(({ protocol, clientsPerSite, other, throughputOpsPerSec, responseP50Ms, helpers }) => [
        protocol,
        String(clientsPerSite),
        other,
        ...sideBySide(throughputOpsPerSec),
        ...(helpers === null ? ["–", "–"] : [`+${alignedPercent(helpers)}`, ratio(throughputOpsPerSec, 1 + helpers)]),
        ...sideBySide(responseP50Ms),
      ]),
    ),
  );
  command.log(
    "helpers: extra CPU time of garbage collection and compilation, which is not simulated; adjusted: the ratio if it were",
  );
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

const sideBySide = (pair: Pair): string[] => [figure(pair.live), figure(pair.simulated), ratio(pair)];

const ratio = ({ live, simulated }: Pair, slower = 1): string => (simulated / slower / live).toFixed(2);

const helpersOf = ({ machine, work }: RunResult): number | null => {
  const counted = [...(work?.replicas ?? []), ...(work?.loads ?? []), ...(work?.judge ? [work.judge] : [])].reduce(
    (sum, { cpu }) => sum + cpu,
    0,
  );
  return machine === null || counted === 0 ? null : Math.max(0, machine.ownCores / counted - 1);
};

export const comparisonOf = (
  live: readonly CalibrationRun[],
  simulated: readonly CalibrationRun[],
): PointComparison[] =>
  live.map(({ point, result }, index) => {
    const twin = simulated[index]!.result;
    return {
      protocol: result.protocol,
      clientsPerSite: point.clients,
      other: point.other,
      throughputOpsPerSec: { live: result.throughputOpsPerSec, simulated: twin.throughputOpsPerSec },
      helpers: helpersOf(result),
      responseP50Ms: { live: result.latencyMs.response.p50, simulated: twin.latencyMs.response.p50 },
    };
  });
