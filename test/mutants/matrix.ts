/** Lists one mutant for each checker, and the commands that cannot find it. DESIGN.md explains the matrix. */
import type { CheckName } from "../../src/check/violation.ts";
import { mutants } from "./catalog.ts";
import type { Mutant } from "./mutant.ts";

/** `fuzz --case` is the fifth column, and applies to every row. */
export type Column = "simulated" | "live" | "history" | "check";

export interface Row<Check extends CheckName = CheckName> {
  readonly check: Check;
  readonly mutant: Pick<Mutant, "id" | "edits">;
  /** These are the flags of `run`, and those of `fuzz`. */
  readonly run: string;
  readonly fuzz: string;
  /** The search for a failing seed begins here, which only saves time. The default is 1. */
  readonly seed?: number;
  /** `fuzz` reports only the first check that fails. This names it if it is another one. */
  readonly fuzzReports?: CheckName;
  /** This tells the checker's violations from others that count for the same check. */
  readonly detail?: RegExp;
  /** This holds the reason for each column that does not apply. */
  readonly except?: { readonly [column in Column]?: string };
}

/** These rows are for checkers, or parts of one, that report under the name of another check. */
type Part = "sequential" | "scans" | "failedCas" | "staleReads" | "staleValues" | "votes";

const known = (id: string): Mutant => mutants.find((mutant) => mutant.id === id)!;

/** Most mutants of the catalog need a rare schedule. These show in every run, as a live one requires. */
const blunt = (id: string, file: string, ...edits: [find: string, replace: string][]): Row["mutant"] => ({
  id,
  edits: edits.map(([find, replace]) => ({ file, find, replace })),
});

const before = (find: string, added: string): [string, string] => [find, `${added}\n${find}`];

/** Live replicas take in requests without decoding them, and would not reach a mistake in `Engine.request`. */
const decoding = ({ id, edits }: Row["mutant"]): Row["mutant"] => {
  const [find, replace] = before(
    "    while (!reader.done) {",
    "for (; !reader.done; requests++) this.#decoded.request(readRequest(reader), now);",
  );
  return { id, edits: [...edits, { file: "src/cluster/engine/intake.ts", find, replace }] };
};

const inside = { check: "a history shows nothing of the replicas" };
const simulatorOnly = { ...inside, live: "only the simulator sees each step of a replica" };
const needsTables = "a simulated run passes no tables of requests to the store";
const needsSchedule = "it needs votes of two ballots in an order that only the mode `steps` produces";

/** The flags below name these files. */
export const files = {
  "move.json": { name: "move", summary: "a range moves", steps: [{ at: "0s", move: { range: 1, to: 0 } }] },
};

export const matrix: { readonly [Check in CheckName]: Row<Check> } & Readonly<Record<Part, Row>> = {
  liveness: {
    check: "liveness",
    mutant: known("PM-4"),
    run: "-p raft --partitions 2 --clients 2 --scenario move.json",
    fuzz: "-p raft --partitions 2 --mode steps",
    except: { check: "a history does not say whether an open request had a quorum" },
  },
  converged: {
    check: "converged",
    mutant: blunt("replica 2 ends with another state", "src/cluster/engine/engine.ts", [
      "return this.machine.digest();",
      "return this.machine.digest() + Number(this.#env.self === 2);",
    ]),
    run: "-p raft --workload lin-kv",
    fuzz: "-p raft --replicas 3 --partitions 1 --mode time --faults none",
    except: inside,
  },
  durable: {
    check: "durable",
    mutant: decoding(
      blunt(
        "a cas is acknowledged and never proposed",
        "src/cluster/engine/engine.ts",
        before(
          "    const batch = this.#batcher.add(request, now);",
          'if (request.operation.type === "cas") return this.#host.respond(request.client, request.sequence, { ok: true, value: null });',
        ),
      ),
    ),
    run: "-p raft --workload lin-kv",
    fuzz: "-p raft --partitions 1 --mode time",
    except: inside,
  },
  staleReads: {
    check: "linearizable",
    mutant: decoding(known("R-13")),
    run: "-p multipaxos --conflict 0.5",
    fuzz: "-p multipaxos --partitions 1 --mode steps",
    seed: 7,
    fuzzReports: "durable",
  },
  serializable: {
    check: "serializable",
    mutant: known("TX-16"),
    run: "-p raft --partitions 2 --workload list-append --set keys=20 --set crossGroup=0.5",
    fuzz: "-p raft --partitions 2 --workload list-append --mode steps",
  },
  reads: {
    check: "reads",
    mutant: known("RD-8"),
    run: "-p raft --workload lin-kv --read-by lease --set think=5ms",
    fuzz: "-p raft --read-by lease --partitions 1 --mode steps",
  },
  ledger: {
    check: "ledger",
    mutant: known("E-7"),
    run: "-p epaxos --conflict 1",
    fuzz: "-p epaxos --partitions 1",
    except: inside,
  },
  exactlyOnce: {
    check: "exactlyOnce",
    mutant: known("R-18"),
    // Clients repeat their first requests, because they wait only four times this long until they have had a reply.
    run: "-p multipaxos --clients 2 --set requestTimeout=3",
    fuzz: "-p multipaxos --partitions 1",
    except: inside,
  },
  agreement: {
    check: "agreement",
    mutant: blunt("replica 2 decides each command one position later", "src/cluster/engine/engine.ts", [
      "decided(position,",
      "decided(position + Number(this.#env.self === 2),",
    ]),
    run: "-p raft --workload lin-kv",
    fuzz: "-p raft --replicas 3 --partitions 1",
    except: simulatorOnly,
  },
  leaders: {
    check: "leaders",
    mutant: blunt(
      "a voter takes itself for the leader",
      "protocols/raft/replica.ts",
      before("      this.#votedFor = from;", 'this.#effects.note("leader", term);'),
    ),
    run: "-p raft --workload lin-kv",
    fuzz: "-p raft --partitions 1",
    except: inside,
  },
  invariants: {
    check: "invariants",
    mutant: blunt(
      "a new leader forgets its vote",
      "protocols/raft/replica.ts",
      before("    this.leader = leader;", "this.#votedFor = null;"),
    ),
    run: "-p raft --workload lin-kv",
    fuzz: "-p raft --partitions 1",
    except: simulatorOnly,
  },
  sequential: {
    check: "reads",
    mutant: known("X-5"),
    run: "-p raft --workload lin-kv --read-by local --set cas=0.8",
    fuzz: "-p raft --workload lin-kv --read-by local",
  },
  scans: {
    check: "linearizable",
    mutant: known("PM-6"),
    run: "-p raft --clients 2 --partitions 2 --workload mixed --set scans=0.3 --set txns=0",
    fuzz: "-p raft --partitions 2 --mode steps",
    seed: 2,
    detail: /did not continue/,
  },
  failedCas: {
    check: "linearizable",
    mutant: blunt("a cas fails although its key is absent as it expects", "src/cluster/machines/kv/store.ts", [
      "if (!cells.equals(",
      "if (operation.expected === null || !cells.equals(",
    ]),
    run: "-p raft --workload mixed --set keys=10000 --set reads=0 --set scans=0 --set txns=0",
    fuzz: "-p raft --partitions 1",
  },
  linearizable: {
    check: "linearizable",
    mutant: blunt(
      "the store ignores a long value for a key that is present",
      "src/cluster/machines/kv/cells.ts",
      before("    if (words[cell * wordsEach + 3] !== length) {", "if (length > 100 && this.has(cell)) return;"),
    ),
    run: "-p raft --workload ycsb --set records=30",
    fuzz: "-p raft --workload ycsb --set records=3 --partitions 1 --read-by log",
  },
  staleValues: {
    check: "linearizable",
    mutant: blunt(
      "the store keeps the long values that it returns, and never replaces them",
      "src/cluster/machines/kv/cells.ts",
      before(
        "    table.found[row] = copies.bytes;",
        `if (length > shortValue) {
          const first = ((this.kept ??= [])[cell] ??= [copies.bytes, table.valueStarts[row], length]);
          return void ([table.found[row], table.valueStarts[row], table.valueLengths[row]] = first);
        }`,
      ),
    ),
    run: "-p raft --workload ycsb --set records=30",
    fuzz: "-p raft --workload ycsb --set records=3 --partitions 1 --read-by log --mode steps",
    seed: 19,
    except: { simulated: needsTables },
  },
  votes: {
    check: "linearizable",
    mutant: known("SW-12"),
    run: "-p swiftpaxos",
    fuzz: "-p swiftpaxos --mode steps --partitions 1",
    seed: 2,
    except: { simulated: needsSchedule, live: needsSchedule, history: needsSchedule, check: needsSchedule },
  },
};
