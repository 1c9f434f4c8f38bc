import type { Mutant } from "./mutant.ts";

const protocol = "multipaxos";
const flexible = "test/protocols/flexible-quorums.test.ts";
const tellAll = "test/protocols/multipaxos/tell-all.test.ts";
const order = ["agreement", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

export const quorums: readonly Mutant[] = [
  {
    id: "FQ-1",
    protocol,
    what: "the quorums of the two phases add up to n, and need not meet",
    edits: [
      {
        file: "src/sdk/kit/flexible-quorums.ts",
        find: "members + 1 - phase2QuorumOf",
        replace: "members - phase2QuorumOf",
      },
    ],
    caughtBy: order,
    bound: 200,
    limits: { replicas: 5 },
    set: { phase2Quorum: "2" },
    schedule: { file: flexible, test: "multipaxos where two of four decide, it takes three to elect" },
  },
  {
    id: "FQ-1a",
    protocol: "raft",
    what: "the same in Raft",
    edits: [
      {
        file: "src/sdk/kit/flexible-quorums.ts",
        find: "members + 1 - phase2QuorumOf",
        replace: "members - phase2QuorumOf",
      },
    ],
    caughtBy: order,
    bound: null,
    limits: { replicas: 5 },
    set: { phase2Quorum: "2" },
    schedule: {
      file: flexible,
      test: "raft a leader stays with a minority that decides, and the majority elects no other",
    },
  },
  {
    id: "FQ-1b",
    protocol: "omnipaxos",
    what: "the same in Omni-Paxos",
    edits: [
      {
        file: "src/sdk/kit/flexible-quorums.ts",
        find: "members + 1 - phase2QuorumOf",
        replace: "members - phase2QuorumOf",
      },
    ],
    caughtBy: order,
    bound: null,
    limits: { replicas: 5 },
    set: { phase2Quorum: "2" },
    schedule: { file: flexible, test: "omnipaxos where two of four decide, it takes three to elect" },
  },
  {
    id: "FQ-2",
    protocol: "omnipaxos",
    what: "a leader confirms itself for a read by one replica fewer than decide",
    edits: [
      {
        file: "protocols/omnipaxos/services.ts",
        find: 'canDecide: isQuorum("accept")',
        replace: "canDecide: (replicas) => sizeOf(replicas) >= quorumsOf(log.latest, phase2Quorum).accept - 1",
      },
    ],
    caughtBy: ["reads", "linearizable"],
    bound: null,
    limits: { replicas: 5, readBy: "index" },
    set: { phase2Quorum: "2" },
    schedule: { file: flexible, test: "omnipaxos a leader is confirmed by as many as decide" },
  },
  {
    id: "FQ-3",
    protocol: "raft",
    what: "Raft elects with less than a majority, if that meets every quorum that commits",
    edits: [
      { file: "protocols/raft/configurations.ts", find: " && this.#isQuorum(replicas, majorityOf)", replace: "" },
    ],
    caughtBy: [...order, "leaders"],
    bound: null,
    limits: { replicas: 5 },
    set: { phase2Quorum: "4" },
    schedule: { file: flexible, test: "Raft never elects with less than a majority" },
  },
  {
    id: "TA-1",
    protocol,
    what: "tellAll: a follower adds up the votes of two ballots",
    edits: [
      { file: "protocols/multipaxos/tally.ts", find: "if (ballot > this.#ballot) this.#votes.clear();", replace: "" },
    ],
    caughtBy: order,
    bound: null,
    set: { tellAll: "true", preVote: "false", checkQuorum: "false" },
    schedule: { file: tellAll, test: "votes of two ballots do not add up" },
  },
  {
    id: "TA-2",
    protocol,
    what: "tellAll: a read waits only for what the leader has executed",
    edits: [
      {
        file: "protocols/multipaxos/services.ts",
        find: "options.tellAll ? proposer()!.nextSlot : log.decided",
        replace: "log.decided",
      },
    ],
    caughtBy: ["reads", "linearizable"],
    bound: null,
    limits: { readBy: "index" },
    set: { tellAll: "true" },
    schedule: { file: tellAll, test: "a read sees what a follower has executed before the leader" },
  },
];
