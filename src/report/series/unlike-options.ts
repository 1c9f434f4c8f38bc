/** Points out options of the same name that have different values in different protocols. */
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";

/**
 * Returns entries such as "preVote=false (Raft), preVote=true (MultiPaxos)". It omits options that a sweep varies,
 * because its points show them.
 */
export function unlikeOptions(runs: readonly RunResult[]): string[] {
  const names = distinct(runs.flatMap(({ options }) => Object.keys(options)));
  return names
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
