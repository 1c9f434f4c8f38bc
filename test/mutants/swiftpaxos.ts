/** Mutants of SwiftPaxos. */
import type { Edit, Mutant } from "./mutant.ts";

const protocol = "swiftpaxos";
const edit = (file: string, find: string, replace: string): Edit => ({
  file: `protocols/swiftpaxos/${file}.ts`,
  find,
  replace,
});
const inNormal = (test: string) => ({ file: "test/protocols/swiftpaxos/commit.test.ts", test });
const inRecovery = (test: string) => ({ file: "test/protocols/swiftpaxos/recovery.test.ts", test });
/** A client has accepted a result that the log does not bear out. */
const result = ["reads", "linearizable", "exactlyOnce", "durable"] as const;
const order = ["agreement", "ledger", "converged", "invariants", ...result] as const;

const ignoreProposals = edit("replica", "for (const entry of maybeFast) {", "for (const entry of []) {");

export const swiftpaxos: readonly Mutant[] = [
  {
    id: "SW-1",
    protocol,
    what: "a follower still votes in its old ballot after it has answered NewLeader",
    edits: [
      edit(
        "replica",
        "    if (this.#follower !== null) return this.#follower.onPropagate(entry);",
        `    if (this.#follower !== null) return this.#follower.onPropagate(entry);
    if (!this.#state.isNormal)
      this.#effects.vote(command, { type: "fastAck", ballot: this.#state.synced, path: this.#state.paths.of(entry).hash });`,
      ),
    ],
    caughtBy: result,
    bound: null,
    schedule: inRecovery("a follower that has answered NewLeader votes no more in the old ballot"),
  },
  {
    id: "SW-2",
    protocol,
    what: "the leader's FastAck is taken before those of its dependencies",
    edits: [
      edit("replica", "|| message.slot > length) {", ") {"),
      edit("replica", "slot === length", "slot >= length"),
    ],
    caughtBy: order,
    bound: 20,
    limits: { mode: "steps" },
    schedule: inNormal("a follower accepts no command before the leader's earlier ones"),
  },
  {
    id: "SW-3",
    protocol,
    what: "recovery counts the replies of a lower cbal",
    edits: [edit("recovery", "synced === highest", "synced <= highest")],
    caughtBy: order,
    bound: 50,
    limits: { mode: "steps" },
    schedule: inRecovery("a longer log of a lower cbal does not count"),
  },
  {
    id: "SW-4",
    protocol,
    what: "a new leader's optimistic results leave out the commands that it has recovered",
    edits: [
      edit(
        "leader",
        "while (this.#speculated < slot) this.#effects.speculate(log.at(this.#speculated++)!.command);",
        "this.#speculated = slot;",
      ),
    ],
    caughtBy: result,
    bound: 20,
    limits: { mode: "steps" },
    schedule: inRecovery("optimistic results include the recovered commands"),
  },
  {
    id: "SW-5",
    protocol,
    what: "a compacted journal records the ballot that was joined as cbal",
    edits: [edit("state", 'type: "synced", ballot: synced,', 'type: "synced", ballot,')],
    caughtBy: order,
    bound: null,
    schedule: inRecovery("a restart keeps cbal apart from the ballot that was joined"),
  },
  {
    id: "SW-6",
    protocol,
    what: "recovery ignores proposals, so their requests are ordered anew",
    edits: [ignoreProposals],
    caughtBy: result,
    bound: 150,
    limits: { mode: "steps" },
    schedule: inRecovery("commands of the fast path keep their order although only proposals remain"),
  },
  {
    id: "SW-7",
    protocol,
    what: "proposals are dropped with their ballot",
    edits: [ignoreProposals, edit("replica", "this.#follower?.unordered ?? []", "[]")],
    caughtBy: ["durable"],
    bound: 20,
    limits: { mode: "steps" },
    workload: "conflict",
  },
  {
    id: "SW-8",
    protocol,
    what: "recovery appends proposals in the wrong order",
    edits: [edit("recovery", "a.path.depth - b.path.depth", "b.path.depth - a.path.depth")],
    caughtBy: result,
    bound: 50,
    limits: { mode: "steps" },
    schedule: inRecovery("commands of the fast path keep their order although only proposals remain"),
  },
  {
    id: "SW-9",
    protocol,
    what: "a client compares only direct dependencies",
    edits: [
      edit(
        "paths",
        "sum(dependencies, depth)), depth",
        "dependencies) % 2 ** 26 + (request % 2 ** 26) * 2 ** 26, depth",
      ),
      edit("paths", "state.write = hash;", "state.write = Math.floor(hash / 2 ** 26);"),
      edit("paths", "sum(state.reads, hash)", "sum(state.reads, Math.floor(hash / 2 ** 26))"),
    ],
    caughtBy: result,
    bound: null,
    schedule: inNormal("Figure 2: equal direct dependencies are not enough"),
  },
  {
    id: "SW-10",
    protocol,
    what: "any majority is a fast quorum",
    edits: [edit("quorums", "4 * sizeOf(voters) > 3 * replicas", "2 * sizeOf(voters) > replicas")],
    caughtBy: result,
    bound: null,
    set: { fastQuorum: "any" },
    schedule: inNormal("any: more than three quarters of the replicas must agree"),
  },
  {
    id: "SW-11",
    protocol,
    what: "a proposal is not journaled",
    edits: [edit("state", 'this.#change({ type: "preAccepted"', 'this.#apply({ type: "preAccepted"')],
    caughtBy: result,
    bound: 50,
    limits: { mode: "steps" },
    schedule: inRecovery("proposals survive a restart"),
  },
  {
    id: "SW-12",
    protocol,
    what: "a client counts SlowAcks of other ballots",
    edits: [edit("client", '"slowAck" && vote.ballot === ballot', '"slowAck"')],
    caughtBy: result,
    bound: 50,
    limits: { mode: "steps" },
    schedule: inRecovery("votes of a new ballot do not confirm the old leader's result"),
  },
  {
    id: "SW-13",
    protocol,
    what: "a read does not depend on the last write",
    edits: [edit("paths", "? state.write : sum", "? 0 : sum"), edit("paths", "? state.writeDepth :", "? 0 :")],
    caughtBy: result,
    bound: null,
    schedule: inNormal("reads commute with each other, and not with a write"),
  },
  {
    id: "SW-14",
    protocol,
    what: "votes do not wait for the journal",
    edits: [
      { file: "src/cluster/engine/multicast.ts", find: "barrier === 0 && this.#held.length === 0", replace: "true" },
    ],
    caughtBy: result,
    bound: null,
    schedule: {
      file: "test/cluster/engine/multicast.test.ts",
      test: "votes and speculative results wait for earlier records",
    },
  },
  {
    id: "SW-15",
    protocol,
    what: "a follower takes its oldest unordered request for the one that the leader has named",
    edits: [edit("follower", "this.#unordered.get(entry.request)?.entry", "this.unordered[0]")],
    caughtBy: order,
    bound: 20,
    limits: { mode: "steps" },
    schedule: inNormal("a follower does not take another request on the same key for the one that is named"),
  },
  {
    id: "SW-16",
    protocol,
    what: "a follower waits for a named request for ever",
    edits: [edit("catch-up", "    this.#fetchOverdue();\n", "")],
    caughtBy: ["converged"],
    bound: null,
    schedule: inNormal("a follower fetches a lost request after half an election timeout, and keeps its paths"),
  },
];
