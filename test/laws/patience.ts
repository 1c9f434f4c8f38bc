/** Halving or doubling `requestTimeout` reverses no verdict on the longest wait, nor one on throughput without faults. */
import { harnessOptions } from "../../src/bench/plan/state/harness-options.ts";
import { changed, valueIn } from "./command.ts";
import type { Comparison, Law } from "./law.ts";
import { areOpposite, changeText, matched, verdictsOfRun } from "./verdicts.ts";

export const patience: Law = {
  name: "Patience",
  async test(command, execute) {
    const measure = valueIn(command, "--scenario") === undefined ? "throughput" : "longestWait";
    const verdictsWith = async (factor: number) => {
      const requestTimeout = factor * harnessOptions.requestTimeout.default;
      const variant = factor === 1 ? command : changed(command, { requestTimeout });
      return { variant, verdicts: verdictsOfRun(await execute(variant)).filter((one) => one.measure === measure) };
    };
    const usual = await verdictsWith(1);
    if (usual.verdicts.length === 0) return [];
    const [half, double] = [await verdictsWith(0.5), await verdictsWith(2)];
    return [half, double].flatMap(({ variant, verdicts }): Comparison[] =>
      matched(usual.verdicts, verdicts).map(([ours, theirs]) => ({
        commands: [command, variant],
        violation: areOpposite(ours, theirs) ? changeText(ours, theirs) : null,
      })),
    );
  },
};
