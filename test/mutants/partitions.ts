/** Mistakes in partitions, in moves of ranges, and in the clients and agents that follow them. */
import type { CaseLimits } from "../../src/extras/fuzz/case.ts";
import type { Edit, Mutant } from "./mutant.ts";

const table = "src/cluster/engine/range-table.ts";
const router = "src/cluster/engine/range-router.ts";
const calls = "src/cluster/engine/move-calls.ts";
const shard = "src/cluster/engine/shard.ts";
const client = "src/cluster/client/routed-client.ts";
const mover = "src/cluster/client/mover.ts";
const agent = "src/cluster/client/agent.ts";

const mutant = (
  id: string,
  what: string,
  caughtBy: Mutant["caughtBy"],
  edits: readonly Edit[],
  { protocol = "raft", bound = 200, ...limits }: CaseLimits & Partial<Pick<Mutant, "protocol" | "bound">> = {},
): Mutant => ({ id, protocol, what, edits, caughtBy, bound, limits: { partitions: 2, ...limits } });

export const partitions: readonly Mutant[] = [
  mutant(
    "PM-1",
    "a group goes on serving a range that it has given away",
    ["durable", "linearizable", "reads"],
    [{ file: table, find: "this.shards[range] = after;", replace: "this.shards[range] = after ?? before;" }],
  ),
  mutant(
    "PM-2",
    "a group answers reads beside the log from a range that it has given away",
    ["linearizable", "reads"],
    [
      {
        file: table,
        find: "this.shards[range] = after;",
        replace: "this.shards[range] = after;\n    this.latest[range] = after ?? this.latest[range];",
      },
      {
        file: table,
        find: "  readonly #host: RangeHost;",
        replace: "  readonly latest = [];\n  readonly #host: RangeHost;",
      },
      {
        file: router,
        find: "const shard = this.#shardOf(request.client);",
        replace: "const shard = this.#table.latest[request.client % this.#count];",
      },
    ],
    { readBy: "index" },
  ),
  mutant(
    "PM-3",
    "a range moves without its sessions",
    ["durable", "exactlyOnce"],
    [
      { file: table, find: "shard.writeRest(writer);", replace: "shard.writeRest(writer, canonical);" },
      {
        file: shard,
        find: "writeRest(writer: Writer): void {",
        replace: "writeRest(writer: Writer, moves = false): void {",
      },
      {
        file: shard,
        find: "this.#sessions.write(writer);",
        replace: "(moves ? new Sessions() : this.#sessions).write(writer);",
      },
    ],
  ),
  mutant(
    "PM-4",
    "a client keeps its first map",
    ["liveness"],
    [{ file: client, find: " || map.version > view.known.map.version", replace: "" }],
  ),
  mutant(
    "PM-5",
    "a client gives its request a new sequence number at the next owner",
    ["durable", "linearizable"],
    [
      {
        file: client,
        find: "    this.#aim();\n    this.sendFirst(now);",
        replace:
          "    if (this.#isDisplaced) this.open = this.session.request(this.open.operation);\n    this.#aim();\n    this.sendFirst(now);",
      },
    ],
  ),
  mutant(
    "PM-6",
    "a scan ends with its first range",
    ["linearizable"],
    [{ file: client, find: "&& limit > 0 ? {", replace: "&& limit < 0 ? {" }],
  ),
  mutant(
    "PM-7",
    "the freeze of a range is not ordered with its requests",
    ["ledger"],
    [{ file: calls, find: 'call.type === "freeze" || ', replace: "" }],
    { protocol: "epaxos" },
  ),
  mutant(
    "PM-8",
    "the last part of a range is not ordered with its requests",
    ["ledger", "converged", "durable"],
    [{ file: calls, find: '(call.type === "load" && ', replace: "(false && " }],
    { protocol: "epaxos" },
  ),
  mutant(
    "PM-9",
    "a group obeys the freeze of an earlier move",
    ["ledger", "liveness", "invariants"],
    [{ file: table, find: " && slot.epoch === epoch - 1", replace: "" }],
    { mode: "steps" },
  ),
  mutant(
    "PM-10",
    "a group that has dropped a range accepts the parts of an earlier move",
    ["ledger", "converged", "invariants", "linearizable", "liveness"],
    [{ file: table, find: "slot.epoch < epoch) {", replace: 'slot.type === "dropped") {' }],
    { mode: "steps" },
  ),
  mutant(
    "PM-11",
    "a group appends a part that it already has",
    ["invariants"],
    [{ file: table, find: "if (offset !== slot.length)", replace: "if (offset > slot.length)" }],
  ),
  mutant(
    "PM-12",
    "the target serves a range after its first part",
    ["invariants"],
    [{ file: table, find: "    if (slot.length < image.length) return wanting(slot.length);\n", replace: "" }],
  ),
  mutant(
    "PM-13",
    "the manager names the new owner after the first part",
    ["liveness"],
    [{ file: mover, find: 'while (wanted.type === "loading") {', replace: 'if (wanted.type === "loading") {' }],
  ),
  mutant(
    "PM-14",
    "a snapshot omits the frozen ranges",
    ["liveness", "converged", "ledger", "invariants"],
    [
      {
        file: table,
        find: "write(writer, stored);",
        replace: 'write(writer, stored.filter(({ type }) => type !== "frozen"));',
      },
    ],
  ),
  mutant(
    "PM-15",
    "a snapshot omits the parts that have arrived",
    ["liveness", "ledger", "converged", "durable", "invariants"],
    [
      {
        file: table,
        find: "write(writer, stored);",
        replace: 'write(writer, stored.filter(({ type }) => type !== "loading"));',
      },
    ],
  ),
  mutant(
    "PM-16",
    "a snapshot omits that a range was given away",
    ["converged", "invariants"],
    [
      {
        file: table,
        find: "write(writer, stored);",
        replace: 'write(writer, stored.filter(({ type }) => type !== "dropped"));',
      },
    ],
  ),
  mutant(
    "PM-17",
    "each replica encodes a frozen range in its own order of keys",
    ["ledger"],
    [{ file: table, find: "imageOf(shard, true)", replace: "imageOf(shard, false)" }],
    { protocol: "epaxos" },
  ),
  mutant(
    "PM-18",
    "a mover overwrites the map without comparing it",
    ["liveness", "invariants"],
    [{ file: mover, find: 'type: "cas", key: mapKey, expected: stored,', replace: 'type: "put", key: mapKey,' }],
  ),
  mutant(
    "PM-19",
    "no node continues a move whose mover has crashed",
    ["liveness"],
    [{ file: agent, find: "      this.#lane(range).run(this.#mover(range).takeOver(entry));\n", replace: "" }],
  ),
  mutant(
    "PM-20",
    "an agent uses its old sessions after a restart",
    ["liveness", "exception", "invariants"],
    [{ file: agent, find: "(start * maxLanes + index)", replace: "index" }],
  ),
];
