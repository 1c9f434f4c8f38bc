/**
 * Draws simulated commands, and tries to refute the laws of src/DESIGN.md with each. It prints every violation with the
 * commands that show it, and exits with 1 if a law does not hold. A thousand commands take about fifteen minutes of one core.
 *
 *     node test/campaigns/laws.ts [--commands 1000] [--seed 1] [--law Order …]
 */
import { parseArgs } from "node:util";
import { drawCommand } from "../laws/draw.ts";
import { executor } from "../laws/execute.ts";
import { tryLaw, violationsIn } from "../laws/law.ts";
import { laws } from "../laws/laws.ts";

const { values } = parseArgs({
  options: {
    commands: { type: "string", default: "1000" },
    seed: { type: "string", default: "1" },
    law: { type: "string", multiple: true },
  },
});

const chosen = laws.filter(({ name }) => values.law?.includes(name) ?? true);
if (chosen.length < (values.law?.length ?? 0))
  throw new Error(`--law ${values.law.join(", ")}: allowed: ${laws.map(({ name }) => name).join(", ")}`);
const counts = Object.fromEntries(
  chosen.map(({ name }) => [name, { refused: 0, vacuous: 0, tested: 0, comparisons: 0, violations: 0 }]),
);

for (let seed = Number(values.seed); seed < Number(values.seed) + Number(values.commands); seed++) {
  const [command, execute] = [drawCommand(seed), executor()];
  try {
    for (const law of chosen) {
      const comparisons = await tryLaw(law, command, seed, execute);
      const [own, violations] = [counts[law.name]!, violationsIn(law, seed, comparisons)];
      own[comparisons === null ? "refused" : comparisons.length === 0 ? "vacuous" : "tested"]++;
      own.comparisons += comparisons?.length ?? 0;
      own.violations += violations.length;
      for (const violation of violations) console.log(violation);
    }
  } catch (error) {
    console.log(`seed ${seed}: ${String(error)}`);
    process.exitCode = 1;
  }
}

console.table(counts);
console.log(`${Math.round(process.cpuUsage().user / 1e6)} s of CPU time`);
for (const { name, allowedShare = 0 } of chosen) {
  const { violations, comparisons } = counts[name]!;
  if (violations > 0 && violations >= allowedShare * comparisons) process.exitCode = 1;
}
