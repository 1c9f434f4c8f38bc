/** Runs a protocol under patterns of broken links, for link-patterns.simulation.test.ts and its campaign. */
import { linkPatterns, patternText, serviceUnder, type LinkPattern, type Service } from "paxbench/testing";
import { majorityOf } from "../../src/sdk/core/ids.ts";
import { parseOptions } from "../../src/sdk/core/option.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { readKinds } from "../../src/sdk/core/read-kind.ts";
import { accepts, listPlugins, loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";

const replicas = 5;

export const subjects: [string, Record<string, string>][] = [
  ...listPlugins("protocol").map((name): [string, Record<string, string>] => [name, {}]),
  ["atlas", { f: "2" }],
  ["mencius", { outOfOrder: "true" }],
];

/** Every sample has these patterns, which once stalled Mencius. Add those that the campaign finds. */
const regressions = new Set(["12 23 24 34", "01 02 12 23 24 34", "01 02 12 23 34"]);

const isRegression = (pattern: LinkPattern): boolean => regressions.has(pattern.map((link) => link.join("")).join(" "));

/** Returns how many links the first leader has, and how many each of the others, in rising order. */
const shapeOf = (pattern: LinkPattern): string => {
  const [leader, ...others] = Array.from(
    { length: replicas },
    (_, id) => pattern.filter((link) => link.includes(id)).length,
  );
  return [leader, ...others.toSorted((a, b) => a - b)].join();
};

export interface PatternResult extends Service {
  /** Says how to run it again. */
  readonly replay: string;
}

/**
 * Runs one pattern of each shape, or `all`, and returns those that fail. With `changing`, each follows a random other
 * pattern, and the runs take turns through the protocol's kinds of read.
 */
export const failingPatterns = async (
  name: string,
  options: Readonly<Record<string, string>>,
  { changing = false, all = false, onlyRegressions = false, seed = 1 } = {},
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
  const sample = new Set(
    Array.from(Map.groupBy(patterns, shapeOf).values(), (alike) => alike[random.below(alike.length)]),
  );
  return patterns
    .filter((pattern) => all || sample.has(pattern) || isRegression(pattern))
    .flatMap((pattern, index) => {
      const sequence = changing ? [patterns[random.below(patterns.length)]!, pattern] : [pattern];
      if (onlyRegressions && !isRegression(pattern)) return [];
      const run = { replicas, options, seed, readBy: changing ? kinds[index % kinds.length] : undefined };
      const replay = `${name} ${JSON.stringify(run)}: ${sequence.map(patternText).join(", then ")}`;
      return { ...serviceUnder(protocol, sequence, run), replay };
    })
    .filter(({ state, violations }) => state !== "serves" || violations.length > 0);
};
