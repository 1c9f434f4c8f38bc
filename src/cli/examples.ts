/** What the examples of several commands share. The names of their protocols are data, because no code names one. */
import { readFileSync } from "node:fs";

export const { leaderless, withLeader } = JSON.parse(
  readFileSync(new URL("../catalog/example-protocols.json", import.meta.url), "utf8"),
) as Readonly<Record<"leaderless" | "withLeader", string>>;

/** The first example of each of these commands. The overview shows them too, and begins as the README does. */
export const firstExamples = {
  run: `paxbench run --protocol ${leaderless} --conflict 0.3`,
  sweep: "paxbench sweep --plan conflict-rate",
  fuzz: `paxbench fuzz -p ${withLeader}`,
  list: "paxbench list",
};
