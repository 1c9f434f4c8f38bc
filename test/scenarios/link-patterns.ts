/** Runs a protocol under every pattern of broken links, for link-patterns.long.test.ts. */
import { linkPatterns, patternText, serviceUnder, type Service } from "paxbench/testing";
import { majorityOf } from "../../src/sdk/core/ids.ts";
import { parseOptions } from "../../src/sdk/core/option.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { readKinds } from "../../src/sdk/core/read-kind.ts";
import { accepts, loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";

const replicas = 5;

export interface PatternResult extends Service {
  /** Says how to run it again. */
  readonly replay: string;
}

/**
 * Runs every `step`th pattern. With `changing`, each follows a random other pattern, and the runs take turns through
 * the protocol's kinds of read.
 */
export const underPatterns = async (
  name: string,
  options: Readonly<Record<string, string>>,
  { changing = false, step = 1, seed = 1 } = {},
): Promise<PatternResult[]> => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const values = parseOptions<object>(name, protocol.options, new Map(Object.entries(options)));
  const patterns = linkPatterns(replicas, protocol.quorumSize?.(replicas, values) ?? majorityOf(replicas));
  // Local reads need no quorum, so they would hide a cluster that has stopped.
  const kinds = readKinds.filter(
    (kind) =>
      kind === "log" ||
      (kind !== "local" && protocol.reads?.[kind] === true && accepts(protocol, values, replicas, kind)),
  );
  const random = createRandom(seed, "patterns");
  return patterns
    .filter((_, index) => index % step === 0)
    .map((pattern, index) => {
      const sequence = changing ? [patterns[random.below(patterns.length)]!, pattern] : [pattern];
      const run = { replicas, options, seed, readBy: changing ? kinds[index % kinds.length] : undefined };
      const replay = `${name} ${JSON.stringify(run)}: ${sequence.map(patternText).join(", then ")}`;
      return { ...serviceUnder(protocol, sequence, run), replay };
    });
};
