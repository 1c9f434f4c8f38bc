/** Points out options of the same name that have different values in different protocols. */
import type { RunResult } from "../../bench/result/result.ts";
import { detectionTimesOf } from "../../bench/result/failure-detection.ts";
import { distinct } from "../list.ts";

/**
 * Returns entries such as "preVote=false (Raft), preVote=true (MultiPaxos)". It omits options that a sweep varies,
 * because its points show them.
 */
export function unlikeOptions(runs: readonly RunResult[]): string[] {
  const names = distinct(runs.flatMap(({ options }) => Object.keys(options)));
  // Protocols count their timeouts differently, so equal terms can need different values.
  const soonest = distinct(runs.flatMap((run) => ("electionTimeout" in run.options ? [detectionTimesOf(run)[0]] : [])));
  return names
    .filter((name) => !(name === "electionTimeout" && soonest.length === 1 && soonest[0]))
    .filter((name) => runs.every(({ varied = {} }) => !Object.hasOwn(varied, name)))
    .flatMap((name) => {
      const having = Map.groupBy(
        runs.filter(({ options }) => Object.hasOwn(options, name)),
        ({ protocol }) => protocol,
      );
      const settings = [...having.values()].map((own) => {
        const values = distinct(own.map(({ options }) => options[name]));
        return { title: own[0]!.title, setting: `${name}=${values.join(" or ")}` };
      });
      const titles = Map.groupBy(settings, ({ setting }) => setting);
      if (titles.size < 2) return [];
      return [
        [...titles].map(([setting, own]) => `${setting} (${own.map(({ title }) => title).join(", ")})`).join(", "),
      ];
    });
}
