/** Defines examples that appear in several help pages. Protocol names come from a data file, because `src` must not name a protocol. */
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
