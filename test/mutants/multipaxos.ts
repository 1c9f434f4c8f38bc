import type { Mutant } from "./mutant.ts";

const file = "protocols/multipaxos/replica.ts";
const configuration = "protocols/multipaxos/configuration.ts";
const campaign = "protocols/multipaxos/campaign.ts";
const leader = "protocols/multipaxos/leader.ts";
const log = "protocols/multipaxos/log.ts";
const protocol = "multipaxos";
/** So that a leader's window holds some commands, and a follower is left out when some more are on their way to it. */
export const smallWindow = [
  {
    file: leader,
    find: "const maxBytesInFlight = 16 * mebibyte;",
    replace: "const maxBytesInFlight = mebibyte / 512;",
  },
  {
    file: "protocols/multipaxos/progress.ts",
    find: "const maxUnacknowledgedBytes = 32 * mebibyte;",
    replace: "const maxUnacknowledgedBytes = mebibyte / 512;",
  },
  {
    file: "protocols/multipaxos/progress.ts",
    find: "const refreshBytes = mebibyte;",
    replace: "const refreshBytes = 1;",
  },
];
const order = ["agreement", "leaders", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

/** Candidates do not ask first, and depose leaders that are well. */
const rare = "without preVote and checkQuorum, with which elections are rare";
const manyElections = { preVote: "false", checkQuorum: "false" };

export const multipaxos: readonly Mutant[] = [
  {
    id: "MP-1",
    protocol,
    what: "a new leader proposes a command of its own (a no-op) although promises report accepted ones",
    edits: [{ file: leader, find: "this.#found.get(this.#nextSlot)?.command ?? noop", replace: "noop" }],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "MP-2",
    protocol,
    what: "of the accepted commands that promises report, that of the lowest ballot is adopted",
    edits: [{ file: campaign, find: "entry.ballot > highest.ballot", replace: "entry.ballot < highest.ballot" }],
    set: manyElections,
    caughtBy: order,
    bound: 1000,
    limits: { mode: "steps" },
    why: rare,
  },
  {
    id: "MP-3",
    protocol,
    what: "a promise reports the ballot that is promised in place of the one in which the command was accepted",
    edits: [
      {
        file,
        find: "members: configuration.before, accepted });",
        replace: "members: configuration.before, accepted: accepted.map((slot) => ({ ...slot, ballot })) });",
      },
    ],
    set: manyElections,
    caughtBy: order,
    bound: 1000,
    limits: { mode: "steps" },
    why: rare,
  },
  {
    id: "MP-4",
    protocol,
    what: "a promise is not journaled",
    edits: [{ file, find: `    this.#effects.persist({ type: "promised", ballot });\n`, replace: "" }],
    caughtBy: [...order, "leaders", "exactlyOnce"],
    bound: 300,
  },
  {
    id: "MP-4a",
    protocol,
    what: "a promise is journaled for a prepare, and not when an accept or a heartbeat brings the ballot",
    edits: [
      {
        file,
        find: "if (ballot > this.#promised) this.#promise(ballot);\n    if (this.#election",
        replace: "this.#promised = ballot;\n    if (this.#election",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "MP-5",
    protocol,
    what: "an acceptor takes an accept of any ballot",
    edits: [
      {
        file,
        find: `MessageOf<"accept">): void {\n    if (ballot < this.#promised) return this.#effects.send(from, { type: "preempted", ballot: this.#promised });\n    this.#follow(ballot);`,
        replace: `MessageOf<"accept">): void {\n    if (ballot > this.#promised) this.#follow(ballot);`,
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "MP-6",
    protocol,
    what: "a candidate counts promises of its earlier ballots",
    edits: [
      {
        file,
        find: "if (message.ballot !== this.#promised) return;",
        replace: "if (campaign === null && message.ballot !== this.#promised) return;",
      },
    ],
    caughtBy: order,
    bound: 100,
    limits: { mode: "short" },
    schedule: { file: "test/protocols/multipaxos/phase1.test.ts", test: "promises of its present ballot alone" },
  },
  {
    id: "MP-7",
    protocol,
    what: "a proposer's own ballot is not journaled: after a restart it is used again",
    edits: [
      {
        file,
        find: `    this.#effects.persist({ type: "promised", ballot });\n`,
        replace: `    if (proposerOf(ballot) !== this.#env.self) this.#effects.persist({ type: "promised", ballot });\n`,
      },
    ],
    caughtBy: [...order, "leaders", "exactlyOnce"],
    bound: 300,
  },
  {
    id: "MP-8",
    protocol,
    what: "votes are counted by messages, not by acceptors",
    edits: [
      {
        file: leader,
        find: "this.#votes.set(slot, withReplica(votes, from));",
        replace: "this.#votes.set(slot, withReplica((votes * 2) as ReplicaSet, 0));",
      },
    ],
    set: manyElections,
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
    why: rare,
  },
  {
    id: "MP-9",
    protocol,
    what: "a decide message executes whatever was accepted in that slot",
    edits: [
      {
        file: log,
        find: "this.#entries.at(this.#decided)?.ballot === ballot",
        replace: "this.#entries.at(this.#decided) !== undefined",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "MP-10",
    protocol,
    what: "a new leader leaves the gaps between accepted commands as they are",
    edits: [
      {
        file: leader,
        find: "this.#proposeNext(this.#found.get(this.#nextSlot)?.command ?? noop);",
        replace:
          "if (this.#found.has(this.#nextSlot)) this.#proposeNext(this.#found.get(this.#nextSlot)!.command);\n      else this.#nextSlot++;",
      },
    ],
    caughtBy: ["liveness"],
    bound: 600,
    limits: { mode: "steps" },
    schedule: {
      file: "test/protocols/multipaxos/phase1.test.ts",
      test: "slot by slot, no-ops in the gaps, from answers that know different slots",
    },
  },
  {
    id: "MP-11",
    protocol,
    what: "a new leader proposes in slots from the end of its own log on, whatever its majority reports above",
    edits: [
      {
        file: leader,
        find: "for (const slot of accepted.keys()) end = Math.max(end, slot + 1);",
        replace: "end = Math.max(end, log.length);",
      },
    ],
    caughtBy: order,
    bound: 600,
  },
  {
    id: "MP-15",
    protocol,
    what: "phase 2 is content with one acceptor fewer than a majority",
    edits: [{ file: configuration, find: ">= this.phase2Quorum", replace: ">= this.phase2Quorum - 1" }],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "MP-16",
    protocol,
    what: "phase 1 is content with one acceptor fewer than a majority",
    edits: [
      {
        file: configuration,
        find: ">= this.phase1Quorum",
        replace: ">= this.phase1Quorum - 1",
      },
    ],
    caughtBy: order,
    bound: 1000,
  },
  {
    id: "MP-17",
    protocol,
    what: "a vote overtakes its record on the way to disk",
    edits: [
      {
        file,
        find: `\n    this.#effects.send(from, { type: "accepted", ballot, slot });`,
        replace: `\n    this.#effects.ahead.send(from, { type: "accepted", ballot, slot });`,
      },
    ],
    caughtBy: order,
    bound: 100,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/multipaxos/phase1.test.ts",
      test: "before any message depends on it: promise and vote wait for the journal, an accept does not",
    },
  },
  {
    id: "MP-18",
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
    schedule: { file: "test/protocols/trimming.test.ts", test: "multipaxos what it tells waits for its journal" },
    why: "all replicas must have told, and one lose what it told, within the time that its disk takes",
  },
  {
    id: "MP-19",
    protocol,
    what: "a new leader takes slots of which a promise says that they are decided for slots in which nothing was accepted",
    edits: [{ file: campaign, find: "if (decided > this.decided)", replace: "if (decided < this.decided)" }],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "MP-20",
    protocol,
    what: "pre-votes count as promises",
    edits: [
      {
        file,
        find: "if (known !== null) this.#startCampaign({ known });",
        replace: "if (known === null) return;\n    this.#startCampaign({ known });\n    this.#lead(this.#campaign!);",
      },
    ],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "MP-21",
    protocol,
    what: "what a lagging replica learns is stored as accepted in the lowest ballot",
    edits: [
      {
        file: "protocols/multipaxos/catch-up.ts",
        find: "this.#log.learn(fromSlot, commands, this.#promised());",
        replace: "this.#log.learn(fromSlot, commands, noBallot);",
      },
    ],
    caughtBy: order,
    bound: 200,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/multipaxos/learning.test.ts",
      test: "that was told so late that it has promised another ballot takes it all the same, and keeps its promise",
    },
  },
  {
    id: "MP-22",
    protocol,
    what: "a promise leaves out the first slot that its sender does not know to be decided",
    edits: [{ file, find: "Math.max(fromSlot, decided)", replace: "Math.max(fromSlot, decided + 1)" }],
    caughtBy: order,
    bound: 300,
  },
];
