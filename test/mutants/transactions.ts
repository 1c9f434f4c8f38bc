/** Mistakes in two-phase commit, in snapshot reads, and in the use of TrueTime. */
import type { CaseLimits } from "../../src/extras/fuzz/case.ts";
import type { Edit, Mutant } from "./mutant.ts";

const coordinator = "src/cluster/client/transactions/coordinator.ts";
const client = "src/cluster/client/transactions/client.ts";
const wait = "src/cluster/client/transactions/wait.ts";
const closer = "src/cluster/client/transactions/closer.ts";
const machine = "src/cluster/machines/kv/machine.ts";
const participant = "src/cluster/machines/kv/participant.ts";
const decisions = "src/cluster/machines/kv/decisions.ts";
const locks = "src/cluster/machines/kv/locks.ts";

const mutant = (
  id: string,
  what: string,
  caughtBy: Mutant["caughtBy"],
  edits: readonly Edit[],
  {
    protocol = "raft",
    workload,
    bound = 300,
    ...limits
  }: CaseLimits & Partial<Pick<Mutant, "protocol" | "workload" | "bound">> = {},
): Mutant => ({
  id,
  protocol,
  workload,
  what,
  edits,
  caughtBy,
  bound,
  limits: { partitions: 2, transactions: "all", ...limits },
});

/** The history shows these mistakes. With a workload that has a model, the check of transactions finds them. */
const inHistory = ["linearizable", "serializable"] as const;
const snapshots = { readBy: "snapshot" } as const;

/** Leaves a part of the participant's state out of the image in which its range moves, or out of snapshots. */
const omitting = (part: "locks" | "decisions", from: "moves" | "snapshots"): Edit[] => [
  {
    file: machine,
    find: "this.#participant?.write(writer);",
    replace: `this.#participant?.write(writer, ${from === "moves" ? "" : "!"}canonical);`,
  },
  { file: participant, find: "write(writer: Writer): void {", replace: "write(writer: Writer, omits): void {" },
  {
    file: participant,
    find: "stored.write(writer, this.#state);",
    replace: `stored.write(writer, omits ? { ...this.#state, ${part}: [] } : this.#state);`,
  },
];

export const transactions: readonly Mutant[] = [
  mutant("TX-1", "the outcome is told before it is logged", inHistory, [
    {
      file: coordinator,
      find: "const commit = decisionIn((yield [{ range: first.range, operation: decide }])[0]!);",
      replace: "this.#host.later({ range: first.range, operation: decide }, () => {});\nconst commit = time;",
    },
  ]),
  mutant(
    "TX-2",
    "a participant forgets its locks when it becomes leader",
    [...inHistory, "converged", "ledger", "invariants"],
    [
      {
        file: "src/cluster/engine/engine.ts",
        find: "  note(note: Note, value?: number): void {",
        replace: `  note(note: Note, value?: number): void {
    if (note === "leader") for (const range of [0, 1]) this.machineOf(range)?.forgetLocks?.();`,
      },
      {
        file: machine,
        find: "  get closedTime(): number {",
        replace: "  forgetLocks() {\n    this.#participant?.locks.clear();\n  }\n\n  get closedTime(): number {",
      },
      {
        file: locks,
        find: "  get isEmpty(): boolean {",
        replace: "  clear() {\n    this.#byKey.clear();\n  }\n\n  get isEmpty(): boolean {",
      },
    ],
  ),
  mutant("TX-3", "a timeout is taken for an abort after a participant has prepared", inHistory, [
    {
      file: coordinator,
      find: "wait.victims();\n      if (victims.length > 0)",
      replace: `wait.victims();
      const late = victims.filter((victim) => isOlder(victim.ticket, ticket));
      if (late.length > 0) yield late.map((each) => resolveCall(each.ticket, null, each.range, gets(each.keys)));
      else if (victims.length > 0)`,
    },
    {
      file: coordinator,
      find: "yield* removeLocks(victims);\n      else yield backoffAfter",
      replace: `yield victims.map((each) => resolveCall(each.ticket, null, each.range, gets(each.keys)));
      else yield backoffAfter`,
    },
  ]),
  mutant(
    "TX-4",
    "a write skips its commit wait",
    inHistory,
    [{ file: client, find: "Math.max(outcome.time, began)", replace: "0" }],
    snapshots,
  ),
  mutant(
    "TX-5",
    "a read does not wait for the time of a write that it has seen",
    inHistory,
    [{ file: client, find: "this.isRead ? outcome.time :", replace: "this.isRead ? 0 :" }],
    { ...snapshots, workload: "list-append", times: { epsilon: 200_000, staleness: 0 }, mode: "steps" },
  ),
  mutant(
    "TX-6",
    "a replica answers a read before its time is closed",
    inHistory,
    [{ file: "src/cluster/engine/shard.ts", find: "(this.machine.closedTime ?? Infinity) < time", replace: "false" }],
    snapshots,
  ),
  mutant(
    "TX-7",
    "a snapshot read ignores prepared writes",
    inHistory,
    [{ file: participant, find: "this.locks.blocking(accesses, time);", replace: "[];" }],
    { ...snapshots, workload: "bank" },
  ),
  mutant(
    "TX-8",
    "a replica answers a read whose versions it has dropped",
    inHistory,
    [{ file: participant, find: "if (time < horizon)", replace: "if (false)" }],
    { ...snapshots, workload: "bank", mode: "steps" },
  ),
  mutant(
    "TX-9",
    "a transaction commits at the time that its coordinator has prepared, although another participant's is later",
    inHistory,
    [{ file: coordinator, find: "Math.max(...votes.map((vote) => vote?.time ?? 0))", replace: "votes[0]?.time ?? 0" }],
    { ...snapshots, workload: "list-append" },
  ),
  mutant(
    "TX-10",
    "closing a time is not ordered with the writes",
    [...inHistory, "ledger", "converged"],
    [{ file: closer, find: "exclusive: true", replace: "exclusive: false" }],
    { ...snapshots, protocol: "epaxos" },
  ),
  mutant("TX-11", "a range moves without its locks", ["ledger"], omitting("locks", "moves")),
  mutant("TX-12", "a range moves without its decisions", ["ledger"], omitting("decisions", "moves")),
  mutant("TX-13", "a snapshot omits the locks", [...inHistory, "converged", "ledger"], omitting("locks", "snapshots")),
  mutant(
    "TX-14",
    "a commit is forgotten before its participants have applied it",
    inHistory,
    [{ file: decisions, find: "!forget.includes(each.attempt)", replace: "each.attempt > attempt" }],
    { workload: "list-append" },
  ),
  mutant("TX-15", "an attempt may commit after another client was told that it has aborted", inHistory, [
    {
      file: decisions,
      find: "decided: Math.max(before.decided, attempt)",
      replace: "decided: commit === null ? before.decided : Math.max(before.decided, attempt)",
    },
  ]),
  mutant(
    "TX-16",
    "a transaction takes no locks for its reads",
    ["serializable"],
    [{ file: locks, find: "!(writes || held.writes)", replace: "!held.writes" }],
    { workload: "list-append" },
  ),
  mutant(
    "TX-17",
    "a read beside the log ignores locks",
    [...inHistory, "reads"],
    [
      {
        file: machine,
        find: "OperationResult {\n    const refusal = this.#refusalOf(operation);",
        replace: "OperationResult {\n    const refusal = null;",
      },
    ],
    { readBy: "index", workload: "bank" },
  ),
  mutant(
    "TX-18",
    "nobody removes the locks of a dead client",
    ["liveness"],
    [
      { file: coordinator, find: " || this.#isOverdue(other, now, timeout)", replace: "" },
      { file: wait, find: " && !this.#isDead(since)", replace: "" },
    ],
  ),
  {
    id: "TX-19",
    protocol: "raft",
    what: "a part keeps its vote although it has given way to an older transaction",
    edits: [
      {
        file: coordinator,
        find: '"locked" ? undefined : reply',
        replace: '"locked" ? votes[ranges.indexOf(range)] : reply',
      },
    ],
    caughtBy: inHistory,
    bound: null,
    schedule: {
      file: "test/extras/serve/coordinator.test.ts",
      test: "a transaction does not commit while a renewed part has given way to an older one",
    },
  },
];
