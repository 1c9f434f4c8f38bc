/** Describes an Omni-Paxos server to `LeaderServices`, which queues commands, serves reads and sends snapshots. */
import { LeaderServices, millisecond, sizeOf, type Env, type ReplicaSet } from "paxbench";
import { quorumsOf, type Quorums } from "./configuration.ts";
import type { Options, Output } from "./messages.ts";
import type { Server } from "./server.ts";

export const servicesOf = (env: Env, effects: Output, options: Options, server: Server): LeaderServices => {
  const { log, serviceLayer, changes } = server;
  const { phase2Quorum } = options;
  const round = options.electionTimeout * millisecond;
  const isInAcceptPhase = (): boolean => server.paxos.leader?.phase === "accept";
  const isQuorum =
    (phase: keyof Quorums) =>
    (replicas: ReplicaSet): boolean =>
      sizeOf((replicas & log.latest.members) as ReplicaSet) >= quorumsOf(log.latest, phase2Quorum)[phase];
  return new LeaderServices(env, effects, options, log, {
    electionTimeout: round,
    // An election takes three rounds, and the prepare phase less than one more.
    maxWait: 4 * round,

    // Reads rely on the promises of Sequence Paxos, not on BLE. To be elected is not enough: a quorum must have promised.
    ballot: () => server.paxos.promised,
    leader() {
      if (isInAcceptPhase()) return env.self;
      // A leader ignores reads until its prepare phase is over, which its AcceptSync shows.
      return server.paxos.follows(server.election.leader) ? server.reachableLeader() : null;
    },
    isCurrent: () => server.paxos.leader!.isCurrent,
    mergesCommands: true,
    retriesCommands: true,
    proposer: () => (server.paxos.leads ? server.paxos : null),
    // Commands are forwarded after the promise, which would otherwise queue behind them.
    reachableLeader: () => (server.election.leader > server.paxos.promised ? null : server.reachableLeader()),
    transferTo: (successor) =>
      !changes.isOpen && changes.wouldHaveQuorum(server.configuration.members) && server.paxos.transferTo(successor),
    beforeServing() {
      changes.proposeIfReady();
      if (!server.paxos.leads) server.services.rejectOld();
    },

    executed: () => log.decided,
    length: () => log.length,
    commandAt: (slot) => log.at(slot),
    beforeSnapshotPart: () => !isInAcceptPhase(),
    afterSnapshotMessage(from, isComplete) {
      server.election.onLogMessage(from, server.paxos.promised);
      serviceLayer.afterSnapshotMessage(from, isComplete);
    },

    isMember: () => serviceLayer.isMember,
    voters: () => log.latest.members,
    canDecide: isQuorum("accept"),
    canElect: isQuorum("prepare"),
    configuration: () => (log.stopSign === null ? log.configuration : null),
  });
};
