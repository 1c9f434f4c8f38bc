/** A setting too small to matter moves no figure by more than a seed does, or by 2 % if that is more. */
import { relative } from "node:path";
import type { RunResult } from "../../src/bench/result/result.ts";
import { type Change, changed, type Command, valueIn } from "./command.ts";
import { overloadDuration } from "./draw.ts";
import { movedFigure } from "./figures.ts";
import type { Comparison, Law } from "./law.ts";

const harmless = relative(".", `${import.meta.dirname}/harmless.yaml`);

/** Returns the changes that are too small to matter for this command. */
function smallChanges(command: Command, { costs, options, workload }: RunResult): Change[] {
  const has = (key: string): boolean => valueIn(command, key) !== undefined;
  const more = (key: string, step: number) => ({ [key]: Number(valueIn(command, key) ?? 0) + step });
  return [
    more("packetLoss", 1e-7),
    // Cards imply costs, unless those are stated.
    !options["nicMbps"] && { nicMbps: 1_000_000, "--costs": costs?.name ?? "none" },
    { timeoutScale: 1.0001 },
    { requestTimeout: 2001 },
    // The first `think` or `jitter` ends lockstep, so these only grow.
    has("think") && { think: Number(options["think"]) + 0.001 },
    has("jitter") && { jitter: Number(options["jitter"]) + 1 },
    has("diskSync") && { diskSync: Number(options["diskSync"]) + 1 },
    has("--rate") && more("--rate", 1e-4),
    workload.name === "conflict" && more("reads", 1e-7),
    workload["conflict"] === 0 && more("--conflict", 1e-7),
    !has("--scenario") && { "--scenario": valueIn(command, "--duration") === overloadDuration ? harmless : "none" },
  ].filter((change) => change !== false);
}

export const continuity: Law = {
  name: "Continuity",
  async test(command, execute) {
    const comparisons: Comparison[] = [];
    for (const run of await execute(command, (job) => job.run.repeat === 0)) {
      const compare = async (change: Change): Promise<Comparison> => {
        const variant = changed(command, change);
        return { commands: [command, variant], violation: await movedFigure(execute, command, variant, run.protocol) };
      };
      // All changes together cost as much as one. They are tried singly only to find the cause of a violation.
      const changes = smallChanges(command, run);
      const together = await compare(Object.assign({}, ...changes));
      const singly: Comparison[] = [];
      if (together.violation !== null) for (const change of changes) singly.push(await compare(change));
      comparisons.push(singly.find(({ violation }) => violation !== null) ?? together);
    }
    return comparisons;
  },
};
