/** Tests fitted costs on the loads that were held out of the fit, by the ratios between protocols. */
import { meanRatio, type Ratio } from "../../../bench/result/interval.ts";
import type { RunResult } from "../../../bench/result/result.ts";
import type { CalibrationRun } from "./calibration.ts";

/** A protocol's throughput over that of `baseline`. */
export interface RatioComparison {
  readonly protocol: string;
  readonly baseline: string;
  readonly clientsPerSite: number;
  readonly other: string;
  /** After a single start the bounds are NaN here, and null in JSON. */
  readonly live: Ratio;
  readonly simulated: number;
}

export const gapOf = ({ live, simulated }: RatioComparison): number => simulated / live.ratio - 1;

/** Returns a comparison for each held-out load and each pair of protocols. `twins` has the simulation of each run. */
export const compareRatios = (runs: readonly CalibrationRun[], twins: readonly RunResult[]): RatioComparison[] => {
  const heldOut = runs
    .map(({ point, result, slowdown }, index) => ({
      point,
      protocol: result.protocol,
      live: result.throughputOpsPerSec * slowdown,
      simulated: twins[index]!.throughputOpsPerSec,
    }))
    .filter(({ point }) => point.isHeldOut);
  return [...Map.groupBy(heldOut, ({ point }) => point)].flatMap(([{ clients, other }, ofPoint]) => {
    const protocols = [...Map.groupBy(ofPoint, ({ protocol }) => protocol)];
    return protocols.flatMap(([baseline, theirs], place) =>
      protocols.slice(place + 1).map(([protocol, starts]) => {
        const ratioOf = (kind: "live" | "simulated"): Ratio => {
          const ratios = starts.map((start, repeat) => start[kind] / theirs[repeat]![kind]);
          return ratios.length > 1 ? meanRatio(ratios) : { ratio: ratios[0]!, low: NaN, high: NaN };
        };
        return {
          protocol,
          baseline,
          clientsPerSite: clients,
          other,
          live: ratioOf("live"),
          simulated: ratioOf("simulated").ratio,
        };
      }),
    );
  });
};
