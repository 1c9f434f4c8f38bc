/** Declares MultiPaxos to the harness. The algorithm starts in replica.ts. */
import {
  closedFormWithLeader,
  defineProtocol,
  leaderServiceProbes,
  phase2QuorumOf,
  quorumSizeOf,
  ThriftyQuorum,
  UsageError,
  validateQuorums,
} from "paxbench";
import { messages, records } from "./messages.ts";
import { options, type Options } from "./options.ts";
import { MultiPaxosReplica } from "./replica.ts";

export default defineProtocol({
  name: "multipaxos",
  title: "MultiPaxos",
  summary:
    "a leader orders all commands in one log; optionally with Flexible Paxos, or with votes sent to all replicas",
  papers: [
    "L. Lamport: Paxos Made Simple, ACM SIGACT News 32(4), 2001",
    "H. Howard, D. Malkhi, A. Spiegelman: Flexible Paxos: Quorum Intersection Revisited, OPODIS 2016",
  ],
  messages,
  records,
  recordsVersion: 1,
  snapshots: true,
  transfersLeadership: true,
  timers: ["heartbeat", "election", "reads", "thrifty"],
  probes: [
    "accepted command proposed again",
    "gap filled with a no-op",
    "leader learns while it leads",
    "change found in phase 1",
    "change abandoned",
    "leader removed",
    "snapshot arrived at a leader",
    "snapshot deposed a leader",
    "commands merged",
    ...leaderServiceProbes,
    ...ThriftyQuorum.probes,
  ],
  changesMembers: true,
  ignoresKeys: true,
  reads: { index: true, lease: true, quorum: true, local: true },
  drift: ({ drift }: Options) => drift,
  options,
  failureDetection: ({ electionTimeout }: Options) => ({
    silenceMs: [electionTimeout, 2 * electionTimeout],
    brokenConnection: false,
  }),
  quorumSize: (members, chosen: Options) => quorumSizeOf(members, chosen),
  validate(replicas, { heartbeat, electionTimeout, phase2Quorum, tellAll, thrifty }: Options) {
    validateQuorums("multipaxos", replicas, phase2Quorum);
    if (thrifty && tellAll)
      throw new UsageError(
        "multipaxos: thrifty=true: tellAll needs each proposal at all replicas; allowed: one of the two",
      );
    if (electionTimeout > heartbeat) return;
    throw new UsageError(`multipaxos: electionTimeout=${electionTimeout}: allowed: more than heartbeat=${heartbeat}`);
  },
  closedForm(distances, chosen: Options) {
    const form = closedFormWithLeader(distances, chosen);
    if (!chosen.tellAll) return form;
    const { replicas, self, leader, oneWay } = distances;
    const votes = Array.from({ length: replicas }, (_, acceptor) => oneWay(leader, acceptor) + oneWay(acceptor, self));
    const quorum = votes.toSorted((a, b) => a - b)[phase2QuorumOf(replicas, chosen.phase2Quorum) - 1]!;
    // Votes do not carry the command, and the path through an acceptor may be shorter than the leader's own link.
    return { ...form, log: Math.min(form.log, oneWay(self, leader) + Math.max(quorum, oneWay(leader, self))) };
  },
  create: (env, effects, chosen: Options) => new MultiPaxosReplica(env, effects, chosen),
});
