/** Mutants of EPaxos' commit protocol, and of the instance space that it shares with Atlas. */
import type { Mutant } from "./mutant.ts";

const replica = "protocols/epaxos/replica.ts";
const log = "src/sdk/kit/instances/log.ts";
const state = "src/sdk/kit/instances/state.ts";
const reservation = "protocols/epaxos/reservation.ts";
const execution = "src/sdk/kit/instances/execution.ts";
const protocol = "epaxos";
/** So that some instances are all that may be under way at a replica. */
export const smallWindow = [
  {
    file: "src/sdk/kit/instances/proposals.ts",
    find: "const maxBytesInFlight = 16 * mebibyte;",
    replace: "const maxBytesInFlight = mebibyte / 512;",
  },
];
const order = ["agreement", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

export const epaxos: readonly Mutant[] = [
  {
    id: "E-2",
    protocol,
    limits: { replicas: 7 },
    what: "a simple majority is a fast quorum; not the same from seven replicas on",
    edits: [
      {
        file: "protocols/epaxos/options.ts",
        find: "Math.max(1, Math.floor((tolerated + 1) / 2))",
        replace: "1",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/slow-path.test.ts",
      test: "of seven, the replies of a majority that differ are enough; a later one is ignored",
    },
    why: "the command leader must be cut off within the round trip in which it commits, and stay away until others have recovered its command",
  },
  {
    id: "E-6",
    protocol,
    what: "the fast path is taken though no replica in the quorum knows a dependency as committed",
    edits: [
      { file: replica, find: "if (fastPossible && this.#coverage.isComplete(proposal))", replace: "if (fastPossible)" },
    ],
    caughtBy: order,
    bound: null,
    schedule: { file: "test/protocols/epaxos/commit.test.ts", test: "no replica knows that it is committed: slow" },
    why: "the command leader must be cut off within the round trip in which it commits, and stay away until others have recovered its command; and the dependency must get a higher seq later",
  },
  {
    id: "E-7",
    protocol,
    what: "execution ignores dependencies",
    edits: [
      {
        file: execution,
        find: "= this.#pruned?.edgesOf(instance) ?? this.#interference.openDependencies(instance)",
        replace: ": Instance[] = []",
      },
    ],
    caughtBy: order,
    bound: 20,
  },
  {
    id: "E-7a",
    protocol,
    what: "commands of one seq within a component are executed as they were found",
    edits: [
      {
        file: "src/sdk/kit/instances/pruning.ts",
        find: "a.seq - b.seq || a.leader - b.leader || a.number - b.number",
        replace: "a.seq - b.seq",
      },
    ],
    caughtBy: order,
    bound: 30,
  },
  {
    id: "E-7c",
    protocol,
    what: "a command is executed after its direct dependencies, whose own dependencies are ignored",
    edits: [
      {
        file: execution,
        find: "= this.#pruned?.edgesOf(instance) ?? this.#interference.openDependencies(instance)",
        replace:
          "= path.length === 0 ? (this.#pruned?.edgesOf(instance) ?? this.#interference.openDependencies(instance)) : []",
      },
    ],
    caughtBy: order,
    bound: 30,
  },
  {
    id: "E-7d",
    protocol,
    what: "execution waits for an instance without ever starting its recovery",
    edits: [
      {
        file: "src/sdk/kit/instances/recovery-scheduler.ts",
        find: "    for (const { leader, number } of this.#recoveryQueue.takeDue()) this.#proposer.recover(leader, number);\n",
        replace: "",
      },
    ],
    caughtBy: ["liveness", "converged"],
    bound: 100,
    schedule: {
      file: "test/protocols/epaxos/recovery.test.ts",
      test: "two interfering commands each have one surviving vote: both are recovered, and one depends on the other",
    },
  },
  {
    id: "E-9a",
    protocol,
    what: "the ballot joined for an instance that is not known is not recorded",
    edits: [
      {
        file: log,
        find: "if (instance === undefined) this.#joined.set(instanceKey(leader, number), ballot);",
        replace: "if (instance === undefined) return;",
      },
    ],
    caughtBy: [...order, "liveness"],
    bound: 1000,
    schedule: {
      file: "test/protocols/epaxos/recovery.test.ts",
      test: "a ballot joined for an instance that is not known keeps its leader's PreAccept out; the command gets another instance",
    },
  },
  {
    id: "E-9b",
    protocol,
    what: "a command leader goes on counting replies after it answered a higher Prepare",
    edits: [
      {
        file: "src/sdk/kit/instances/leadership.ts",
        find: "return this.has(proposal) ? proposal : undefined;",
        replace: "return proposal;",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/recovery.test.ts",
      test: "a command leader that answered a Prepare counts no more replies",
    },
    why: "an answer must be late by a recovery, and be the one that was missing",
  },
  {
    id: "E-9c",
    protocol,
    what: "phase 1 that recovery began again may take the fast path",
    edits: [{ file: "protocols/epaxos/proposal.ts", find: "thrifty: quorum !== noReplicas", replace: "thrifty: true" }],
    caughtBy: order,
    bound: 100,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/epaxos/recovery.test.ts",
      test: "a repeated phase 1 never takes the fast path, even if the replies are equal",
    },
  },
  {
    id: "E-9e",
    protocol,
    what: "a replica that hears of a commit takes the attributes, and keeps its own command or none",
    edits: [
      {
        file: "src/sdk/kit/instances/commit.ts",
        find: "const vote = { leader, number, ballot: this.#log.ballotOf(leader, number), command, seq, deps };",
        replace:
          "const vote = { leader, number, ballot: this.#log.ballotOf(leader, number), command: instance?.command ?? noop, seq, deps };",
      },
    ],
    caughtBy: order,
    bound: 20,
  },
  {
    id: "E-10",
    protocol,
    what: "an acceptor takes the leader's dependencies over and adds none",
    edits: [
      {
        file: replica,
        find: "const { seq, deps } = this.#space.attributesOf(command, message);",
        replace: "const { seq } = this.#space.attributesOf(command, message), { deps } = message;",
      },
    ],
    caughtBy: order,
    bound: 20,
  },
  {
    id: "E-11",
    protocol,
    what: "the fast path is taken though replies differ",
    edits: [{ file: replica, find: "proposal.identical = false;", replace: "proposal.identical = true;" }],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/slow-path.test.ts",
      test: "replies differ: their union is accepted by a majority, then committed",
    },
  },
  {
    id: "E-12",
    protocol,
    what: "a pre-accept is not journaled",
    edits: [
      {
        file: state,
        find: `    this.#effects.persist({ type: "preAccepted", leader, number, ballot, command, seq, deps, quorum });\n`,
        replace: "",
      },
    ],
    caughtBy: order,
    bound: 1000,
    schedule: {
      file: "test/protocols/epaxos/catch-up.test.ts",
      test: "what was pre-accepted before the crash is a dependency after it, and is answered with the same attributes",
    },
  },
  {
    id: "E-13",
    protocol,
    what: "the slow path commits with one acceptor fewer than a majority",
    edits: [
      {
        file: replica,
        find: "sizeOf(proposal.replies) >= this.#slowQuorum",
        replace: "sizeOf(proposal.replies) >= this.#slowQuorum - 1",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/slow-path.test.ts",
      test: "replies differ: their union is accepted by a majority, then committed",
    },
    why: "the command leader must be cut off within the round trip in which it commits, and stay away until others have recovered its command",
  },
  {
    id: "E-18",
    protocol,
    what: "a replica reports that it has executed something before its journal has it",
    edits: [
      {
        file: "src/sdk/kit/instances/log-compaction.ts",
        find: "new Retention(env, effects, this",
        replace: "new Retention(env, effects.ahead, this",
      },
    ],
    set: { trim: "1" },
    caughtBy: [...order, "liveness"],
    bound: null,
    schedule: { file: "test/protocols/trimming.test.ts", test: "epaxos what it tells waits for its journal" },
    why: "all replicas must have reported, and one must lose what it reported, within the time that its disk takes",
  },
  {
    id: "E-20",
    protocol,
    what: "a late request about a trimmed instance is handled as if the instance were unknown",
    edits: [
      {
        file: "src/sdk/kit/instances/leadership.ts",
        find: `    if (this.#log.isTrimmed(leader, number)) return true;\n`,
        replace: "",
      },
    ],
    set: { trim: "1" },
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/trimming.test.ts",
      test: "epaxos messages that come again when their slots are trimmed change nothing",
    },
    why: "a message must be delayed until its instance is trimmed",
  },
  {
    id: "E-21",
    protocol,
    what: "execution goes past an instance for which a no-op is proposed, as if it were chosen",
    edits: [{ file: execution, find: "if (undecided !== undefined) return undecided.key;", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/execution.test.ts",
      test: "keep their order through proposed no-ops, trimming, restarts and snapshots, with the first seeds",
    },
    why: "the no-op must be accepted by a minority and not chosen, and there the commit of what depends on the command come before the command's",
  },
  {
    id: "E-26",
    protocol,
    what: "fastCommit=told: a command leader that has restarted answers as if it knew what it had committed",
    edits: [{ file: replica, find: "instance.forgetful = !this.#commitsDurably;", replace: "void instance;" }],
    set: { fastCommit: "told" },
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/forgetful.test.ts",
      test: "they finish it as it was committed, though replica 0 had voted for less, and replica 1 knows of more since",
    },
  },
  {
    id: "E-28",
    protocol,
    what: "a command leader that restarts votes as if it had forgotten no command of its own",
    edits: [
      {
        file: log,
        find: "    this.#lastElsewhere[leader] = upTo;\n    this.putBeforeAll(leader, upTo);\n",
        replace: "    this.#lastElsewhere[leader] = upTo;\n",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/ahead.test.ts",
      test: "of three replicas: x is recovered as it was committed, though the third one knows y",
    },
    why: "the leader must crash before its disk has a command that another knows, then help to commit one on the fast path, and the leader of that be gone",
  },
  {
    id: "E-29",
    protocol,
    what: "a command leader that restarts uses instances again for which its PreAccepts had overtaken the journal",
    edits: [{ file: reservation, find: "if (last > 0) this.#space.markUsed(last + reserved);", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/journal.test.ts",
      test: "the first PreAccept after a start waits, later ones overtake the journal, and their instances are never reused",
    },
  },
  {
    id: "E-30",
    protocol,
    what: "a command leader counts its own vote before that is durable",
    edits: [
      {
        file: replica,
        find: "const votes = sizeOf(proposal.replies);",
        replace: "const votes = sizeOf(withReplica(proposal.replies, this.#env.self));",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/journal.test.ts",
      test: "a command is not committed before its leader's own vote is durable",
    },
  },
  {
    id: "E-31",
    protocol,
    what: "a command leader that restarts proposes a command again that has lost its instance",
    edits: [{ file: "src/sdk/kit/instances/commit.ts", find: " && number > this.lastBeforeRestart", replace: "" }],
    caughtBy: ["exactlyOnce"],
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/ahead.test.ts",
      test: "does not propose a command again that has lost its instance: it may have done so, and have forgotten it",
    },
    why: "the leader must have proposed it again just before it crashed, and have forgotten that, but not the first instance",
  },
];
