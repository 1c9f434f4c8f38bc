import type { Mutant } from "./mutant.ts";

const file = "protocols/raft/replica.ts";
const leader = "protocols/raft/leader.ts";
const protocol = "raft";
/** So that a leader's window, and a follower's, holds some commands. */
export const smallWindow = [
  {
    file: "protocols/raft/progress.ts",
    find: "const maxInFlight = 16 * mebibyte;",
    replace: "const maxInFlight = mebibyte / 512;",
  },
];
const order = ["agreement", "leaders", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

export const raft: readonly Mutant[] = [
  {
    id: "R-1",
    protocol,
    what: "entries of earlier terms are committed by counting replicas (Figure 8)",
    edits: [{ file: leader, find: " || this.#log.termAt(index) !== this.#term) return;", replace: ") return;" }],
    caughtBy: order,
    bound: 200,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/raft/replication.test.ts",
      test: "(c), (d): on a majority, yet not committed, and overwritten by S5",
    },
  },
  {
    id: "R-3",
    protocol,
    what: "a vote is not journaled",
    edits: [
      {
        file,
        find: "this.#votedFor = from;\n      this.#effects.persist(this.#termRecord());",
        replace: "this.#votedFor = from;",
      },
    ],
    caughtBy: [...order, "leaders"],
    bound: null,
    schedule: { file: "test/protocols/raft/election.test.ts", test: "a vote is remembered across a restart" },
    why: "two candidates of one term, and a voter that restarts between them",
  },
  {
    id: "R-3b",
    protocol,
    what: "a vote is forgotten when a leader of the same term is heard",
    edits: [
      {
        file,
        find: "this.leaderHeardAt = this.#env.now;",
        replace: "this.#votedFor = null;\n    this.leaderHeardAt = this.#env.now;",
      },
    ],
    caughtBy: [...order, "leaders"],
    bound: 100,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/raft/election.test.ts",
      test: "a candidate that gives up for the leader of its term does not vote again in that term",
    },
    set: { preVote: "false", checkQuorum: "false" },
    why: "without preVote and checkQuorum, with which elections are rare",
  },
  {
    id: "R-4",
    protocol,
    what: "votes are granted without checking the candidate's log",
    edits: [{ file, find: "=== from) && isUpToDate;", replace: "=== from);" }],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "R-4a",
    protocol,
    what: "which log is more up-to-date is decided by length alone",
    edits: [
      {
        file: "protocols/raft/log.ts",
        find: "this.lastTerm > lastLogTerm || (this.lastTerm === lastLogTerm && this.lastIndex > lastLogIndex)",
        replace: "this.lastIndex > lastLogIndex",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "R-5",
    protocol,
    what: "a follower truncates its log behind what an AppendEntries brings, though nothing conflicts",
    edits: [
      {
        file: "protocols/raft/log.ts",
        find: "      if (this.matches(index, entries[i]!.term)) continue;\n",
        replace: "",
      },
    ],
    caughtBy: order,
    bound: 50,
  },
  {
    id: "R-6",
    protocol,
    what: "a conflicting entry is replaced in its place, and those behind it stay",
    edits: [
      {
        file: "protocols/raft/log.ts",
        find: "this.#entries.truncate(index);\n    this.configurations.truncated(index);\n    for (let i = 0; i < entries.length; i++) this.append(entries[i]!);",
        replace:
          "for (let i = 0; i < entries.length; i++) index + i > this.lastIndex ? this.append(entries[i]!) : this.#entries.replace(index + i, entries[i]!);",
      },
    ],
    caughtBy: [...order, "exactlyOnce"],
    bound: 300,
  },
  {
    id: "R-7",
    protocol,
    what: "a follower commits what it has up to leaderCommit, past what the message showed to be the same",
    edits: [
      { file, find: "Math.min(leaderCommit, matchIndex)", replace: "Math.min(leaderCommit, this.log.lastIndex)" },
    ],
    caughtBy: order,
    bound: 300,
  },
  {
    id: "R-17",
    protocol,
    what: "AppendEntries is acknowledged before the entries are durable",
    edits: [
      {
        file,
        find: `this.#effects.send(from, { type: "appended", term, matchIndex });`,
        replace: `this.#effects.ahead.send(from, { type: "appended", term, matchIndex });`,
      },
    ],
    caughtBy: order,
    bound: 1000,
  },
  {
    id: "R-17a",
    protocol,
    what: "the leader counts its own copy before it is durable",
    edits: [
      { file: leader, find: "this.#effects.send(this.#env.self,", replace: "this.#effects.ahead.send(this.#env.self," },
    ],
    caughtBy: order,
    bound: 100,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/raft/replication.test.ts",
      test: "the leader's own copy counts when it is durable, a follower's is durable before it is acknowledged",
    },
  },
  {
    id: "R-19",
    protocol,
    what: "a candidate counts votes of earlier terms",
    edits: [
      {
        file,
        find: '"candidate" || term !== this.currentTerm || !voteGranted',
        replace: '"candidate" || !voteGranted',
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
    schedule: { file: "test/protocols/raft/election.test.ts", test: "votes of an older term do not count" },
  },
  {
    id: "R-21",
    protocol,
    what: "an entry is committed with one replica fewer than a majority",
    edits: [
      {
        file: "protocols/raft/progress.ts",
        find: "const quorum = this.#log.configurations.commitQuorum(members);",
        replace: "const quorum = this.#log.configurations.commitQuorum(members) - 1;",
      },
    ],
    caughtBy: order,
    bound: 300,
  },
  {
    id: "R-22",
    protocol,
    what: "AppendEntries of earlier terms are taken",
    edits: [
      {
        file,
        find: 'if (term < this.currentTerm) return this.#effects.ahead.send(from, { type: "staleTerm", term: this.currentTerm });\n    this.#follow(from);',
        replace: "if (term === this.currentTerm) this.#follow(from);",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "R-23",
    protocol,
    what: "a leader counts acknowledgements of its earlier terms",
    edits: [
      {
        file: leader,
        find: "    if (term !== this.#term || !this.#counts(from)) return;\n    const progress",
        replace: "    const progress",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/raft/replication.test.ts",
      test: "acknowledgements of an older term do not count",
    },
  },
  {
    id: "R-24",
    protocol,
    what: "a replica tells that it has executed something before its journal has it",
    edits: [
      {
        file: "src/sdk/kit/leader-services.ts",
        find: "new Retention(env, effects,",
        replace: "new Retention(env, effects.ahead,",
      },
    ],
    set: { trim: "1" },
    caughtBy: [...order, "liveness"],
    bound: null,
    schedule: { file: "test/protocols/trimming.test.ts", test: "raft what it tells waits for its journal" },
    why: "all replicas must have told, and one lose what it told, within the time that its disk takes",
  },
  {
    id: "R-25",
    protocol,
    what: "with CheckQuorum a leader hears of its followers when their disks are done",
    edits: [
      {
        file: "protocols/raft/extensions.ts",
        find: 'this.#effects.ahead.send(leader, { type: "heard"',
        replace: 'this.#effects.send(leader, { type: "heard"',
      },
    ],
    caughtBy: ["liveness"],
    bound: null,
    schedule: {
      file: "test/protocols/raft/thesis.test.ts",
      test: "a follower answers a heartbeat at once, though its disk is slow",
    },
    why: "no checker limits the outage that slow disks cause",
  },
  {
    id: "R-26",
    protocol,
    what: "a follower forwards to a leader though it knows that the link is down",
    edits: [{ file: "protocols/raft/services.ts", find: " && server.services.isLinked(server.leaderId)", replace: "" }],
    caughtBy: ["liveness"],
    bound: null,
    schedule: {
      file: "test/protocols/raft/replication.test.ts",
      test: "a follower keeps commands while its link to the leader is down",
    },
    why: "a client sends its request again",
  },
  {
    id: "R-27",
    protocol,
    what: "what a follower acknowledges, while more is on the way, makes no room for other entries",
    edits: [
      {
        file: "protocols/raft/progress.ts",
        find: "      this.#inFlight[replica]! -= this.#log.bytesBetween(match + 1, index + 1);\n",
        replace: "",
      },
    ],
    caughtBy: ["liveness"],
    bound: null,
    schedule: {
      file: "test/protocols/raft/replication.test.ts",
      test: "what a follower has acknowledged makes room for more",
    },
    why: "sixteen MiB must go to a follower that is never done",
  },
  {
    id: "R-28",
    protocol,
    what: "entries are trimmed before the leader has taken them off what is on the way",
    edits: [
      {
        file: "protocols/raft/committed.ts",
        find: "    this.#owner.beforeTrim();\n    this.#log.trim(base);",
        replace: "    this.#log.trim(base);\n    this.#owner.beforeTrim();",
      },
    ],
    set: { trim: "1" },
    caughtBy: ["invariants"],
    bound: 300,
  },
];
