/**
 * Tells which sites a run's faults have spared. The clients of a failed replica wait for their own timeout or for the end
 * of the fault, which says nothing about the protocol.
 */
import { isFailure, type Target } from "../../cluster/faults/scenario.ts";
import { nearestFirst } from "../../cluster/network/topology.ts";
import { clientsOf, type Plan } from "../plan/planned.ts";
import type { Faults } from "../result/result.ts";

/** Returns the sites with clients whose nearest replica no fault has singled out. If there are none, all count. */
export const healthySites = (plan: Plan, events: Faults["events"]): readonly number[] => {
  const { replicas } = plan;
  const hit = events
    .filter(({ fault }) => isFailure(fault) && fault.manager !== true)
    .flatMap((event) => victimsOf(event, replicas));
  const all = clientsOf(plan).sites;
  const spared = all.filter((site) => !hit.includes(replicaOf(plan, site)));
  return spared.length > 0 ? spared : all;
};

export const replicaOf = ({ topology, replicas }: Plan, site: number): number =>
  site < replicas ? site : nearestFirst(topology!, replicas, site)[0]!;

/** A fault of a single link has no victim, because both ends can still reach the others. */
export const victimsOf = (
  { fault, victim }: Faults["events"][number],
  replicas: number,
): readonly (Target | "all")[] => {
  if (victim !== undefined) return victim === null ? [] : [victim];
  if (fault.type === "only") return [...Array(replicas).keys()].filter((one) => !fault.pairs.flat().includes(one));
  if (fault.type === "heal" || fault.type === "restart") return [];
  if ("replica" in fault) return [fault.replica];
  if ("groups" in fault) return fault.groups.filter(({ length }) => 2 * length <= fault.groups.flat().length).flat();
  return "from" in fault && [fault.from, fault.to].includes("all") ? [fault.from, fault.to] : [];
};
