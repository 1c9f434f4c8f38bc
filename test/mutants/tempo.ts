/** Mutants of Tempo. */
import { forgottenPromise } from "./epaxos-recovery.ts";
import type { Mutant } from "./mutant.ts";

const protocol = "tempo";
const replica = "protocols/tempo/replica.ts";
const recovery = "protocols/tempo/recovery.ts";
const stability = "protocols/tempo/stability.ts";
const clocks = "protocols/tempo/clocks.ts";
const order = ["agreement", "durable", "ledger", "converged", "linearizable", "invariants"] as const;
const scheduleIn = (name: string, test: string) => ({ file: `test/protocols/tempo/${name}.test.ts`, test });

export const tempo: readonly Mutant[] = [
  {
    id: "TE-1",
    protocol,
    what: "the fast path is taken if f−1 replicas have proposed the highest timestamp",
    edits: [{ file: replica, find: "highest >= this.#f", replace: "highest >= this.#f - 1" }],
    caughtBy: order,
    bound: null,
    limits: { replicas: 5 },
    set: { f: "2" },
    schedule: scheduleIn(
      "recovery",
      "a timestamp that fewer than f have proposed is not committed, because recovery may miss it",
    ),
  },
  {
    id: "TE-2",
    protocol,
    what: "recovery takes the highest of all proposals although the coordinator is silent",
    edits: [{ file: recovery, find: "isNotFast ? [...answers.values()] : members", replace: "[...answers.values()]" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("recovery", "a high clock outside the fast quorum does not count"),
  },
  {
    id: "TE-3",
    protocol,
    what: "recovery counts only the fast quorum although the coordinator has replied",
    edits: [{ file: recovery, find: "answers.has(leader) || ", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("recovery", "all proposals count, so the command follows those that a majority has executed"),
  },
  {
    id: "TE-4",
    protocol,
    what: "a coordinator counts proposals after it has joined a recovery",
    edits: [
      {
        file: replica,
        find: 'this.#space.proposalFor(leader, number, ballotOf(0, leader), "propose")',
        replace:
          '[...this.#space.proposals.values()].find(({ vote, phase }) => vote.number === number && phase === "propose")',
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("recovery", "a coordinator that has joined takes no fast path any more"),
  },
  {
    id: "TE-5",
    protocol,
    what: "a member of the fast quorum ignores the coordinator's timestamp",
    edits: [
      {
        file: replica,
        find: "command, seq: timestamp, deps }, quorum)\n        :",
        replace: "command, seq: 0, deps }, quorum)\n        :",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn(
      "recovery",
      "recovery finds the coordinator's timestamp, because the members have repeated it",
    ),
  },
  {
    id: "TE-6",
    protocol,
    what: "the promises of a minority make a timestamp stable",
    edits: [
      {
        file: "protocols/tempo/options.ts",
        find: "stability: majorityOf(replicas)",
        replace: "stability: majorityOf(replicas) - 1",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "waits for the promises of a majority"),
  },
  {
    id: "TE-7",
    protocol,
    what: "until its own commit has come back, a coordinator replies to a recovery as if nothing were decided",
    edits: [
      {
        file: "src/sdk/kit/instances/leadership.ts",
        find: 'proposal !== undefined && proposal.phase === "decided"',
        replace: "false",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("recovery", "it replies with its commit before its own copy of that has come back"),
  },
  {
    id: "TE-8",
    protocol,
    what: "a fast commit is sent before it is durable",
    edits: [
      { file: replica, find: "this.#space.decideDurably(proposal)", replace: 'this.#space.decide(proposal, "fast")' },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("commit", "reveals no commit before the coordinator's journal has it"),
  },
  {
    id: "TE-9",
    protocol,
    what: "recovery takes a proposal that a member has made only now for one of the fast path",
    edits: [{ file: recovery, find: 'members.some((report) => report?.type === "recovering")', replace: "false" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("recovery", "a member that has missed the command is sent it, and then all proposals count"),
  },
  {
    id: "TE-10",
    protocol,
    what: "recovery adopts the vote of the lowest ballot",
    edits: [{ file: recovery, find: "b.ballot > a.ballot", replace: "b.ballot < a.ballot" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("recovery", "the vote of the highest ballot wins"),
  },
  {
    id: "TE-11",
    protocol,
    what: "promises count while a command to which one is attached is open",
    edits: [{ file: stability, find: "scope.firstUncommitted(coordinator) <= last", replace: "false" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "waits for an open command to which a promise is attached"),
  },
  {
    id: "TE-12",
    protocol,
    what: "promises count while a command to which one is attached is unknown",
    edits: [{ file: stability, find: "last > this.#known[coordinator]!", replace: "false" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "waits for an attached command that is unknown here"),
  },
  {
    id: "TE-13",
    protocol,
    what: "the promises for another command count although it has the same timestamp",
    edits: [{ file: "protocols/tempo/key-queue.ts", find: "clock <= timestamp", replace: "clock < timestamp" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "do not count if it has the same timestamp, because it may come first"),
  },
  {
    id: "TE-14",
    protocol,
    what: "a command is executed before its turn on a key",
    edits: [{ file: stability, find: "open.next !== pending || ", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "on two keys waits for its turn on both, and holds up the commands behind it"),
  },
  {
    id: "TE-15",
    protocol,
    what: "a write does not wait for an open scan",
    edits: [
      {
        file: stability,
        find: "this.#scans === 0 && this.#isExecutable(pending)",
        replace: "this.#isExecutable(pending)",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "waits for an open scan, and a scan for an open write"),
  },
  {
    id: "TE-16",
    protocol,
    what: "the clock of an idle key is forgotten",
    edits: [{ file: clocks, find: "this.bumpAll(this.#atGenerationStart.clock);", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("clocks", "a key that is forgotten keeps its clock and its attached instances"),
  },
  {
    id: "TE-17",
    protocol,
    what: "the attached instances of an idle key are forgotten",
    edits: [{ file: clocks, find: "this.attachAll(this.#atGenerationStart.attached);", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("clocks", "a key that is forgotten keeps its clock and its attached instances"),
  },
  {
    id: "TE-18",
    protocol,
    what: "the promises on all keys count while commands to which they are attached are open",
    edits: [
      {
        file: "protocols/tempo/all-keys.ts",
        find: "attached.every((last, q) => last <= this.#committed[q]!)",
        replace: "true",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "does not let a command overtake an open one"),
  },
  {
    id: "TE-19",
    protocol,
    what: "MBump raises the clocks above all timestamps in the journal",
    edits: [{ file: replica, find: "Math.min(timestamp, this.#clocks.highest)", replace: "timestamp" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "a replica keeps the promises that MBump has caused"),
  },
  {
    id: "TE-20",
    protocol,
    what: "a restart forgets that MBump has raised the clocks",
    edits: [{ file: replica, find: "this.#clocks.bumpAll(this.#clocks.highest);", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "a replica keeps the promises that MBump has caused"),
  },
  {
    id: "TE-21",
    protocol,
    what: "a compacted journal lacks the highest clock",
    edits: [{ file: stability, find: "return [this.#clocks.highest];", replace: "return [0];" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "a replica keeps the promises that MBump has caused"),
  },
  {
    id: "TE-22",
    protocol,
    what: "a restart forgets the commands to which promises are attached",
    edits: [{ file: replica, find: "this.#clocks.attachAll(this.#space.lastKnown);", replace: "" }],
    caughtBy: order,
    bound: null,
    schedule: scheduleIn("stability", "a replica's promises are still attached to its open commands"),
  },
  { id: "TE-23", protocol, ...forgottenPromise },
];
