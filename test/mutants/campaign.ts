/**
 * Measures how soon fuzzing finds each mutant, including those that the tests leave to a schedule. For each mode it prints
 * the number of seeds until the first failure, from several first seeds, and the checks that failed.
 *
 *     node test/mutants/campaign.ts [--seeds 300] [--starts 1] [--only ID,protocol]
 */
import { parseArgs } from "node:util";
import { modes } from "../../src/extras/fuzz/case.ts";
import { mutants } from "./catalog.ts";
import { checksOf, search } from "./hunt.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "300" },
    starts: { type: "string", default: "1" },
    only: { type: "string" },
  },
});
const seeds = Number(values.seeds);
const only = values.only?.split(",");
/** These are far from each other, and from the seeds that the tests use. */
const firstSeeds = Array.from({ length: Number(values.starts) }, (_, start) => 1_000_000 * (start + 1));

for (const mutant of mutants) {
  if (only !== undefined && !only.includes(mutant.id) && !only.includes(mutant.protocol)) continue;
  const columns = (mutant.limits?.mode === "progress" ? (["progress"] as const) : ([...modes, "short"] as const)).map(
    async (mode) => {
      const counts: string[] = [];
      for (const first of firstSeeds) {
        const found = await search({ ...mutant, limits: { ...mutant.limits, mode } }, first, seeds);
        counts.push(found === null ? `> ${seeds}` : `${found.seed - first + 1} (${checksOf(found).join(", ")})`);
      }
      return `${mode} ${counts.join(", ")}`;
    },
  );
  console.log(`${mutant.id}: ${(await Promise.all(columns)).join("; ")}`);
}
