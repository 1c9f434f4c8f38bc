/** The faults that `fuzz` and `test` give the nodes of `exec:`. These run in real time, so a run has only a few. */
import { millisecond, second, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import type { Fault, Step } from "../../cluster/faults/scenario.ts";

export interface FaultyRun {
  readonly seed: number;
  readonly replicas: number;
  /** The round trip between any two nodes. */
  readonly rttMs: number;
  readonly steps: readonly Step[];
  /** No fault remains from here on, unless the run `losesNodes`. */
  readonly healedAt: Micros;
  /** This is true if a minority stays down. Nodes do not declare what they tolerate, so they need not serve then. */
  readonly losesNodes: boolean;
  /** The workload uses this many keys, unless the user has set them. */
  readonly keys?: number;
  /** If this is true, the times of the steps count from when the nodes have served enough; see progress-watch.ts. */
  readonly warmsUp?: boolean;
  /** If this is true, the nodes that the first fault spares should serve while it lasts. Drawn faults overlap, or are too short. */
  readonly expectsMajority?: boolean;
}

export interface FaultLimits {
  readonly replicas: number | undefined;
  readonly duration: Micros;
  /** Maelstrom never restarts a node, so many keep nothing on disk, and would fail by design. */
  readonly restarts: boolean;
  /** Nor does it duplicate a message, so many would execute a request twice that a peer has passed on. */
  readonly duplicates: boolean;
}

const heal: Fault = { type: "heal" };
const restartAll: Fault = { type: "restart", replica: "all" };
const everywhere = { from: "all", to: "all" } as const;

export const drawnRun = (seed: number, limits: FaultLimits): FaultyRun => {
  const random = createRandom(seed, "node faults");
  const of = <T>(...choices: readonly T[]): T => choices[random.below(choices.length)]!;
  const [size, rttMs, mayLose] = [of(3, 3, 5), of(2, 10, 30), random.below(4) === 0];
  const { replicas = size, duration } = limits;
  const steps: Step[] = [];
  const add = (at: Micros, ...faults: Fault[]): void => void steps.push(...faults.map((fault) => ({ at, fault })));
  // Most faults last a while, because the nodes' timeouts may be seconds.
  for (let at = 300 * millisecond; at < duration - 300 * millisecond;) {
    const length = Math.min(duration - at, of(300, 1000, 2500, 5000) * millisecond);
    const faults = Array.from({ length: of(1, 1, 2) }, () => faultOf(random, replicas, length, limits));
    add(at, ...faults);
    add((at += length), heal, ...(faults.some(({ type }) => type === "crash") ? [restartAll] : []));
    at += of(100, 500) * millisecond;
  }
  const losesNodes = mayLose && replicas >= 3;
  if (losesNodes) add(duration, { type: "crash", replica: "leader" });
  return { seed, replicas, rttMs, steps, healedAt: duration, losesNodes };
};

const faultOf = (random: Random, replicas: number, length: Micros, { restarts, duplicates }: FaultLimits): Fault => {
  const any = (): ReplicaId => random.below(replicas);
  const replica = random.below(2) === 0 ? "leader" : any();
  const [kind, share] = [random.below(12), [0.05, 0.2, 0.5][random.below(3)]!];
  const first = any();
  const minority = Array.from({ length: Math.max(1, replicas >> 1) }, (_, step) => (first + step) % replicas);
  if (kind >= 9 && restarts) return { type: "crash", replica: kind === 11 ? "all" : replica };
  const faults: Fault[] = [
    { type: "isolate", replica },
    { type: "partition", groups: [minority] },
    { type: "pause", replica, for: length },
    { type: "cut", from: replica, to: "all" },
    { type: "cut", from: "all", to: replica },
    { type: "loss", ...everywhere, share },
    { type: duplicates ? "duplicate" : "loss", ...everywhere, share },
    { type: "reorder", ...everywhere, share },
    { type: "delay", from: replica, to: "all", extra: 200 * millisecond },
  ];
  return faults[kind % faults.length]!;
};

const fixedRun = (
  replicas: number,
  length: Micros,
  faults: readonly Fault[],
  ends: readonly Fault[] = [heal],
): FaultyRun => ({
  seed: 1,
  replicas,
  rttMs: 10,
  steps: [
    ...faults.map((fault) => ({ at: second / 2, fault })),
    ...ends.map((fault) => ({ at: second / 2 + length, fault })),
  ],
  healedAt: second / 2 + length,
  losesNodes: ends.length === 0 && faults.length > 0,
  expectsMajority: true,
});

/**
 * A lost value shows only if it is read before it is overwritten, so the first run writes many keys before the crash.
 * The second crashes early, because some nodes lose data only before their first snapshot.
 */
const restartCase = (replica: "leader" | "all", length: Micros): Omit<FixedCase, "name"> => {
  const early = fixedRun(3, length, [{ type: "crash", replica }], [restartAll]);
  return {
    run: { ...early, keys: 20, warmsUp: true },
    secondRun: { ...early, expectsMajority: false },
    needs: "restarts",
  };
};

/** This run also shows whether the nodes keep files. */
export const faultless = (replicas: number): FaultyRun => fixedRun(replicas, second / 2, [], []);

export interface FixedCase {
  readonly name: string;
  readonly run: FaultyRun;
  /** This run follows, and must pass too. */
  readonly secondRun?: FaultyRun;
  readonly needs?: "restarts" | "duplicates";
}

export const fixedCases: readonly FixedCase[] = [
  { name: "three nodes without faults", run: faultless(3) },
  { name: "five nodes without faults", run: faultless(5) },
  { name: "an isolated leader", run: fixedRun(3, 6 * second, [{ type: "isolate", replica: "leader" }]) },
  { name: "an isolated follower", run: fixedRun(3, 2 * second, [{ type: "isolate", replica: "follower" }]) },
  {
    name: "a partition of five",
    run: fixedRun(5, 6 * second, [{ type: "partition", groups: [["leader", "follower"]] }]),
  },
  { name: "a paused leader", run: fixedRun(3, 6 * second, [{ type: "pause", replica: "leader", for: 6 * second }]) },
  { name: "lost messages", run: fixedRun(3, 2 * second, [{ type: "loss", ...everywhere, share: 0.1 }]) },
  { name: "reordered messages", run: fixedRun(3, 2 * second, [{ type: "reorder", ...everywhere, share: 0.3 }]) },
  {
    name: "duplicated and reordered messages",
    run: fixedRun(3, 2 * second, [
      { type: "duplicate", ...everywhere, share: 0.1 },
      { type: "reorder", ...everywhere, share: 0.3 },
    ]),
    needs: "duplicates",
  },
  { name: "a leader that dies", run: fixedRun(3, 0, [{ type: "crash", replica: "leader" }], []) },
  { name: "a restart of the leader", ...restartCase("leader", second) },
  { name: "a restart of all", ...restartCase("all", second / 2) },
];
