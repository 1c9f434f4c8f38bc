import type { Mutant } from "./mutant.ts";

const file = "protocols/omnipaxos/sequence-paxos.ts";
const leader = "protocols/omnipaxos/leader.ts";
const log = "protocols/omnipaxos/log.ts";
const fetch = "protocols/omnipaxos/log-fetch.ts";
const ble = "protocols/omnipaxos/election.ts";
const protocol = "omnipaxos";
/** So that a follower that lacks some commands fetches them. */
export const smallSync = {
  file: leader,
  find: "const minBytesToSync = mebibyte / 4;\nconst maxBytesToSync = 8 * mebibyte;",
  replace: "const minBytesToSync = mebibyte / 2048;\nconst maxBytesToSync = minBytesToSync;",
};
/** So that a follower is left out when some commands are on their way to it. */
export const smallWindow = [
  {
    file: leader,
    find: "const maxBytesToFollower = 2 * maxBytesInFlight;",
    replace: "const maxBytesToFollower = mebibyte / 512;",
  },
  { file: leader, find: "const checkEveryBytes = mebibyte;", replace: "const checkEveryBytes = 1;" },
];
/** So that a new leader that lacks some commands fetches them from several followers at once. */
export const small = { promise: "1" };
const order = ["agreement", "leaders", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

export const omnipaxos: readonly Mutant[] = [
  {
    id: "O-1",
    protocol,
    what: "the longest of the promised logs is adopted, whatever their accepted rounds",
    edits: [
      {
        file: leader,
        find: "a.acceptedRound > b.acceptedRound || (a.acceptedRound === b.acceptedRound && a.length > b.length);",
        replace: "a.length > b.length;",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/omnipaxos/prepare-phase.test.ts",
      test: "a log of a higher accepted round wins over a longer one",
    },
  },
  {
    id: "O-2",
    protocol,
    what: "of the promised logs of the highest accepted round the shortest is adopted",
    edits: [
      {
        file: leader,
        find: "a.acceptedRound === b.acceptedRound && a.length > b.length",
        replace: "a.acceptedRound === b.acceptedRound && a.length < b.length",
      },
    ],
    caughtBy: order,
    bound: 1000,
  },
  {
    id: "O-3",
    protocol,
    what: "a replica that restarts does not ask for a Prepare",
    edits: [{ file, find: `    this.#effects.broadcast(this.#others, { type: "prepareRequest" });\n`, replace: "" }],
    caughtBy: ["converged", "liveness", "durable"],
    bound: 50,
  },
  {
    id: "O-4",
    protocol,
    what: "a follower's promise is not journaled",
    edits: [
      {
        file,
        find: `this.#promised = ballot;\n      this.#effects.persist({ type: "promised", ballot });`,
        replace: "this.#promised = ballot;",
      },
    ],
    caughtBy: order,
    bound: 50,
  },
  {
    id: "O-5",
    protocol,
    what: "a replica is elected though it hears no majority",
    edits: [
      {
        file: ble,
        find: "if (quorumConnected && ballot > this.#highestCandidate)",
        replace: "if (ballot > this.#highestCandidate)",
      },
    ],
    caughtBy: ["liveness"],
    bound: null,
    schedule: {
      file: "test/protocols/omnipaxos/ble.test.ts",
      test: "a leader that is heard but has lost its majority is no candidate: who hears a majority takes over",
    },
    why: "all links heal in the end, and no checker limits the outage during a cut",
  },
  {
    id: "O-6",
    protocol,
    what: "a vote overtakes its record on the way to disk",
    edits: [
      {
        file,
        find: `this.#effects.send(from, { type: "accepted", ballot, length: slot + 1 });`,
        replace: `this.#effects.ahead.send(from, { type: "accepted", ballot, length: slot + 1 });`,
      },
    ],
    caughtBy: order,
    bound: 1000,
  },
  {
    id: "O-7",
    protocol,
    what: "a follower appends an accept behind a gap",
    edits: [{ file, find: "    if (slot > this.#log.length) return this.#recover(from);\n", replace: "" }],
    caughtBy: order,
    bound: 300,
    schedule: {
      file: "test/protocols/omnipaxos/sequence-paxos.test.ts",
      test: "a gap in the accepts shows that something was lost, before the link says so",
    },
  },
  {
    id: "O-8",
    protocol,
    what: "a follower takes accepts of a round that is over",
    edits: [
      {
        file,
        find: `MessageOf<"accept">): void {\n    if (!this.#isFollowing(ballot, slot + 1, 0)) return;`,
        replace: `MessageOf<"accept">): void {\n    if (this.leads || this.#phase !== "accept") return;`,
      },
    ],
    caughtBy: [...order, "liveness"],
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "O-9",
    protocol,
    what: "a follower's log of an older round is kept as far as it is long, not as far as it is decided",
    edits: [
      {
        file: leader,
        find: "  return promise.decided;",
        replace: "  return Math.min(promise.length, adopted.length);",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "O-10",
    protocol,
    what: "a slot is decided with one acceptor fewer than a majority",
    edits: [
      {
        file: leader,
        find: "if (replicas >= this.#quorums.accept) chosen = length;",
        replace: "if (replicas >= this.#quorums.accept - 1) chosen = length;",
      },
    ],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "O-11",
    protocol,
    what: "a follower that has promised a round in its recovery still takes that round's accepts, and then an AcceptSync without them",
    edits: [
      {
        file,
        find: `MessageOf<"accept">): void {\n    if (!this.#isFollowing(ballot, slot + 1, 0)) return;`,
        replace: `MessageOf<"accept">): void {\n    if (ballot !== this.#promised || this.leads) return;`,
      },
      { file, find: "Math.max(0, kept - start)", replace: "0" },
    ],
    caughtBy: order,
    bound: 100,
  },
  {
    id: "O-12",
    protocol,
    what: "a leader is content with the promises of one replica fewer than a majority",
    edits: [
      {
        file: leader,
        find: "promises.size < this.#quorums.prepare)",
        replace: "promises.size < this.#quorums.prepare - 1)",
      },
    ],
    caughtBy: order,
    bound: 1000,
  },
  {
    id: "O-13",
    protocol,
    what: "an AcceptSync to an earlier promise takes back what was accepted in its round since",
    edits: [{ file, find: "Math.max(0, kept - start)", replace: "0" }],
    caughtBy: order,
    bound: 100,
    schedule: {
      file: "test/protocols/omnipaxos/sequence-paxos.test.ts",
      test: "an AcceptSync to an earlier promise of the round takes nothing back",
    },
  },
  {
    id: "O-14",
    protocol,
    what: "a leader counts acceptances of its earlier rounds",
    edits: [
      {
        file: leader,
        find: `MessageOf<"accepted">): void {\n    const state = this.#state;\n    if (ballot !== this.#ballot || state.phase`,
        replace: `MessageOf<"accepted">): void {\n    const state = this.#state;\n    if (state.phase`,
      },
    ],
    caughtBy: order,
    bound: 100,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/omnipaxos/sequence-paxos.test.ts",
      test: "acceptances of another round do not count",
    },
  },
  {
    id: "O-15",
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
    schedule: { file: "test/protocols/trimming.test.ts", test: "omnipaxos what it tells waits for its journal" },
    why: "all replicas must have told, and one lose what it told, within the time that its disk takes",
  },
  {
    id: "O-16",
    protocol,
    what: "what was accepted behind a part that is learned goes",
    edits: [
      smallSync,
      {
        file: log,
        find: "    this.#overwrite(from, chosen);\n",
        replace: "    this.#commands.truncate(from);\n    this.#overwrite(from, chosen);\n",
      },
    ],
    set: small,
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/omnipaxos/learning.test.ts",
      test: "what a follower has accepted behind a part stays accepted: it may be chosen",
    },
    why: "the leader that adopted it must be gone before a majority has accepted it again",
  },
  {
    id: "O-17",
    protocol,
    what: "who learns a part of a round's log is in that round",
    edits: [
      smallSync,
      {
        file: fetch,
        find: "log.learn(log.decided, commands);",
        replace: "{ log.learn(log.decided, commands); log.enter(this.#ballot, log.length, []); }",
      },
    ],
    set: small,
    caughtBy: order,
    bound: 300,
  },
  {
    id: "O-18",
    protocol,
    what: "a new leader does without its own promise",
    edits: [{ file, find: "    this.#effects.send(this.#env.self, this.#promise([]));\n", replace: "" }],
    caughtBy: ["invariants"],
    bound: 50,
  },
  {
    id: "O-19",
    protocol,
    what: "a follower appends an accept that comes twice a second time",
    edits: [{ file, find: "    if (slot < this.#log.length) return; // This is a duplicate.\n", replace: "" }],
    caughtBy: [...order, "exactlyOnce"],
    bound: 300,
  },
  {
    id: "O-20",
    protocol,
    what: "a new leader takes for decided what a promise says to be accepted",
    edits: [
      {
        file: leader,
        find: "for (const { decided } of promises.values()) if",
        replace: "for (const { length: decided } of promises.values()) if",
      },
    ],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/omnipaxos/prepare-phase.test.ts",
      test: "a new leader executes at once what a promise says to be decided, and tells followers with the AcceptSync",
    },
    why: "what is accepted mostly comes to be decided",
  },
  {
    id: "O-21",
    protocol,
    what: "a follower that has fetched what it lacked does not promise again",
    edits: [smallSync, { file, find: "    this.#effects.send(leader, this.#promise([]));\n", replace: "" }],
    caughtBy: ["converged", "liveness", "durable"],
    bound: 100,
  },
  {
    id: "O-22",
    protocol,
    what: "a follower that was slow once is left out for good",
    edits: [
      ...smallWindow,
      { file: leader, find: "    if (length === state.leftOutAt[from]) this.onPrepareRequest(from);\n", replace: "" },
    ],
    caughtBy: ["converged", "liveness", "durable"],
    bound: 100,
  },
  {
    id: "OM-1",
    protocol,
    what: "a new leader that fetches the log to adopt from a follower, and hears no more of that one, adopts the next best of the same majority",
    edits: [
      {
        file: leader,
        find: "    this.#state.promises.delete(follower);\n",
        replace:
          "    const gone = this.#state.promises.get(follower);\n    if (gone !== undefined) this.#state.promises.set(follower, { ...gone, acceptedRound: 0, length: 0, decided: 0, suffix: [] });\n",
      },
    ],
    set: small,
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/omnipaxos/log-fetch.test.ts",
      test: "a leader whose only donor is gone waits for another majority: what is chosen may be there alone",
    },
    why: "a link must break within a few round trips of an election, and a replica be back that lacks nothing",
  },
  {
    id: "O-23",
    protocol,
    what: "a round is journaled before the log that belongs to it, so a crash can come between the two records",
    edits: [
      {
        file: "protocols/omnipaxos/log.ts",
        find: 'this.#effects.persist({ type: "synchronized", ballot, from, suffix });',
        replace: `this.#effects.persist({ type: "synchronized", ballot, from, suffix: [] });
    this.#effects.persist({ type: "synchronized", ballot, from, suffix });`,
      },
    ],
    caughtBy: order,
    bound: 100,
    limits: { mode: "short" },
  },
];
