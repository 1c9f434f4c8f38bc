/** Gathers the `traitors` section of a result from what any host has recorded for each group. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { membersOf, noReplicas, sizeOf } from "../../sdk/core/ids.ts";
import type { Treason } from "../../cluster/group/checks.ts";
import { layoutOf, type Plan } from "../plan/planned.ts";
import type { SystemUnderTest } from "../plan/draft/system-under-test.ts";
import { loadProtocol } from "../../hosts/plugins/modules.ts";
import type { Traitors } from "../result/checks.ts";

/** Returns undefined for a run without traitors whose protocol is not Byzantine. */
export const traitorsOf = async (
  plan: Plan,
  { url, options }: SystemUnderTest,
  byGroup: readonly Treason[] = [],
): Promise<Traitors | undefined> => {
  const layout = layoutOf(plan);
  const groups = await Promise.all(
    byGroup.map(async (treason, group) => {
      const own = (group === layout.manager ? plan.cluster?.config.manager : undefined) ?? { protocol: url, options };
      const capabilities = capabilitiesOf(await loadProtocol(own.protocol));
      const { nodes } = layout.groups[group]!;
      const tolerated = capabilities.toleratedTraitors(nodes.length, own.options);
      return { ...treason, nodes, byzantine: capabilities.byzantine, tolerated };
    }),
  );
  if (groups.every(({ byzantine, traitors }) => !byzantine && traitors === noReplicas)) return undefined;
  const replicas = groups.flatMap(({ traitors, nodes }) => membersOf(traitors).map((replica) => nodes[replica]!));
  return {
    replicas: [...new Set(replicas)].sort((a, b) => a - b),
    tolerated: Math.min(...groups.map(({ tolerated }) => tolerated)),
    tooMany: groups.some(({ traitors, tolerated }) => sizeOf(traitors) > tolerated),
    droppedMessages: groups.reduce((sum, { droppedMessages }) => sum + droppedMessages, 0),
    unexplainedDrop: groups.find(({ unexplainedDrop }) => unexplainedDrop !== null)?.unexplainedDrop ?? null,
  };
};
