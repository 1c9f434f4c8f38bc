/** Refuses a protocol whose timer would expire before its leader can be heard, so that no leader would last. */
import { majorityOf, millisecond, type Micros, type ReplicaId } from "../../../sdk/core/ids.ts";
import type { Option } from "../../../sdk/core/option.ts";
import { isFailure } from "../../../cluster/faults/scenario.ts";
import { roundTrip, type Topology } from "../../../cluster/network/topology.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import { layoutOf, type Plan } from "../planned.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";
import { UnfitProtocol, type Conflict } from "./conflicts.ts";

export const timerConflict = async (plan: Plan, use: SystemUnderTest): Promise<Conflict> => {
  const { topology } = plan;
  if (topology === null || !isProtocol(use)) return undefined;
  const tripMsWith = (timerMs: number): number => longestTripOf(plan, topology, timerMs * millisecond) / millisecond;
  const options = (await loadProtocol(use.url)).options as Readonly<Record<string, Option>>;
  for (const timer of Object.keys(options).filter((name) => options[name]!.exceedsRoundTrip === true)) {
    const timerMs = use.options[timer] as number;
    // The margin is for the work at both ends. A longer timer may turn more replicas into candidates.
    let enough = timerMs;
    while (enough <= tripMsWith(enough)) enough = Math.ceil(Number((1.5 * tripMsWith(enough)).toPrecision(2))) || 1;
    if (enough === timerMs) continue;
    const message = `--protocol ${use.name}: its ${timer} of ${timerMs} ms must exceed a leader's round trip to a majority and to each other candidate, which takes up to ${Math.round(tripMsWith(timerMs))} ms here; allowed with a longer one, such as --set ${use.name}.${timer}=${enough}`;
    return new UnfitProtocol(use.name, message, [timer, "protocol", "topology", "sites"]);
  }
  return undefined;
};

/** This covers the first leaders. If replicas fail, it also covers the best leader that is left without any one of them. */
const longestTripOf = (plan: Plan, topology: Topology, timer: Micros): Micros => {
  const members = Array.from({ length: plan.replicas }, (_, replica) => replica);
  const trip = (from: ReplicaId, to: ReplicaId): Micros => (from === to ? 0 : roundTrip(topology, from, to));
  const toMajority = (up: readonly ReplicaId[], from: ReplicaId): Micros =>
    up.map((peer) => trip(from, peer)).sort((a, b) => a - b)[majorityOf(plan.replicas) - 1]!;
  // A replica that hears a majority in time is a candidate, and deposes a leader that it does not hear.
  const neededBy = (up: readonly ReplicaId[], leader: ReplicaId): Micros =>
    Math.max(toMajority(up, leader), ...up.map((peer) => (toMajority(up, peer) < timer ? trip(leader, peer) : 0)));
  const { groups, ranges } = layoutOf(plan);
  const mayFail = plan.replicas > 2 && plan.scenario?.steps.some(({ fault }) => isFailure(fault)) === true;
  const survivors = mayFail ? members.map((lost) => members.toSpliced(lost, 1)) : [];
  const longest = Math.max(
    ...groups.slice(0, ranges).map(({ initialLeader }) => neededBy(members, initialLeader)),
    ...survivors.map((up) => Math.min(...up.map((leader) => neededBy(up, leader)))),
  );
  return longest + 2 * plan.harness.jitter;
};
