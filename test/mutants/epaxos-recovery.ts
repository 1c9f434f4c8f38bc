/** Mistakes in EPaxos' recovery. */
import type { Mutant } from "./mutant.ts";

const log = "src/sdk/kit/instances/log.ts";
const recovery = "protocols/epaxos/recovery.ts";
const protocol = "epaxos";
const order = ["agreement", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

/** The protocols that share the library's instances can all have this mistake. */
export const forgottenPromise = {
  what: "a promise to a recovery is not journaled",
  edits: [
    {
      file: "src/sdk/kit/instances/state.ts",
      find: '    this.#effects.persist({ type: "joined", leader, number, ballot });\n',
      replace: "",
    },
  ],
  caughtBy: order,
  bound: 100,
  limits: { mode: "short" },
} as const;

export const epaxosRecovery: readonly Mutant[] = [
  {
    id: "E-1",
    protocol,
    what: "one ballot variable: an answer to Prepare reports the ballot joined last as that of the vote",
    edits: [
      {
        file: recovery,
        find: `    this.#space.join(leader, number, ballot);
    const instance = this.#space.instanceAt(leader, number);
    this.#effects.send(from, {
      type: "prepareOk",
      leader,
      number,
      ballot,
      vote: instance === undefined ? null : priorVote(instance),
    });`,
        replace: `    const instance = this.#space.instanceAt(leader, number);
    const vote = instance === undefined ? null : priorVote(instance);
    this.#space.join(leader, number, ballot);
    this.#effects.send(from, { type: "prepareOk", leader, number, ballot, vote });`,
      },
      {
        file: log,
        find: "else instance.ballot = ballot;",
        replace: "else instance.ballot = instance.votedBallot = ballot;",
      },
    ],
    caughtBy: order,
    bound: 1000,
    schedule: {
      file: "test/protocols/epaxos/recovery.test.ts",
      test: "three ballots of one instance, votes of two of them left (Sutra's counter-example)",
    },
  },
  {
    id: "E-3",
    protocol,
    what: "recovery trusts the pre-accepts that it finds, without TryPreAccept",
    edits: [
      {
        file: recovery,
        find: "        if (!final) return;\n",
        replace: "        if (final) return this.#propose(attempt, recoveryCase.vote);\n        return;\n",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/recovery.test.ts",
      test: "a committed rival that the rest of the fast quorum would have known makes recovery give up the reply that it found",
    },
    why: "the command leader must be cut off within the round trip in which it commits, and stay away until others have recovered its command",
  },
  {
    id: "E-4b",
    protocol,
    what: "an answer that reports a conflict counts as consent to TryPreAccept",
    edits: [
      {
        file: recovery,
        find: "return this.#onUndecided(message);",
        replace: "return this.#onTryPreAcceptOk(from, message);",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/mutants/schedules.test.ts",
      test: "word of another command that is undecided is no consent to TryPreAccept",
    },
    why: "two command leaders must be cut off within the round trip in which one of them commits, and both commands be recovered at once",
  },
  {
    id: "E-9f",
    protocol,
    what: "recovery proposes what it has voted for itself, though an answer reports something accepted",
    edits: [
      {
        file: recovery,
        find: '        return this.#propose(attempt, recoveryCase.vote);\n      case "unknown"',
        replace:
          '        return this.#propose(attempt, this.#space.instanceAt(leader, number) ?? recoveryCase.vote);\n      case "unknown"',
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/mutants/schedules.test.ts",
      test: "who recovers proposes what another has accepted, not the older vote of its own",
    },
  },
  {
    id: "E-19",
    protocol,
    what: "a rival that has been executed and trimmed refutes nothing",
    edits: [
      {
        file: "protocols/epaxos/recovery.ts",
        find: `.some((last, q) => last > deps[q]!)`,
        replace: `.some(() => false)`,
      },
    ],
    set: { trim: "1" },
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/try-pre-accept.test.ts",
      test: "another, executed by all and forgotten: refuted",
    },
    why: "the command leader must be down until the rival is trimmed, and its fast quorum must have sent equal replies",
  },
  {
    id: "E-22",
    protocol,
    what: "TryPreAccept counts on a rival that comes after the command only by a vote of a later ballot",
    edits: [
      {
        file: recovery,
        find: "if ((other.isCommitted || isFirstVote) && other.deps[leader]! >= number) continue;",
        replace: "if (other.deps[leader]! >= number) continue;",
      },
    ],
    caughtBy: order,
    bound: 500,
    limits: { mode: "steps" },
    schedule: { file: "test/protocols/epaxos/rivals.test.ts", test: "voted for in a later ballot" },
  },
  {
    id: "E-23",
    protocol,
    what: "TryPreAccept has a replica that was asked late vote again in the command leader's ballot, with other attributes",
    edits: [
      {
        file: recovery,
        find: "(instance === undefined ? asked : !hasSameVote)",
        replace: `(asked ? !hasSameVote : instance !== undefined && (instance.votedBallot > initial || instance.status === "accepted"))`,
      },
      {
        file: recovery,
        find: "if (!isSame) this.#space.preAccept(",
        replace: "if (!asked && !hasSameVote) this.#space.preAccept(",
      },
      {
        file: "protocols/epaxos/recovery-case.ts",
        find: "replies.every(",
        replace:
          "[...answers].flatMap(([from, vote]) => (vote !== null && membersOf(known.quorum).includes(from) ? [vote] : [])).every(",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: { file: "test/protocols/epaxos/rivals.test.ts", test: "tried by TryPreAccept" },
    why: "the schedule of E-22, and the first recovery of the rival must end between TryPreAccept and Accept",
  },
  {
    id: "E-24",
    protocol,
    what: "TryPreAccept counts on the votes of a rival's fast quorum alone, and waits for the rival's outcome elsewhere",
    edits: [
      {
        file: recovery,
        find: "const isFirstVote = other.votedBallot === ballotOf(0, q);",
        replace:
          "const isFirstVote = other.votedBallot === ballotOf(0, q) && hasReplica(other.quorum, this.#env.self);",
      },
    ],
    caughtBy: ["liveness", "converged"],
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/rivals.test.ts",
      test: "four commands that depend on each other in a cycle do not wait forever",
    },
    why: "two command leaders must be gone for good, and four of their commands be known each to a few, in a circle",
  },
  {
    id: "E-27",
    protocol,
    what: "fastCommit=told: the vote of such a leader counts as a reply",
    edits: [
      {
        file: "protocols/epaxos/recovery-case.ts",
        find: "known.quorum === replicaSetOf([leader]) ? votes : votes.filter((vote) => vote !== own)",
        replace: "votes",
      },
    ],
    set: { fastCommit: "told" },
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/forgetful.test.ts",
      test: "they finish it as it was committed, though replica 0 had voted for less, and replica 1 knows of more since",
    },
  },
  { id: "E-32", protocol, ...forgottenPromise },
];
