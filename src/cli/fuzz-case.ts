/**
 * Saves a failure of `fuzz` as a file with all its faults and random choices. Another version of paxbench draws a
 * different run from the same seed, but can replay this file.
 */
import { z } from "zod";
import { inputLimits } from "../core/limits.ts";
import { divergenceOf } from "../fuzz/divergence.ts";
import { recording as recorded, timedCase, walkCase } from "../fuzz/schema.ts";
import type { Kept, Traced } from "../fuzz/task.ts";
import { version } from "../result/environment.ts";
import { documentOf } from "../text/document.ts";
import { readText } from "../text/file.ts";
import { nameField, shaped } from "../text/shaped.ts";
import type { Replayed } from "./fuzz-result.ts";

const schema = "paxbench.fuzz-case/1";

const shape = z
  .object({
    schema: z.literal(schema),
    /** The version that wrote the file. Releases up to 0.4.0 wrote neither this nor `recording`. */
    version: nameField.optional(),
    /** These are stored as the user typed them. */
    protocol: z.string(),
    workload: z.string(),
    machine: z.string().optional(),
    set: z.array(z.string()).readonly(),
    finding: z.object({ kind: nameField, detail: z.string() }).nullable(),
    run: timedCase.optional(),
    walk: walkCase.optional(),
    recording: recorded.optional(),
  })
  .refine(({ run, walk }) => (run === undefined) !== (walk === undefined), {
    message: "has neither run nor walk, or both",
  });

export interface KeptCase extends Omit<z.infer<typeof shape>, "run" | "walk" | "recording"> {
  readonly kept: Kept;
}

/** Throws a `UsageError` that locates any error in the file. */
export const readCase = (file: string): KeptCase => {
  // The reader of hand-written files would change a no-break space in a value.
  const { run, walk, recording, ...head } = shaped(documentOf(file, readText(file, inputLimits.result)), shape);
  // Every case of 0.4.0 has `options`, and no run of 0.3.0 has. Walks behave alike under both revisions.
  const implied = head.version === undefined && { revision: (run ?? walk)!.options === undefined ? 0 : 1 };
  const drawn = walk === undefined ? { run: { ...implied, ...run!, faults: [] } } : { walk: { ...implied, ...walk } };
  return { ...head, kept: { ...drawn, recording } };
};

export const caseText = (
  { protocol, workload, machine, set }: Pick<KeptCase, "protocol" | "workload" | "machine" | "set">,
  { kept, findings }: Pick<Traced, "kept" | "findings">,
): string => {
  const head = { schema, version, protocol, workload, machine, set, finding: findings[0] ?? null };
  const body = "walk" in kept ? kept : { ...kept, run: { ...kept.run, faults: undefined } };
  return `${JSON.stringify({ ...head, ...body })}\n`;
};

export const replayedOf = (saved: KeptCase, { kept }: Pick<Traced, "kept">): Replayed => {
  const divergence = divergenceOf(saved.kept, kept);
  const followed = divergence === null && (saved.kept.recording !== undefined || "unknown");
  return { version: saved.version ?? null, finding: saved.finding, followed, divergence };
};
