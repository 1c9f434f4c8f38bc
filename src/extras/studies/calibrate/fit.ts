/** Fits the cost of each kind of work, from counts of what replicas did and the CPU time that they took. */
import { workKinds, type Work, type WorkKind } from "../../../cluster/measure/work.ts";

export interface Sample {
  readonly protocol: string;
  /** The CPU time in µs. */
  readonly cpu: number;
  /** The part of it that is explained already. */
  readonly known?: number;
  readonly done: Work;
}

export type Fitted = Readonly<Partial<Record<WorkKind, number>>>;

export interface Fit {
  /** The costs in µs that are the same for all protocols. */
  readonly shared: Fitted;
  /** The costs that differ, by protocol. */
  readonly own: Readonly<Record<string, Fitted>>;
}

/** These kinds of work depend on the protocol. Moving bytes and running the event loop depend only on the host. */
const ownKinds: readonly WorkKind[] = ["receive", "send", "request", "execute"];

/**
 * Minimizes the squared *relative* error of each sample's CPU time, with no negative cost. Without that bound, noise
 * would decide between kinds of work that occur together, such as messages and socket reads at low load.
 */
export const fitCosts = (samples: readonly Sample[]): Fit => {
  const protocols = [...new Set(samples.map(({ protocol }) => protocol))].sort();
  const unknowns = [
    ...workKinds.filter((kind) => !ownKinds.includes(kind)).map((kind) => ({ kind, protocol: null })),
    ...protocols.flatMap((protocol) => ownKinds.map((kind) => ({ kind, protocol }))),
  ];
  const rows = samples.map((sample) =>
    unknowns.map(({ kind, protocol }) =>
      protocol === null || protocol === sample.protocol ? sample.done[kind] / sample.cpu : 0,
    ),
  );
  const solution = nonNegativeLeastSquares(
    rows,
    samples.map(({ cpu, known = 0 }) => 1 - known / cpu),
  );
  const costsOf = (wanted: string | null): Fitted =>
    Object.fromEntries(
      unknowns.flatMap(({ kind, protocol }, index) =>
        protocol === wanted ? [[kind, significant(solution[index]!)]] : [],
      ),
    );
  return { shared: costsOf(null), own: Object.fromEntries(protocols.map((protocol) => [protocol, costsOf(protocol)])) };
};

/** Rounds to three significant digits, since more would be noise. */
export const significant = (value: number): number => (value < 1e-5 ? 0 : Number(value.toPrecision(3)));

const sweeps = 100_000;
const precision = 1e-10;

/** Minimizes |A x − b| with x ≥ 0 by cyclic coordinate descent, which converges because the problem is convex. */
export const nonNegativeLeastSquares = (rows: readonly (readonly number[])[], right: readonly number[]): number[] => {
  const width = rows[0]?.length ?? 0;
  // Normalize the columns, or those with large numbers would dominate.
  const scale = Array.from({ length: width }, (_, i) => Math.hypot(...rows.map((row) => row[i]!)) || 1);
  const gram = scale.map((si, i) =>
    scale.map((sj, j) => rows.reduce((sum, row) => sum + (row[i]! / si) * (row[j]! / sj), 0)),
  );
  const target = scale.map((si, i) => rows.reduce((sum, row, at) => sum + (row[i]! / si) * right[at]!, 0));
  const x = scale.map(() => 0);
  const used = scale.flatMap((_, i) => (gram[i]![i]! > 0 ? [i] : []));
  for (let sweep = 0, moved = Infinity; sweep < sweeps && moved > precision; sweep++) {
    moved = 0;
    for (const i of used) {
      const slope = target[i]! - gram[i]!.reduce((sum, entry, j) => sum + entry * x[j]!, 0);
      const next = Math.max(0, x[i]! + slope / gram[i]![i]!);
      moved = Math.max(moved, Math.abs(next - x[i]!));
      x[i] = next;
    }
  }
  return x.map((value, i) => value / scale[i]!);
};
