/**
 * Every kind of change of members among 1 to 7 replicas, led by one that stays and by one that leaves, with a crash at
 * each boundary between two messages: of the leader, of another replica that stays, of one that leaves and of one that
 * joins. In virtual time, some minutes a protocol and round:
 *
 *     node test/campaigns/changes.ts [--protocols raft] [--kinds 1-2-1,3-0-3] [--leaders stays] [--victims leader,joins] [--rounds 1] [--seed 1] [--set change=joint]
 *
 * A protocol may also be a path. The first round (seed 1) has default options, others draw some. `--at` runs a single
 * crash again.
 */
import { parseArgs } from "node:util";
import { table } from "../../src/report/terminal/table.ts";
import {
  changeOf,
  changingProtocols,
  complaintsOf,
  exists,
  kinds,
  leaders,
  nameOf,
  quietRun,
  victims,
} from "./changing.ts";
import type { Change, Crash } from "./changing.ts";
import { parseSettings } from "../../src/sdk/core/setting.ts";

const { values } = parseArgs({
  options: {
    protocols: { type: "string" },
    kinds: { type: "string", default: kinds.map(nameOf).join(",") },
    leaders: { type: "string", default: leaders.join(",") },
    victims: { type: "string", default: victims.join(",") },
    rounds: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
    set: { type: "string", multiple: true, default: [] },
    /** µs after the request. */
    at: { type: "string" },
  },
});
const set = Object.fromEntries(parseSettings(values.set));

const replayOf = (spec: string, { kind, leader, seed }: Change, crash: Crash | null): string =>
  [
    `node test/campaigns/changes.ts --protocols ${spec} --kinds ${nameOf(kind)} --leaders ${leader} --seed ${seed}`,
    ...(crash === null ? [] : [`--victims ${crash.victim} --at ${crash.at}`]),
    ...values.set.map((setting) => `--set ${setting}`),
  ].join(" ");

/** By protocol, leader and who crashes. */
const counts = new Map<string, { runs: number; failed: number }>();

/** Answers whether all is well. */
const passes = (spec: string, change: Change, crash: Crash | null, complaints: readonly string[]): boolean => {
  const name = [spec, change.leader, crash?.victim ?? "nobody"].join();
  const { runs, failed } = counts.get(name) ?? { runs: 0, failed: 0 };
  const isHealthy = complaints.length === 0;
  counts.set(name, { runs: runs + 1, failed: isHealthy ? failed : failed + 1 });
  if (isHealthy) return true;
  process.exitCode = 1;
  console.log(`✗ ${replayOf(spec, change, crash)}`);
  for (const complaint of complaints.slice(0, 3)) console.log(`  ${complaint}`);
  return false;
};

const runAll = (spec: string, change: Change): void => {
  const quiet = quietRun(change);
  const crashes = quiet.crashes
    .filter(({ victim }) => values.victims.split(",").includes(victim))
    .filter(({ at }) => values.at === undefined || at === Number(values.at));
  let failed = passes(spec, change, null, quiet.complaints) ? 0 : 1;
  for (const crash of crashes) if (!passes(spec, change, crash, complaintsOf(change, crash))) failed++;
  const { kind, leader, seed } = change;
  console.log(
    `seed ${seed}: ${spec}, ${nameOf(kind)}, the leader ${leader}: ${crashes.length} crashes, ${failed} failures`,
  );
};

/** Protocols in turn, so that whatever was done when it is broken off was done for all. */
const protocols = await changingProtocols(values.protocols?.split(","));
for (let seed = Number(values.seed); seed < Number(values.seed) + Number(values.rounds); seed++) {
  for (const kind of kinds.filter((each) => values.kinds.split(",").includes(nameOf(each)))) {
    for (const { spec, protocol } of protocols) {
      for (const leader of values.leaders.split(",") as Change["leader"][]) {
        const change = changeOf(protocol, kind, leader, seed, set);
        if (exists(change)) runAll(spec, change);
      }
    }
  }
}

const rows = [...counts].map(([name, { runs, failed }]) => [...name.split(","), String(runs), String(failed)]);
console.log(`\n${table(["protocol", "the leader", "crashes", "runs", "failed"], rows)}`);
