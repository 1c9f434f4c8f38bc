import type { Mutant } from "./mutant.ts";

const file = "src/cluster/engine/engine.ts";
const shard = "src/cluster/engine/shard.ts";
const order = ["agreement", "durable", "ledger", "converged", "linearizable", "invariants"] as const;

/** What every protocol relies on, and no protocol's test can show to be right. */
export const engine: readonly Mutant[] = [
  {
    id: "R-18",
    protocol: "multipaxos",
    what: "a retry that comes through the log again takes effect again",
    edits: [
      {
        file: shard,
        find: "const isNew = !this.#sessions.executed(session, sequence);",
        replace: "const isNew = true;",
      },
    ],
    caughtBy: ["exactlyOnce", "ledger", "linearizable"],
    bound: 100,
  },
  {
    id: "R-18a",
    protocol: "raft",
    what: "sessions are forgotten where a retry is answered: it is proposed again, and executed",
    edits: [
      {
        file: shard,
        find: "const isNew = !this.#sessions.executed(session, sequence);",
        replace: "const isNew = true;",
      },
      {
        file: shard,
        find: "    if (session === undefined || !this.#sessions.executed(session, sequence)) return false;\n    this",
        replace: "    if (session === undefined || true) return false;\n    this",
      },
    ],
    caughtBy: ["exactlyOnce", "ledger", "linearizable"],
    bound: 100,
  },
  {
    id: "E-17",
    protocol: "epaxos",
    what: "of a client only the largest executed sequence is remembered, and smaller ones count as executed",
    edits: [
      {
        file: "src/cluster/engine/sessions.ts",
        find: "return this.#executed.has(session, sequence);",
        replace: "return this.#executed.highest(session) >= sequence;",
      },
    ],
    caughtBy: ["converged", "linearizable", "ledger", "liveness", "durable"],
    bound: 200,
  },
  {
    id: "X-1",
    protocol: "multipaxos",
    what: "no message waits for the journal",
    edits: [
      { file, find: "if (this.#persisted !== this.#durable) this.#held", replace: "if (false) this.#held" },
      { file, find: "if (this.#persisted === this.#durable) this.ahead", replace: "if (true) this.ahead" },
    ],
    caughtBy: [...order, "leaders"],
    bound: 1000,
    schedule: {
      file: "test/cluster/engine/engine.test.ts",
      test: "what is sent after a record waits for it; `ahead` does not",
    },
  },
  {
    id: "X-2",
    protocol: "raft",
    what: "a message leaves when all records but the last before it are durable",
    edits: [{ file, find: "this.#held.release(this.#durable);", replace: "this.#held.release(this.#durable + 1);" }],
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/cluster/engine/engine.test.ts",
      test: "each message leaves when the records before it are durable, in the order of sending",
    },
  },
  {
    id: "X-3",
    protocol: "multipaxos",
    what: "what a restarted replica executes from its journal does not reach the store",
    edits: [
      {
        file,
        find: "    this.#replica.restore(decoded(this.#protocol.records, journal));\n",
        replace:
          "    this.restoring = true;\n    this.#replica.restore(decoded(this.#protocol.records, journal));\n    this.restoring = false;\n",
      },
      {
        file,
        find: " === noop.id) return;\n",
        replace: " === noop.id || this.restoring) return;\n",
      },
    ],
    caughtBy: ["converged", "linearizable", "ledger"],
    bound: 100,
  },
  {
    id: "X-4",
    protocol: "raft",
    what: "a restarted replica names its commands from 1 on again",
    edits: [{ file, find: "firstCounterOf(settings)", replace: "1" }],
    caughtBy: ["exactlyOnce", "converged", "invariants"],
    bound: 100,
  },
  {
    id: "R-13",
    protocol: "multipaxos",
    what: "a read is answered from the state of the replica that it reaches",
    edits: [
      {
        file,
        find: "    const batch = this.#batcher.add(request, now);\n",
        replace:
          '    if (request.operation.type === "get") return this.#host.respond(request.client, request.sequence, this.machine.read(request.operation));\n    const batch = this.#batcher.add(request, now);\n',
      },
    ],
    caughtBy: ["linearizable", "durable"],
    bound: 20,
  },
  {
    id: "R-20",
    protocol: "raft",
    what: "a write is answered when it is proposed",
    edits: [
      {
        file,
        find: "    const batch = this.#batcher.add(request, now);\n",
        replace:
          '    if (request.operation.type === "put") this.#host.respond(request.client, request.sequence, { ok: true, value: null });\n    const batch = this.#batcher.add(request, now);\n',
      },
    ],
    caughtBy: ["linearizable", "reads", "durable"],
    bound: 20,
  },
  {
    id: "X-5",
    protocol: "raft",
    what: "a compare-and-swap swaps whatever is there",
    edits: [
      {
        file: "src/cluster/machines/kv/store.ts",
        find: "        if (!cells.equals(cell, operation.expected)) return notSwapped;\n",
        replace: "",
      },
    ],
    // With local reads the check of the history is named `reads`.
    caughtBy: ["linearizable", "reads"],
    bound: 20,
  },
  {
    id: "X-6",
    protocol: "raft",
    what: "what all but one replica have executed is forgotten",
    edits: [
      {
        file: "src/sdk/kit/watermark.ts",
        find: "return lowest;",
        replace: "return this.#reached.toSorted((a, b) => a - b)[1] ?? lowest;",
      },
    ],
    set: { trim: "1" },
    caughtBy: [...order, "liveness"],
    bound: 100,
  },
  {
    id: "X-7",
    protocol: "raft",
    what: "a client is told of a rejection while a copy of its command may be in a log",
    edits: [{ file: "src/cluster/engine/own-commands.ts", find: "(waiting.ids?.size ?? 0) === 0", replace: "true" }],
    caughtBy: ["linearizable"],
    bound: null,
    schedule: {
      file: "test/cluster/engine/requests.test.ts",
      test: "until all are rejected",
    },
    why: "It shows only if a client gives up between the rejection and the execution of the copy.",
  },
];
