/** Mistakes that paxbench itself has made where snapshots, changes of members, leases and leadership transfer meet. */
import type { Edit, Mutant, Schedule } from "./mutant.ts";

const wrongData = ["agreement", "ledger", "reads", "converged", "durable", "linearizable", "invariants"] as const;
const transfer = "src/sdk/kit/snapshot-transfer.ts";
const quorums = (test: string): Schedule => ({ file: "test/protocols/configured-quorums.test.ts", test });
const lateLearning = (test: string): Schedule => ({ file: "test/protocols/multipaxos/late-learning.test.ts", test });
const laterRounds = (test: string): Schedule => ({ file: "test/protocols/omnipaxos/later-rounds.test.ts", test });
const raftSnapshots = (test: string): Schedule => ({ file: "test/protocols/raft/snapshot.test.ts", test });

/** The log position alone identifies a snapshot, nothing verifies it, and its parts outlast a broken link. */
const splices: readonly Edit[] = [
  {
    file: transfer,
    find: "a.checksum === b.checksum && a.place.length === b.place.length && a.place.every((value, i) => value === b.place[i])",
    replace: "a.place[0] === b.place[0]",
  },
  { file: transfer, find: "if (checksumOf(state) !== checksum) {", replace: "if (checksum < 0) {" },
  { file: transfer, find: "    this.#discard(peer);\n", replace: "" },
];

export const regressions: readonly Mutant[] = [
  ...["omnipaxos", "multipaxos"].map((protocol, index): Mutant => ({
    id: ["SF-1", "SF-1a"][index]!,
    protocol,
    what: `parts of two snapshots of one log position are joined (${protocol})`,
    edits: splices,
    caughtBy: wrongData,
    bound: 2000,
    limits: { mode: "steps" },
    schedule: {
      file: "test/sdk/kit/snapshot-identity.test.ts",
      test: "parts of two snapshots of the same metadata and length are never joined",
    },
  })),
  {
    id: "SF-2",
    protocol: "multipaxos",
    what: "a leader installs a snapshot from a higher ballot and goes on leading",
    edits: [
      {
        file: "protocols/multipaxos/replica.ts",
        find: "    if (ballot > this.#promised) this.#promise(ballot);\n    this.#leader?.skipTo(upTo);",
        replace: "    this.#leader?.skipTo(upTo);",
      },
    ],
    caughtBy: wrongData,
    bound: null,
    limits: { mode: "steps" },
    schedule: lateLearning("a snapshot from a higher ballot deposes the leader"),
  },
  {
    id: "SF-2a",
    protocol: "omnipaxos",
    what: "a preparing leader installs a snapshot from a later round and goes on leading",
    edits: [
      {
        file: "protocols/omnipaxos/service-layer.ts",
        find: "(!isComplete || this.#log.decidedRound <= paxos.promised)",
        replace: "(from >= 0)",
      },
    ],
    caughtBy: wrongData,
    bound: null,
    schedule: laterRounds("a preparing leader gives up its round when it installs a snapshot of a later one"),
  },
  {
    id: "SF-2b",
    protocol: "omnipaxos",
    what: "a replica that has migrated tells the leader of an earlier round how much is decided",
    edits: [
      {
        file: "protocols/omnipaxos/replica.ts",
        find: "    if (message.ballot < this.log.decidedRound) return;\n",
        replace: "",
      },
    ],
    caughtBy: wrongData,
    bound: null,
    schedule: laterRounds("promises no earlier round after a restart"),
  },
  {
    id: "SF-2c",
    protocol: "omnipaxos",
    what: "a migration takes a late part, which a preparing leader had asked for, as decided",
    edits: [
      { file: "protocols/omnipaxos/log-fetch.ts", find: "    if (ballot !== this.#ballot) return;\n", replace: "" },
    ],
    caughtBy: wrongData,
    bound: null,
    schedule: laterRounds("a migration ignores a late part that a preparing leader had asked for"),
  },
  {
    id: "SF-2d",
    protocol: "omnipaxos",
    what: "a leader never hears of a later round whose leader is gone",
    edits: [
      {
        file: "protocols/omnipaxos/election.ts",
        find: "this.atLeast(lostLeader);",
        replace: "void lostLeader;",
      },
    ],
    caughtBy: ["liveness"],
    bound: null,
    schedule: laterRounds("a hub that has missed an election goes above the round that the others have promised"),
    why: "drawn runs end with all links healed",
  },
  {
    id: "SF-3",
    protocol: "multipaxos",
    what: "a leader that learns a whole change to the same members goes on without another phase 1",
    edits: [{ file: "protocols/multipaxos/leader.ts", find: " = this.#hasFoundChange = true;", replace: " = true;" }],
    caughtBy: ["reads", "linearizable", "liveness"],
    bound: null,
    limits: { mode: "steps" },
    schedule: lateLearning("a leader that learns both slots of a change to the same members runs phase 1 again"),
  },
  {
    id: "SF-3a",
    protocol: "multipaxos",
    what: "a follower counts votes of an earlier ballot for a slot behind a change",
    edits: [{ file: "protocols/multipaxos/tally.ts", find: "this.#ballot !== promised", replace: "promised < 0" }],
    set: { tellAll: "true" },
    caughtBy: wrongData,
    bound: null,
    schedule: lateLearning("with tellAll, votes of an earlier ballot decide nothing behind a change"),
  },
  {
    id: "SF-5",
    protocol: "raft",
    what: "no snapshot is sent while the committed configuration is joint",
    edits: [
      {
        file: "protocols/raft/leader.ts",
        find: "if (needsSnapshot) this.#committed",
        replace:
          "if (needsSnapshot && this.#log.configurations.at(this.#committed.index).old === null) this.#committed",
      },
    ],
    caughtBy: ["liveness"],
    bound: 2000,
    limits: { mode: "steps" },
    schedule: raftSnapshots("a joint configuration ends though a replica that it needs lacks a snapshot"),
  },
  {
    id: "SF-7",
    protocol: "raft",
    what: "a leader hands over although too few replicas respond to elect its successor",
    edits: [
      { file: "protocols/raft/leader.ts", find: " && this.#log.configurations.canElect(this.#reachable)", replace: "" },
    ],
    caughtBy: ["liveness"],
    bound: null,
    schedule: quorums("too few are left to elect a successor"),
    why: "drawn runs end with enough replicas to elect a leader",
  },
  {
    id: "SF-8",
    protocol: "raft",
    what: "commands are kept for a majority, although fewer replicas can decide",
    edits: [{ file: "src/sdk/kit/retention.ts", find: "this.#log.canDecide?.(replicas) ?? ", replace: "" }],
    caughtBy: ["liveness"],
    bound: null,
    schedule: quorums("two of four that can decide go on beyond keep"),
    why: "drawn runs end with a majority",
  },
  {
    id: "SF-13",
    protocol: "raft",
    what: "the return of an earlier lease ends one that was granted before a restart",
    edits: [{ file: "src/sdk/kit/lease.ts", find: "this.#until = this.#inheritedUntil;", replace: "this.#until = 0;" }],
    caughtBy: ["reads", "linearizable"],
    bound: null,
    schedule: quorums("late messages about an earlier lease do not end one that was granted before a restart"),
    why: "two messages must be late by more than a lease, and outlast a restart",
  },
  {
    id: "SF-15",
    protocol: "raft",
    what: "a leader installs a late snapshot",
    edits: [
      {
        file: "protocols/raft/services.ts",
        find: "if (server.leader === null) return true;",
        replace: "if (term > 0) return true;",
      },
    ],
    caughtBy: ["invariants"],
    bound: null,
    schedule: raftSnapshots("a leader declines a late snapshot"),
  },
];
