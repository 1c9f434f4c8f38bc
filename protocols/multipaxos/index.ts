import { defineProtocol, flag, milliseconds, readOptions, retentionOptions, UsageError, wholeNumber } from "paxbench";
import { messages, records, type Output } from "./messages.ts";
import { MultiPaxosReplica, type Options } from "./replica.ts";

export default defineProtocol({
  name: "multipaxos",
  title: "MultiPaxos",
  summary: "a leader orders all commands in one log; phase 1 once, phase 2 pipelined",
  papers: [
    "L. Lamport: Paxos Made Simple, ACM SIGACT News 32(4), 2001",
    "H. Howard, D. Malkhi, A. Spiegelman: Flexible Paxos: Quorum Intersection Revisited, OPODIS 2016",
  ],
  messages,
  records,
  recordsVersion: 1,
  snapshots: true,
  timers: ["heartbeat", "election", "reads"],
  changesMembers: true,
  reads: { index: true, lease: true, quorum: true, local: true },
  drift: ({ drift }: Options) => drift,
  options: {
    heartbeat: milliseconds(100, 1, 60_000, "the leader's sign of life, ms"),
    electionTimeout: milliseconds(
      1000,
      2,
      600_000,
      "silence after which a replica campaigns, ms, drawn from once to twice that",
    ),
    preVote: { ...flag(true, "ask whether a campaign could be won before raising the ballot"), tries: [false] },
    checkQuorum: {
      ...flag(true, "a leader that no phase-2 quorum answers steps down; while it leads, others get no promises"),
      tries: [false],
    },
    phase2Quorum: {
      ...wholeNumber(
        0,
        0,
        31,
        "acceptors that decide; so many fewer than all, and one, must then promise (Flexible Paxos); 0: a majority",
      ),
      tries: [1, 2, 3],
    },
    ...retentionOptions,
    ...readOptions,
  },
  // One of the two quorums is larger than a majority.
  needsAll: ({ phase2Quorum }: Options) => phase2Quorum !== 0,
  validate(replicas, { heartbeat, electionTimeout, phase2Quorum }: Options) {
    if (phase2Quorum > replicas)
      throw new UsageError(`multipaxos: phase2Quorum=${phase2Quorum}: allowed are at most the ${replicas} replicas`);
    if (electionTimeout > heartbeat) return;
    throw new UsageError(`multipaxos: electionTimeout=${electionTimeout}: allowed is more than heartbeat=${heartbeat}`);
  },
  create: (env, effects, options: Options) => new MultiPaxosReplica(env, effects as Output, options),
});
