/**
 * Runs every link pattern, in a healthy cluster and after another pattern. The default is all built-in protocols.
 *
 *   node test/campaigns/link-patterns.ts [PROTOCOL...]
 */
import { failingPatterns, subjects } from "../scenarios/link-patterns.ts";

const names = process.argv.slice(2);
const unknown = names.find((name) => !subjects.some(([known]) => known === name));
if (unknown !== undefined) throw new Error(`${unknown} is no built-in protocol`);

for (const [name, options] of subjects) {
  if (names.length > 0 && !names.includes(name)) continue;
  for (const changing of [false, true]) {
    const failures = await failingPatterns(name, options, { changing, all: true });
    console.log(
      `${name} ${JSON.stringify(options)}${changing ? " after another pattern" : ""}: ${failures.length} failed`,
    );
    for (const { replay, state, violations } of failures)
      console.log(`  ${replay}: ${[state, ...violations].join("; ")}`);
    if (failures.length > 0) process.exitCode = 1;
  }
}
