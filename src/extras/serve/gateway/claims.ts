import { z } from "zod";
import type { Layout } from "../../../cluster/group/layout.ts";
import { ceiling } from "../../../cluster/measure/histograms.ts";

const whole = z.int().min(0);

/**
 * Returns the shape of a `ReplicaState`, for nodes that may lie. A state is kept and read later by timers, where an error would
 * end the gateway.
 */
export const stateShapeOf = ({ groups, ranges }: Layout): z.ZodType => {
  const replicas = whole.lt(2 ** Math.max(...groups.map(({ nodes }) => nodes.length)));
  const group = whole.lt(groups.length);
  const replica = z.object({
    members: replicas,
    // The members of a Byzantine group never change, and a traitor must not redirect the gateway.
    changes: z.literal(0),
    status: z.record(z.string(), z.union([z.string(), z.boolean(), z.custom((value) => typeof value === "number")])),
    executedCommands: whole,
    led: z.number().nullable(),
  });
  const range = z.object({ epoch: whole, owner: group, to: group.nullable() });
  return replica.extend({
    // Its fields override the node's, so it may have no others.
    groups: z
      .array(
        z.strictObject({
          ...replica.shape,
          group,
          ranges: z.array(whole.lt(ranges)),
          epochs: z.array(whole).optional(),
        }),
      )
      .optional(),
    map: z.object({ version: whole, ranges: z.array(range).length(ranges) }).optional(),
    reaches: replicas,
    handled: whole,
    rate: z.number().min(0),
    latency: z
      .array(whole.max(2 * ceiling))
      .refine(({ length }) => length % 2 === 0)
      .nullable(),
  });
};
