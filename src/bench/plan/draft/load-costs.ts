/** Reads and validates cost files. See docs/inputs.md. */
import { z } from "zod";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { listPlugins } from "../../../hosts/plugins/modules.ts";
import { notice } from "../../../sdk/text/notices.ts";
import { costKinds, costEntryOf, type CostFile, type CostedProtocol } from "./cost-file.ts";
import { builtIn, fileOf } from "./catalog.ts";
import { freeWork } from "../state/flags.ts";
import { fields, nameField, readShaped } from "../../../sdk/text/shaped.ts";

const micros = z
  .number({ error: "allowed: a number of µs" })
  .min(0, { error: "a cost is at least 0 µs" })
  .max(1e6, { error: "a cost is at most a second, 1000000 µs" });
const inputs = z
  .int({ error: "allowed: a whole number of inputs, 0 for all that wait" })
  .min(0, { error: "allowed: a whole number of inputs, 0 for all that wait" });
const costs = fields({
  ...(Object.fromEntries(costKinds.map((kind) => [kind, micros.exactOptional()])) as Record<
    (typeof costKinds)[number],
    z.ZodExactOptional<typeof micros>
  >),
  inputs: inputs.exactOptional(),
});
const text = z.string({ error: "allowed: a text" }).min(1, { error: "allowed: a text" });
const shape = fields({
  name: nameField,
  source: text,
  borrowed: z.boolean({ error: "allowed: true or false" }).exactOptional(),
  costs,
  protocols: z.record(z.string(), costs, { error: "is not a mapping of protocols to costs" }).default({}),
  load: costs.default({}),
  checker: costs.optional(),
  /** The files that `calibrate` wrote up to 1.4.0 have this name for `checker`. */
  judge: costs.optional(),
  /** `calibrate` records here how it fitted the costs. */
  calibration: z.unknown().optional(),
});

const tested = z.object({ ratiosOffBy: z.object({ most: z.number().positive() }) });

export const costNames = (): string[] => [...builtIn("costs").keys()];

/** Loads a built-in profile by name, or a file, for a run of these protocols. May throw a `UsageError`. */
export const loadCosts = (spec: string, protocols: readonly CostedProtocol[] = []): CostFile => {
  const { calibration, checker, ...file } = readShaped(fileOf("--costs", spec, builtIn("costs"), [freeWork]), shape);
  // An unknown entry may be for a plug-in or an alias of another run, so it is no error.
  const known = [
    ...listPlugins("protocol"),
    ...protocols.flatMap(({ name, aliasOf = name, baseName }) => [name, aliasOf, baseName]),
  ];
  const unknown = Object.keys(file.protocols).filter((name) => !known.includes(name));
  const lacking = protocols.filter((protocol) => costEntryOf(file, protocol) === undefined);
  if (unknown.length > 0 && lacking.length > 0)
    notice(
      `${spec}: protocols has no entry for ${lacking.map(({ name }) => name).join(", ")}, so the general costs apply; not used: ${excerpt(unknown.join(", "), 100)}`,
    );
  const offBy = tested.safeParse(calibration).data?.ratiosOffBy.most;
  return {
    ...file,
    judge: { ...file.judge, ...checker },
    ...(calibration !== undefined && { calibrated: true }),
    ...(offBy !== undefined && { offBy }),
  };
};
