/** Mutants of Atlas. */
import { forgottenPromise } from "./epaxos-recovery.ts";
import type { Mutant } from "./mutant.ts";

const protocol = "atlas";
const replica = "protocols/atlas/replica.ts";
const recovery = "protocols/atlas/recovery.ts";
const schedules = "test/protocols/atlas/recovery.test.ts";
const order = ["agreement", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

export const atlas: readonly Mutant[] = [
  {
    id: "AT-1",
    protocol,
    what: "the fast path is taken if f−1 replicas have reported each dependency",
    edits: [
      {
        file: replica,
        find: "thresholdUnionOf(proposal.reported, this.#f)",
        replace: "thresholdUnionOf(proposal.reported, this.#f - 1)",
      },
    ],
    caughtBy: order,
    bound: null,
    limits: { replicas: 5 },
    set: { f: "2" },
    schedule: {
      file: schedules,
      test: "a dependency that fewer than f report is not committed, for recovery may miss it",
    },
  },
  {
    id: "AT-2",
    protocol,
    what: "an answer to a collect leaves out the coordinator's dependencies",
    edits: [{ file: replica, find: "attributesOf(command, message)", replace: "attributesOf(command)" }],
    caughtBy: order,
    bound: null,
    schedule: { file: schedules, test: "recovery finds a dependency that no other member of the fast quorum knew" },
  },
  {
    id: "AT-3",
    protocol,
    what: "recovery unites all answers although the coordinator is silent",
    edits: [{ file: recovery, find: "answers.has(leader) || hasReplica(collected.quorum, from)", replace: "true" }],
    caughtBy: order,
    bound: null,
    schedule: { file: schedules, test: "conflicts that are known outside the fast quorum do not count" },
  },
  {
    id: "AT-4",
    protocol,
    what: "a coordinator counts answers after it has joined a recovery",
    edits: [
      {
        file: replica,
        find: 'this.#space.proposalFor(leader, number, ballotOf(0, leader), "collect")',
        replace:
          '[...this.#space.proposals.values()].find(({ vote, phase }) => vote.number === number && phase === "collect")',
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: { file: schedules, test: "a coordinator that has joined takes no fast path any more" },
  },
  {
    id: "AT-5",
    protocol,
    what: "until its own commit has come back, a coordinator answers a recovery as if nothing were decided",
    edits: [
      {
        file: "src/sdk/kit/instances/leadership.ts",
        find: 'proposal !== undefined && proposal.phase === "decided"',
        replace: "false",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: { file: schedules, test: "it answers with its commit before its own copy of that has come back" },
  },
  {
    id: "AT-6",
    protocol,
    what: "recovery waits for a majority instead of n−f",
    edits: [
      {
        file: "protocols/atlas/options.ts",
        find: "Math.max(replicas - f, majorityOf(replicas))",
        replace: "majorityOf(replicas)",
      },
    ],
    caughtBy: order,
    bound: 100,
    limits: { replicas: 5 },
    set: { f: "1" },
    schedule: { file: schedules, test: "a majority is not enough: it may miss the f+1 that have accepted" },
  },
  {
    id: "AT-7",
    protocol,
    what: "recovery adopts the vote of the lowest ballot",
    edits: [{ file: recovery, find: "b.accepted! > a.accepted!", replace: "b.accepted! < a.accepted!" }],
    caughtBy: order,
    bound: null,
    schedule: { file: schedules, test: "the vote of the highest ballot wins" },
  },
  {
    id: "AT-8",
    protocol,
    what: "votes of a restarted replica do not depend on the no-ops that it has accepted",
    edits: [
      {
        file: "src/sdk/kit/instances/state.ts",
        find: 'status === "accepted" && command.id === noop.id',
        replace: "false",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: { file: schedules, test: "votes depend on a no-op that is accepted and not committed" },
  },
  {
    id: "AT-9",
    protocol,
    what: "a quorum read waits for one reply fewer than a majority",
    edits: [
      {
        file: "src/sdk/kit/quorum-reads.ts",
        find: "< majorityOf(this.#env.replicas)",
        replace: "< majorityOf(this.#env.replicas) - 1",
      },
    ],
    caughtBy: ["reads", "linearizable"],
    bound: 100,
    limits: { readBy: "quorum" },
    schedule: {
      file: "test/protocols/atlas/commit.test.ts",
      test: "takes a majority whatever f, and leaves no record",
    },
  },
  {
    id: "AT-10",
    protocol,
    what: "in a batch of quorum reads, an executed write of one key stands for earlier writes of the other keys",
    edits: [
      {
        file: "protocols/atlas/reads.ts",
        find: "space.executedConflictsOf(readOf(read.keys[index]!))",
        replace: "space.executedConflictsOf(read)",
      },
    ],
    caughtBy: ["reads", "linearizable"],
    bound: null,
    limits: { readBy: "quorum" },
    schedule: {
      file: "test/protocols/atlas/commit.test.ts",
      test: "waits for its write although a later write of the other key is executed",
    },
  },
  {
    id: "AT-11",
    protocol,
    what: "a quorum read that spans several keys is not ordered",
    edits: [{ file: replica, find: "!independent && (command.keys.length > 1 ||", replace: "!independent && (" }],
    caughtBy: ["linearizable"],
    bound: null,
    limits: { readBy: "quorum" },
    schedule: { file: "test/protocols/atlas/commit.test.ts", test: "that spans two keys is ordered" },
  },
  { id: "AT-12", protocol, ...forgottenPromise },
];
