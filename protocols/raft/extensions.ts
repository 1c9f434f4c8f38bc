/**
 * What Ongaro's thesis adds to the server of Figure 2: PreVote (§9.6), CheckQuorum (§6.2), leadership transfer (§3.10),
 * and the handling of removed servers (§4.2). Section numbers in this file are those of the thesis.
 */
import { hasReplica, noReplicas, withReplica } from "paxbench";
import type { Env, LeaderServices, Micros, ReplicaId } from "paxbench";
import type { Committed } from "./committed.ts";
import type { Leader } from "./leader.ts";
import type { Log } from "./log.ts";
import type { Message, MessageOf, Options, Output } from "./messages.ts";

export type Role = "follower" | "preCandidate" | "candidate" | "leader";

/** The part of `RaftReplica` that this file and services.ts may use. */
export interface Server {
  role: Role;
  readonly currentTerm: number;
  readonly log: Log;
  readonly committed: Committed;
  readonly leader: Leader | null;
  readonly leaderId: ReplicaId | null;
  readonly leaderHeardAt: Micros;
  readonly isCampaigning: boolean;
  readonly electionTimeout: Micros;
  readonly electionSpread: Micros;
  readonly services: LeaderServices;
  dispatch(from: ReplicaId, message: Message): void;
  adoptTerm(term: number): void;
  becomeFollower(): void;
  startElection(transfer?: boolean): void;
  resetElectionTimer(): void;
}

type CoreType =
  | "appendEntries"
  | "appendCommitted"
  | "appended"
  | "mismatch"
  | "staleTerm"
  | "commit"
  | "requestVote"
  | "vote";

export class Extensions {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #checkQuorum: boolean;
  readonly #server: Server;
  #preVotes = noReplicas;

  constructor(env: Env, effects: Output, { checkQuorum }: Options, server: Server) {
    this.#env = env;
    this.#effects = effects;
    this.#checkQuorum = checkQuorum;
    this.#server = server;
  }

  onMessage(from: ReplicaId, message: Exclude<Message, MessageOf<CoreType>>): void {
    const server = this.#server;
    switch (message.type) {
      case "requestPreVote":
        return this.#onRequestPreVote(from, message);
      case "preVote":
        return this.#onPreVote(from, message);
      case "heard":
        return server.leader?.onHeard(from, message);
      case "timeoutNow":
        return this.#onTimeoutNow(message);
      case "removed":
        return this.#onRemoved(from, message);
      case "askSnapshot":
        return server.committed.snapshots.offer(from);
      default:
        return server.services.onMessage(from, message);
    }
  }

  /** Returns true if the server must neither vote nor adopt the candidate's term, at least for now. */
  holdsBack(candidate: ReplicaId, message: MessageOf<"requestVote">): boolean {
    const server = this.#server;
    this.#notifyIfRemoved(candidate);
    if (this.#isDisruptive(candidate, message)) return true;
    // A server that has granted a lease handles the request when the lease ends (§6.4.1).
    return server.services.withholdsVote(candidate, message.term, () => server.dispatch(candidate, message));
  }

  /** A removed server may not know it, and would depose one leader after another (§4.2.3). */
  #isDisruptive(candidate: ReplicaId, { transfer }: MessageOf<"requestVote">): boolean {
    if (transfer || !this.#hearsLeader) return false;
    return this.#checkQuorum || !this.#server.log.configurations.isVoter(candidate);
  }

  /** Whether this server leads, or has heard from the leader within the shortest election timeout. */
  get #hearsLeader(): boolean {
    const { role, leaderId, leaderHeardAt, electionTimeout } = this.#server;
    return role === "leader" || (leaderId !== null && this.#env.now - leaderHeardAt < electionTimeout);
  }

  // --- PreVote (§9.6): a server does not raise its term for an election that it cannot win. ---

  startPreVote(): void {
    const server = this.#server;
    server.becomeFollower();
    server.role = "preCandidate";
    this.#preVotes = noReplicas;
    server.resetElectionTimer();
    // A pre-vote promises nothing and changes no state, so neither request nor reply waits for the journal.
    this.#effects.ahead.broadcast(server.log.configurations.voters, {
      type: "requestPreVote",
      term: server.currentTerm + 1,
      lastLogIndex: server.log.lastIndex,
      lastLogTerm: server.log.lastTerm,
    });
  }

  #onRequestPreVote(from: ReplicaId, { term, lastLogIndex, lastLogTerm }: MessageOf<"requestPreVote">): void {
    this.#notifyIfRemoved(from);
    const { currentTerm, log } = this.#server;
    const voteGranted = term > currentTerm && !this.#hearsLeader && !log.isMoreUpToDateThan(lastLogIndex, lastLogTerm);
    this.#effects.ahead.send(from, { type: "preVote", term: voteGranted ? term : currentTerm, voteGranted });
  }

  #onPreVote(from: ReplicaId, { term, voteGranted }: MessageOf<"preVote">): void {
    const server = this.#server;
    if (server.role !== "preCandidate" || term !== server.currentTerm + 1 || !voteGranted) return;
    this.#preVotes = withReplica(this.#preVotes, from);
    if (server.log.configurations.canElect(this.#preVotes)) server.startElection();
  }

  // --- CheckQuorum (§6.2). ---

  /** The reply only shows that the link works, so it does not wait for the journal, and a slow disk deposes no leader. */
  acknowledgeHeartbeat(leader: ReplicaId): void {
    if (this.#checkQuorum) this.#effects.ahead.send(leader, { type: "heard", term: this.#server.currentTerm });
  }

  // --- Leadership transfer (§3.10). ---

  #onTimeoutNow({ term }: MessageOf<"timeoutNow">): void {
    if (term === this.#server.currentTerm && this.#server.leader === null) this.#server.startElection(true);
  }

  /** A leader that was removed names a successor, so that the cluster need not wait for an election timeout. */
  leave(successor: ReplicaId): void {
    this.#env.probe?.("leader removed");
    this.#effects.send(successor, { type: "timeoutNow", term: this.#server.currentTerm });
    this.#server.becomeFollower();
  }

  // --- Removed servers (§4.2). ---

  /** Called when the latest configuration or the set of voters has changed. */
  reconfigured(): void {
    const { leader, log, committed, services } = this.#server;
    if (leader !== null) leader.reconfigured();
    else committed.retention.keepFor(log.configurations.voters);
    if (!log.configurations.isVoter(this.#env.self)) services.rejectAll();
  }

  /** A server that was down during its removal gets no more entries, and its clients would wait there for ever. */
  #notifyIfRemoved(candidate: ReplicaId): void {
    const { log, currentTerm } = this.#server;
    const { latest, areSettled } = log.configurations;
    if (!areSettled || hasReplica(latest.members, candidate)) return;
    const index = Math.max(latest.index, log.base);
    const entryTerm = log.termAt(index);
    // The entry is durable on a majority, so the message need not wait for this server's journal.
    this.#effects.ahead.send(candidate, { type: "removed", index, entryTerm, senderTerm: currentTerm });
  }

  #onRemoved(from: ReplicaId, { index, entryTerm, senderTerm }: MessageOf<"removed">): void {
    const server = this.#server;
    if (!server.isCampaigning || index <= server.committed.index) return;
    // A server that knew of a commit from a later term than its own could follow a leader that lacks the entry.
    if (senderTerm > server.currentTerm) server.adoptTerm(senderTerm);
    this.#env.probe?.("removed replica campaigns");
    const hasEntry = server.log.matches(index, entryTerm);
    if (hasEntry) server.committed.advance(index);
    if (hasEntry && server.log.configurations.isVoter(this.#env.self)) return; // It was added again later.
    server.becomeFollower();
    if (!hasEntry) this.#effects.send(from, { type: "askSnapshot" });
  }
}
