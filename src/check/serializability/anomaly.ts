/** The anomalies, named after A. Adya, "Weak Consistency", 1999, and as Elle extends those names. */

const cycles = {
  G0: ["write cycle", "The transactions overwrote each other, so neither came first."],
  G1c: ["circular information flow", "Each transaction saw or overwrote what the one before it wrote."],
  "G-single": ["read skew", "A transaction missed a write of another one on which it depends."],
  "G-nonadjacent": ["long fork", "The transactions saw writes in orders that contradict each other."],
  "G2-item": ["write skew", "The transactions missed each other's writes. Snapshot isolation allows this cycle."],
} as const;

/** Each anomaly with its plain name and its meaning. Reports follow this order. */
export const anomalyNames = {
  "garbage-read": ["value from nowhere", "A read returned a value that no transaction wrote."],
  "duplicate-elements": ["append applied twice", "A list has an element twice that was appended once."],
  "incompatible-order": ["diverging lists", "No single order of the appends to a key explains its reads."],
  internal: ["inconsistent transaction", "A read contradicts the other reads and writes of its own transaction."],
  G1a: ["aborted read", "A transaction saw a write of one that failed."],
  G1b: ["intermediate read", "A transaction saw a state from the middle of another one."],
  "lost-update": ["a G-single on one key", "Two transactions read the same version of a key, and both changed it."],
  ...cycles,
  "G0-realtime": ["write out of order", "A write took effect before one that had finished before it began."],
  "G1c-realtime": ["read from the future", "A transaction depends on one that began after it had finished."],
  "G-single-realtime": ["stale read", "A read missed a write that real time puts before it."],
  "G-nonadjacent-realtime": ["long fork in real time", "Reads saw writes in orders that real time rules out."],
  "G2-item-realtime": ["write skew in real time", "Several reads missed writes, in a way that real time rules out."],
  "false-mismatch": ["wrongly failed condition", "A cas failed although its key held the expected value."],
} as const;

export type AnomalyType = keyof typeof anomalyNames;
export type CycleType = keyof typeof cycles | `${keyof typeof cycles}-realtime`;

/** Write, read, anti- and real-time dependencies. */
export type DependencyType = "ww" | "wr" | "rw" | "rt";

/** One example of an anomaly. It is plain data that does not refer to the history. */
export interface Anomaly {
  readonly type: AnomalyType;
  /** The name in plain words. */
  readonly name: string;
  readonly meaning: string;
  /** One line that has both names and the evidence. */
  readonly summary: string;
  /** Sentences that state the evidence, if there is no cycle. */
  readonly evidence?: string;
  readonly transactions: readonly DescribedTransaction[];
  /** Step `i` leads from transaction `i` to the next one, and the last step leads to the first. */
  readonly cycle?: readonly DescribedStep[];
  /** For a very long cycle, the number of transactions and steps that are left out before the last one. */
  readonly omitted?: number;
}

export interface DescribedTransaction {
  /** This is `T` and its number in the order of calls, starting at 1. */
  readonly id: string;
  readonly process: string | null;
  readonly outcome: "ok" | "fail" | "info";
  /** The lines of its call and its completion, as in `3–7`. */
  readonly lines: string;
  readonly accesses: readonly string[];
}

export interface DescribedStep {
  readonly from: string;
  readonly to: string;
  readonly type: DependencyType;
  readonly key: string | null;
  /** Says why `from` must come before `to`. */
  readonly reason: string;
}

/** A dependency of transaction `to` on transaction `from`. */
export interface Step {
  readonly from: number;
  readonly to: number;
  readonly type: DependencyType;
  readonly key: number;
  /** The edge is inferred if no read shows the order of its two writes, and the reverse order also fails. */
  readonly isInferred: boolean;
}

/** Names a cycle by its anti-dependencies. */
export const typeOfCycle = (cycle: readonly Step[]): CycleType => {
  const has = (type: DependencyType): boolean => cycle.some((step) => step.type === type);
  const suffix = has("rt") ? "-realtime" : "";
  const antis = cycle.filter(({ type }) => type === "rw").length;
  if (antis === 0) return `${has("wr") ? "G1c" : "G0"}${suffix}`;
  if (antis === 1) return `G-single${suffix}`;
  const areAdjacent = cycle.some(({ type }, i) => type === "rw" && cycle.at(i - 1)!.type === "rw");
  return `${areAdjacent ? "G2-item" : "G-nonadjacent"}${suffix}`;
};
