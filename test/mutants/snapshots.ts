/** Mistakes with snapshots. With a small `keep` replicas are left behind soon. */
import type { Mutant } from "./mutant.ts";

const set = { keep: "0.01", trim: "1" };
const order = ["ledger", "converged", "exactlyOnce", "durable", "agreement", "linearizable", "invariants"] as const;

export const snapshots: readonly Mutant[] = [
  {
    id: "SN-1",
    protocol: "raft",
    what: "a late snapshot cuts what is behind it in the log",
    edits: [
      {
        file: "protocols/raft/log.ts",
        find: "    if (base <= this.lastIndex && this.termAt(base) === term) return this.trim(base);\n",
        replace: "",
      },
    ],
    caughtBy: order,
    bound: 300,
    limits: { mode: "short" },
    schedule: {
      file: "test/protocols/raft/snapshot.test.ts",
      test: "a snapshot keeps what is behind it in the log, and an older one changes nothing",
    },
  },
  {
    id: "SN-2",
    protocol: "raft",
    what: "an older snapshot takes the place of a newer state",
    edits: [
      {
        file: "protocols/raft/committed.ts",
        find: "    if (record.commitIndex <= this.#commitIndex) return;\n",
        replace: "",
      },
      { file: "protocols/raft/log.ts", find: "    if (base < this.base) return;\n", replace: "" },
    ],
    set,
    caughtBy: order,
    bound: 300,
    limits: { mode: "steps" },
  },
  {
    id: "SN-3",
    protocol: "multipaxos",
    what: "a snapshot does not say which requests took effect",
    edits: [
      {
        file: "src/cluster/engine/sessions.ts",
        find: "      this.#executed.set(session, intervals);\n",
        replace: "",
      },
    ],
    set,
    caughtBy: order,
    bound: 60,
  },
  {
    id: "SN-4",
    protocol: "raft",
    what: "AppendEntries below a snapshot count as a conflict",
    edits: [
      { file: "protocols/raft/log.ts", find: "return index < this.base || (index <=", replace: "return (index <=" },
    ],
    set,
    caughtBy: order,
    bound: 60,
  },
  {
    id: "SN-5",
    protocol: "raft",
    what: "a leader sends entries that it has dropped",
    edits: [
      {
        file: "protocols/raft/leader.ts",
        find: "const needsSnapshot = this.#progress.nextIndex(to) <= base;",
        replace: "const needsSnapshot = false;",
      },
    ],
    set,
    caughtBy: order,
    bound: 30,
  },
  {
    id: "SN-6",
    protocol: "omnipaxos",
    what: "a replica that has got a snapshot does not ask for what follows it",
    edits: [
      {
        file: "protocols/omnipaxos/sequence-paxos.ts",
        find: "    if (isComplete) this.#resume();\n",
        replace: "",
      },
    ],
    set,
    caughtBy: ["converged", "liveness"],
    bound: 250,
  },
  {
    id: "SN-7",
    protocol: "raft",
    what: "a snapshot is sent whole, and heartbeats wait behind it",
    edits: [
      {
        file: "src/sdk/kit/snapshot-transfer.ts",
        find: "this.#partBytes = snapshotPart;",
        replace: "this.#partBytes = 64 * mebibyte;",
      },
    ],
    caughtBy: ["liveness"],
    bound: null,
    schedule: {
      file: "test/protocols/snapshots.simulation.test.ts",
      test: "the leader stays while it sends a snapshot",
    },
    why: "links of drawn runs carry any amount at once",
  },
  {
    id: "SN-8",
    protocol: "epaxos",
    what: "a snapshot does not say what is executed of each key",
    edits: [
      {
        file: "src/sdk/kit/instances/state.ts",
        find: "byKey: this.#interference.executedByKey()",
        replace: "byKey: []",
      },
    ],
    set,
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/snapshots.test.ts",
      test: "makes new commands depend on those that it has only from the snapshot",
    },
    why: "of two replicas that order a command mostly one knows what is before it",
  },
  {
    id: "SN-9",
    protocol: "epaxos",
    what: "a snapshot does not say what it has executed above what is forgotten",
    edits: [
      {
        file: "src/sdk/kit/instances/state.ts",
        find: "executed: spansOf(this.#log, (instance) => this.#isExecuted(instance))",
        replace: "executed: spansOf(this.#log, () => false)",
      },
    ],
    set,
    caughtBy: order,
    bound: 100,
  },
  {
    id: "SN-10",
    protocol: "epaxos",
    what: "a replica gets a state that lacks what it has executed",
    edits: [
      {
        file: "src/sdk/kit/instances/snapshots.ts",
        find: " && isCoveredBy(message.executed, this.#log.executed)",
        replace: "",
      },
      {
        file: "src/sdk/kit/instances/snapshots.ts",
        find: "    if (!isCoveredBy(this.#state.lastExecuted, metadata)) return;\n",
        replace: "",
      },
    ],
    set,
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/snapshots.test.ts",
      test: "gets no snapshot until the sender has executed everything that it has",
    },
    why: "a replica asks when it has lacked something for a sweep, and by then the others mostly have what it has",
  },
  {
    id: "SN-11",
    protocol: "epaxos",
    what: "a compacted journal lacks a commit on the fast path that has not come back to its leader",
    edits: [{ file: "src/sdk/kit/instances/space.ts", find: "    yield* this.#proposals.decided();\n", replace: "" }],
    set,
    caughtBy: order,
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/snapshots.test.ts",
      test: "a compacted journal has a fast-path commit that is not announced yet",
    },
    why: "journals are compacted at a start, when nothing is under way",
  },
  {
    id: "SN-12",
    protocol: "epaxos",
    what: "each replica forgets on its own what others lack",
    edits: [
      {
        file: "src/sdk/kit/instances/log-compaction.ts",
        find: "    this.#proposed = this.#propose(upTo);\n",
        replace: "    this.decide(upTo);\n    this.drop();\n",
      },
    ],
    set,
    caughtBy: ["converged", "liveness"],
    bound: null,
    schedule: {
      file: "test/protocols/epaxos/snapshots.test.ts",
      test: "two remaining replicas never each lack what the other has compacted away",
    },
    why: "two replicas must be left behind, each by another, and the third be gone",
  },
];
