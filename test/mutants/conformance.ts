/** Mistakes that fixed cases of `paxbench test` must find, because a user's protocol has no other schedules. */
import type { Edit, Mutant } from "./mutant.ts";

/** Returns a maker of mutants that fail this test, which runs one case of the suite. */
const failing =
  (test: string, ...caughtBy: Mutant["caughtBy"]) =>
  (id: string, protocol: string, what: string, ...edits: Edit[]): Mutant => ({
    id,
    protocol,
    what,
    edits,
    caughtBy,
    bound: null,
    schedule: { file: "test/mutants/conformance.simulation.test.ts", test: `${protocol} ${test}` },
  });

const takeover = failing("survives the death of a new leader", "agreement", "durable", "invariants");
const indexRead = failing("serves index reads that overlap", "reads");
const leaseRead = failing("serves lease reads that overlap", "reads");
const quorumRead = failing("serves quorum reads that overlap", "reads");
const change = failing("replaces its members", "invariants", "liveness");
const transfer = failing("transfers its leadership", "liveness");
const snapshot = failing("shortens its journal", "durable");

const before = (file: string, find: string, added: string): Edit => ({ file, find, replace: `${added}\n${find}` });
const after = (file: string, find: string, added: string): Edit => ({ file, find, replace: `${find}\n${added}` });

const reads = "src/sdk/kit/reads.ts";
const quorumReads = "src/sdk/kit/quorum-reads.ts";
const onRequest = "  onRequest(command: Command): void {";

const joinedRound = before(
  "src/sdk/kit/read-index.ts",
  "this.#requests.push({ from, read, round: this.#round + 1, since: now });",
  "if (this.hasRequests && !this.#isRoundDue) return void this.#requests.push({ from, read, round: this.#round, since: now });",
);

export const conformance: readonly Mutant[] = [
  takeover("CS-1", "omnipaxos", "an AcceptSync lacks a part of the adopted log", {
    file: "protocols/omnipaxos/leader.ts",
    find: "Math.max(partEnd, state.enteredAt)",
    replace: "partEnd",
  }),
  takeover("CS-2", "omnipaxos", "an AcceptSync has at most 64 entries of the adopted log", {
    file: "protocols/omnipaxos/leader.ts",
    find: "Math.max(partEnd, state.enteredAt)",
    replace: "Math.max(partEnd, Math.min(from + 64, state.enteredAt))",
  }),
  takeover(
    "CS-3",
    "raft",
    "a follower that has a part of a leader's log votes and campaigns as if its log ended in that leader's term",
    before("protocols/raft/replica.ts", "const matchIndex = prevLogIndex + entries.length;", "this.syncedIn = term;"),
    {
      file: "protocols/raft/replica.ts",
      find: "!this.log.isMoreUpToDateThan(lastLogIndex, lastLogTerm);",
      replace: "lastLogTerm >= (this.syncedIn ?? 0) && !this.log.isMoreUpToDateThan(lastLogIndex, lastLogTerm);",
    },
    {
      file: "protocols/raft/replica.ts",
      find: "term, lastLogIndex, lastLogTerm, transfer });",
      replace: "term, lastLogIndex, lastLogTerm: Math.max(lastLogTerm, this.syncedIn ?? 0), transfer });",
    },
    {
      file: "protocols/raft/extensions.ts",
      find: "lastLogTerm: server.log.lastTerm,",
      replace: "lastLogTerm: Math.max(server.log.lastTerm, server.syncedIn ?? 0),",
    },
  ),
  takeover(
    "CS-4",
    "multipaxos",
    "a candidate adopts only the proposals of the highest ballot, as if its leader had repeated all earlier ones",
    before(
      "protocols/multipaxos/leader.ts",
      "let end = decided;",
      `const top = Math.max(...accepted.values().map((entry) => entry.ballot));
      for (const entry of accepted.values()) if (entry.ballot < top) accepted.delete(entry.slot);`,
    ),
  ),
  indexRead("CS-5", "omnipaxos", "an index read joins a confirmation that is already in flight", joinedRound),
  indexRead("CS-6", "omnipaxos", "the same in a protocol without leadership transfer", joinedRound, {
    file: "protocols/omnipaxos/index.ts",
    find: "transfersLeadership: true",
    replace: "transfersLeadership: false",
  }),
  indexRead(
    "CS-7",
    "raft",
    "a follower uses the leader's reply for reads that arrived after its request",
    after(
      reads,
      "read.position = position;",
      `if (read.leader !== this.#env.self) for (const later of this.#open.values())
        if (later !== read && !this.#behind.has(later)) this.#answerOnceExecuted(Object.assign(later, { position }));`,
    ),
  ),
  quorumRead(
    "CS-8",
    "multipaxos",
    "a quorum's replies count for later reads of the same keys",
    before(
      reads,
      "if (this.#log.canElect(read.replied))",
      `for (const later of this.#open.values())
        if (later.since > read.since && !hasReplica(later.replied, from) && String(later.command.keys) === String(read.command.keys))
          this.#onAcceptedUpTo(from, { read: later.command.id, position });`,
    ),
  ),
  quorumRead(
    "CS-9",
    "atlas",
    "the same without a leader",
    after(
      quorumReads,
      "this.#behind.set(message.read, read);",
      `for (const [id, later] of this.#asking)
        if (String(later.command.keys) === String(read.command.keys) && this.#asking.delete(id))
          this.#behind.set(id, { ...later, positions: read.positions });`,
    ),
  ),
  leaseRead("CS-10", "raft", "lease reads are declared, but never use the lease", {
    file: reads,
    find: "leased && this.#lease.want()",
    replace: "false",
  }),
  change(
    "CS-11",
    "omnipaxos",
    "a change of members throws",
    after(
      "protocols/omnipaxos/replica.ts",
      onRequest,
      'if (wantedMembers(command) !== null) throw new Error("unfinished");',
    ),
  ),
  change("CS-12", "raft", "every change of members is rejected", {
    file: "protocols/raft/leader.ts",
    find: "else this.#startChange(command, members);",
    replace: "else this.#effects.reject(command);",
  }),
  transfer("CS-13", "raft", "a leader ignores requests to transfer its leadership", {
    file: "src/sdk/kit/leadership-transfer.ts",
    find: "this.#wanted = successor;",
    replace: "",
  }),
  snapshot("CS-14", "raft", "snapshots are declared, but the compacted journal keeps every command", {
    file: "protocols/raft/index.ts",
    find: "export default defineProtocol(",
    replace: `export default ((raft) => ({ ...raft, create(env, effects, options) {
      const journal = [];
      const persist = (record) => (journal.push(record), effects.persist(record));
      const get = (_, name) => name === "persist" ? persist : (effects[name].bind?.(effects) ?? effects[name]);
      const replica = raft.create(env, new Proxy({}, { get }), options);
      const restore = replica.restore.bind(replica);
      replica.restore = (records) => { for (const record of records) journal.push(record); restore([...journal]); };
      return Object.assign(replica, { compacted: () => [...journal] });
    } }))(`,
  }),
  indexRead("CS-15", "raft", "a new leader serves index reads before its first commit, as in RD-1", {
    file: "protocols/raft/services.ts",
    find: "log.termAt(committed.index) === server.currentTerm",
    replace: "true",
  }),
  indexRead("CS-16", "omnipaxos", "a follower confirms a leader although it has promised a higher ballot", {
    file: "src/sdk/kit/read-index.ts",
    find: "if (ballot >= this.#log.ballot()) ",
    replace: "",
  }),
  leaseRead(
    "CS-17",
    "raft",
    "a leader keeps its lease during a transfer, and followers vote for its successor at once",
    { file: "src/sdk/kit/leadership-transfer.ts", find: "leadership.reads.giveUpLease();", replace: "" },
    {
      file: "protocols/raft/extensions.ts",
      find: "return server.services.withholdsVote(",
      replace: "return !message.transfer && server.services.withholdsVote(",
    },
  ),
];
