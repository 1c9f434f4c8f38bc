import { sizeOf, type ReadLog, type ReplicaSet } from "paxbench";
import type { Log } from "./log.ts";

/** What reads beside the log rest on in Omni-Paxos: the promises of Sequence Paxos, not the heartbeats of the election. */
export const readLogOf = (log: Log, role: Pick<ReadLog, "ballot" | "leader" | "isCurrent">): ReadLog => {
  const isMajority = (replicas: ReplicaSet): boolean =>
    2 * sizeOf((replicas & log.latest.members) as ReplicaSet) > sizeOf(log.latest.members);
  return {
    ...role,
    executed: () => log.decided,
    length: () => log.length,
    commandAt: (slot) => log.at(slot),
    involved: () => log.latest.members,
    canDecide: isMajority,
    canElect: isMajority,
    configuration: () => (log.stopSign === null ? log.configuration : null),
  };
};
