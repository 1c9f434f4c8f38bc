/**
 * Records what planning makes of some thousand commands, or shows how that differs from a record. Nothing runs. To compare
 * two checkouts, record one and compare the other. Both need the same machine, because its cores limit `--replica-cpu`.
 *
 *     node test/campaigns/plans.ts --record FILE [--checkout DIR] [--only REGEXP] [--commands FILE]
 *     node test/campaigns/plans.ts --compare FILE [--checkout DIR] [--only REGEXP]
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { isDeepStrictEqual, parseArgs } from "node:util";
import { commandsFor, plannerIn, type Outcome } from "./planning.ts";

const { values } = parseArgs({
  options: {
    record: { type: "string" },
    compare: { type: "string" },
    checkout: { type: "string", default: join(import.meta.dirname, "../..") },
    only: { type: "string", default: "" },
    /** A file with a command on each line, in place of the usual ones. */
    commands: { type: "string" },
  },
});
const checkout = resolve(values.checkout);
const recorded: Record<string, Outcome> | undefined =
  values.compare && JSON.parse(readFileSync(values.compare, "utf8"));
const plans = readdirSync(join(checkout, "src/catalog/plans")).map((file) => basename(file, ".yaml"));
const listed = values.commands && readFileSync(values.commands, "utf8").trim().split("\n");
const commands = (recorded ? Object.keys(recorded) : listed || commandsFor(plans)).filter((command) =>
  new RegExp(values.only).test(command),
);

const shown = ({ refusal, experiment, summary, notices }: Outcome): string =>
  refusal === undefined ? [`${experiment} ${summary}`, ...notices].join(" | ") : `refused: ${refusal}`;

const plan = await plannerIn(checkout);
const outcomes: Record<string, Outcome> = {};
let differences = 0;
for (const command of commands) {
  const outcome = (outcomes[command] = await plan(command));
  if (recorded === undefined || isDeepStrictEqual(outcome, recorded[command])) continue;
  differences++;
  console.log(`${command}\n  - ${shown(recorded[command]!)}\n  + ${shown(outcome)}`);
}
if (values.record !== undefined) writeFileSync(values.record, JSON.stringify(outcomes, null, 1));
console.log(`${commands.length} commands${recorded ? `, of which ${differences} differ` : ""}`);
process.exitCode = differences > 0 ? 1 : 0;
