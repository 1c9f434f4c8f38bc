/** Draws an experiment, and tries to reverse each of its leads with other seeds and other orders of the same sites. */
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { latencies, throughput } from "../../src/report/findings/metrics.ts";
import { contenders, isAhead, isBetter } from "../../src/report/findings/rank.ts";
import { outageMeasureOf } from "../../src/report/series/measures.ts";
import { createRandom, shuffled } from "../../src/sdk/core/random.ts";
import { flagsOf } from "../support/flags.ts";
import { simulatedResults } from "../support/simulated-result.ts";

const regions = "us-east-1 us-west-1 us-west-2 eu-west-1 eu-north-1 ap-northeast-1 ap-south-1 sa-east-1".split(" ");

async function measure(flags: Partial<RunFlags>) {
  const runs = await simulatedResults(await planOf(flagsOf(flags), "."));
  const entries = [...Map.groupBy(runs, ({ protocol }) => protocol)].map(([name, own]) => ({ name, runs: own }));
  return [throughput, { measure: outageMeasureOf(runs) }, ...latencies].map((metric) =>
    contenders(metric.measure, entries),
  );
}

export async function challengeLeads(seed: number): Promise<{ leads: number; reversed: string[] }> {
  const random = createRandom(seed, "experiment");
  const pick = <T>(...values: T[]): T => values[random.below(values.length)]!;
  const sites = shuffled(regions, random).slice(0, pick(3, 5));
  const scenario = pick(undefined, undefined, undefined, "leader-crash", "leader-isolated", "leader-slow");
  const flags = {
    protocol: [pick("raft", "omnipaxos"), pick("epaxos", "epaxos", "atlas", "mencius", "multipaxos")],
    leader: sites[0],
    conflict: pick("0", "0.01", "0.02", "0.1", "0.3", "0.5", "1"),
    clients: scenario ? "1" : pick("1", "3", "20"),
    warmup: "1s",
    duration: scenario ? "7s" : pick("1s", "5s"),
    repeat: scenario ? pick("1", "5") : pick("1", "1", "2"),
    scenario,
    costs: pick(undefined, "even", "even-serial"),
    ...pick<Partial<RunFlags>>({}, { set: ["think=100ms"] }, { rate: scenario ? "30" : pick("30", "300") }),
  };
  const first = await measure({ ...flags, sites: sites.join(), seed: String(seed) });
  const leads = first.flatMap((pair, metric) =>
    pair.flatMap((one, side) => (isAhead(one, pair[1 - side]!) ? { metric, side } : [])),
  );
  const reversed: string[] = [];
  for (const order of leads.length === 0 ? [] : [sites, sites.toReversed()]) {
    const other = { ...flags, sites: order.join(), seed: String(random.below(1e6)) };
    const second = await measure(other);
    for (const { metric, side } of leads) {
      const [winner, loser] = [second[metric]![side]!, second[metric]![1 - side]!];
      if (!isBetter(loser, winner)) continue;
      const values = [first, second].map((each) => each[metric]!.map(({ spread }) => spread.median).join(" and "));
      reversed.push(`${seed}: ${winner.measure.name} was ${values.join(", then ")} with ${JSON.stringify(other)}`);
    }
  }
  return { leads: leads.length, reversed };
}
