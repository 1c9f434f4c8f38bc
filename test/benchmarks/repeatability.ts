/**
 * Tests `--paired` where the answer is known: `npm run bench -- repeatability`. Each comparison has a protocol, a copy of it,
 * and a plug-in that is 10 % slower. With `--noise` another program takes a core at random times. Intervals may then be wide,
 * so only their coverage is required. Exits with 1 if a required count is missed.
 */
import { fork } from "node:child_process";
import { parseArgs } from "node:util";
import { meanRatio, type Ratio } from "../../src/bench/result/interval.ts";
import type { PairedResult, ResultFile } from "../../src/bench/result/result.ts";
import { resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { execute, ownCheckout } from "../support/checkouts.ts";
import { handicap } from "../support/handicap.ts";
import { countOf, ratioText } from "../support/rounds.ts";

const { values: flags } = parseArgs({
  options: {
    protocol: { type: "string", short: "p", default: "epaxos" },
    count: { type: "string", default: "20" },
    seed: { type: "string", default: "1" },
    noise: { type: "boolean", default: false },
    // The others are passed on to `paxbench run`.
    conflict: { type: "string", default: "0.3" },
    transport: { type: "string" },
    clients: { type: "string" },
    repeat: { type: "string" },
    duration: { type: "string" },
    warmup: { type: "string" },
  },
});
const { protocol, count, seed, noise, ...passed } = flags;
const [total, firstSeed] = [countOf("--count", count), countOf("--seed", seed)];
const url = resolvePlugin("protocol", protocol, ".");

const slowerPlugin = `
import protocol from ${JSON.stringify(url)};
import { withHandicap } from ${JSON.stringify(import.meta.resolve("../support/handicap.ts"))};
export default withHandicap(protocol);`;

interface Comparison {
  readonly same: PairedResult;
  readonly slower: PairedResult;
  readonly seconds: number;
}

const compare = (index: number): Comparison => {
  const words = [
    `run --paired --no-report -p first=${url},same=${url},slower=./slower.mjs`,
    // Repeats have consecutive seeds, which decide the order of turns, so comparisons must not share any.
    `--seed ${(firstSeed + index) * 1000}`,
    ...Object.entries(passed).map(([flag, value]) => `--${flag} ${value}`),
  ];
  const { printed, seconds } = execute(ownCheckout, words.join(" "), { "slower.mjs": slowerPlugin });
  const { paired } = JSON.parse(printed) as ResultFile;
  const [same, slower] = ["same", "slower"].map((name) => paired?.find((entry) => entry.protocol === name));
  if (same === undefined || slower === undefined) throw new Error("too many runs had accidents to give a ratio");
  console.log(
    `${String(index + 1).padStart(3)}  same ${ratioText(same.throughput)}  its latency ${ratioText(same.medianLatency)}` +
      `  slower ${ratioText(slower.throughput)}  ${seconds.toFixed(0)} s`,
  );
  return { same, slower, seconds };
};

const compareAll = (): Comparison[] => {
  const child = noise ? fork(new URL("../support/noise.ts", import.meta.url), [seed]) : null;
  try {
    return Array.from({ length: total }, (_, index) => compare(index));
  } finally {
    child?.kill();
  }
};

const comparisons = compareAll();

const printCount = (what: string, requiredOf20: number, holds: (comparison: Comparison) => boolean): void => {
  const [found, required] = [comparisons.filter(holds).length, Math.ceil((requiredOf20 * total) / 20)];
  const verdict = required === 0 ? "" : `; required: ${required}${found < required ? ", MISSED" : ""}`;
  console.log(`${what}: ${found} of ${total}${verdict}`);
  if (found < required) process.exitCode = 1;
};

const containsOne = ({ low, high }: Ratio): boolean => low <= 1 && 1 <= high;

printCount("same, throughput within 5 %", noise ? 0 : 18, ({ same }) => Math.abs(same.throughput.ratio - 1) <= 0.05);
printCount("same, interval of throughput contains 1", 17, ({ same }) => containsOne(same.throughput));
printCount("same, interval of latency contains 1", 17, ({ same }) => containsOne(same.medianLatency));
printCount("slower, interval of throughput below 1", noise ? 0 : 18, ({ slower }) => slower.throughput.high < 1);
// A command makes two comparisons that share their baseline. Clusters take turns, so each needs a third of the time.
printCount("at most 90 s for two of the three clusters", noise ? 0 : 20, ({ seconds }) => (seconds * 2) / 3 <= 90);
if (total > 1) {
  const meanOf = (name: "same" | "slower"): string =>
    ratioText(meanRatio(comparisons.map((comparison) => comparison[name].throughput.ratio)));
  console.log(`mean throughput: same ${meanOf("same")}, slower ${meanOf("slower")}; intended: 1 and ${1 - handicap}`);
}
