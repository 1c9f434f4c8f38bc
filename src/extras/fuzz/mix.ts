/** Varies the operations of any workload, so that runs reach code which a few small, hot keys never do. */
import type { KeyOperation, Operation } from "../../sdk/core/operation.ts";
import { isOperation, keysOf } from "../../sdk/core/operation.ts";
import type { Random } from "../../sdk/core/random.ts";
import { uniqueValue, type Workload } from "../../sdk/core/workload.ts";
import type { Coverage } from "../../hosts/sim/coverage.ts";

export interface Mix {
  /** Values are padded to this length, so that snapshots have many parts. */
  readonly bytes: number;
  /** Each key of the workload is spread over this many keys, so that many are read before they are written. */
  readonly keys: number;
  /** This share of the reads looks at three of those keys at once. */
  readonly wideReads: number;
  /**
   * This share of the operations becomes a long compare-and-swap that never swaps. A few of them fill a log, so that a
   * replica which lags is left behind, and the state stays small.
   */
  readonly ballast: number;
  /**
   * This share of the operations becomes plain puts and gets, which the engine reads into a table if enough arrive together.
   * Such a run has many clients. They are split into groups with keys of their own, and do not scan, so that the
   * history remains easy to check.
   */
  readonly puts: number;
  /** The writes among these operations, counted over all clients, become reads. */
  readonly readsOnly: readonly [from: number, to: number];
}

/** This mix changes nothing. */
export const plainMix: Mix = { bytes: 0, keys: 1, wideReads: 0, ballast: 0, puts: 0, readsOnly: [0, 0] };

/** Returns undefined for a run that takes the workload as it is. Registers have neither compare-and-swap nor transactions. */
export const mixOf = (random: Random, share: number, registers: boolean, longShare = 0): Mix | undefined => {
  const of = (...choices: readonly number[]): number => choices[random.below(choices.length)]!;
  const drawn = random.unit();
  if (drawn >= share) return drawn < share + longShare && !registers ? { ...plainMix, ballast: 0.8 } : undefined;
  const puts = of(0, 0, 0, 0, 0, 0, 0.8, 0.95);
  const from = random.below(60);
  const keys = of(1, 3, 3, 3, 6);
  const isPlain = registers || puts > 0;
  return {
    bytes: puts > 0 ? of(60, 60, 200) : of(0, 60, 60, 150),
    keys,
    wideReads: isPlain || keys === 1 ? 0 : of(0, 0.8, 0.8),
    ballast: isPlain ? 0 : of(0, 0.2, 0.2, 0.2),
    puts,
    readsOnly: [from, from + of(0, 0, 0, 30)],
  };
};

/** No workload writes this value. */
const neverWritten = new Uint8Array(12_000).fill(126);
/** If clients are split into groups, this many clients of a site share their keys. */
const groupSize = 2;
const space = 32;

/** Returns the workload for one run. Its clients share a count of operations, so it must not serve a second run. */
export const mixed = (workload: Workload, mix: Mix | undefined, coverage: Coverage): Workload => {
  if (mix === undefined) return workload;
  const { bytes, keys, wideReads, ballast, puts, readsOnly } = mix;
  let operations = 0;

  const padded = (value: Uint8Array): Uint8Array => {
    if (value.length >= bytes) return value;
    const longer = new Uint8Array(bytes).fill(space);
    longer.set(value);
    return longer;
  };

  const onKey = (operation: KeyOperation, suffix: string): KeyOperation => {
    const key = operation.key + suffix;
    if (!("value" in operation)) return { ...operation, key };
    // Appended values stay short, or a key would grow without bound.
    if (operation.type === "append") return { ...operation, key };
    const value = padded(operation.value);
    if (operation.type !== "cas") return { ...operation, key, value };
    return { ...operation, key, value, expected: operation.expected && padded(operation.expected) };
  };

  return {
    ...workload,
    create(env, options) {
      const source = workload.create(env, options);
      const { client, sites, random } = env;
      const group = puts > 0 ? `/${Math.floor(client / sites / groupSize)}` : "";

      const replaced = (operation: Operation, sequence: number): Operation => {
        const key = operation.type === "scan" ? operation.key : (keysOf(operation)![0] ?? "");
        if (operations >= readsOnly[0] && operations < readsOnly[1]) {
          if (operations === readsOnly[0]) coverage.reached("pause in the writes");
          return { type: "get", key };
        }
        const value = uniqueValue(client, sequence, 1);
        // The clients read at about the same time, so that reads beside the log fill tables too.
        if (random.unit() < puts) return sequence % 3 === 2 ? { type: "get", key } : { type: "put", key, value };
        if (random.unit() < ballast)
          return { type: "cas", key: "ballast", expected: neverWritten.subarray(random.below(8000)), value };
        return puts > 0 && operation.type === "scan" ? { type: "get", key } : operation;
      };

      const varied = (operation: Operation): Operation => {
        const suffixOf = (variant: number): string => group + (keys === 1 ? "" : `-${variant % keys}`);
        const variant = random.below(keys);
        const suffix = suffixOf(variant);
        if (operation.type === "get" && random.unit() < wideReads)
          return { type: "txn", operations: [0, 1, 2].map((next) => onKey(operation, suffixOf(variant + next))) };
        if (operation.type === "scan") return operation;
        if (operation.type !== "txn") return onKey(operation, suffix);
        return { type: "txn", operations: operation.operations.map((each) => onKey(each, suffix)) };
      };

      return {
        next(sequence, slot) {
          const draw = source.next(sequence, slot);
          // The client reports such an invalid draw.
          if (!isOperation(draw?.operation)) return draw;
          const operation = varied(replaced(draw.operation, sequence));
          operations++;
          return { ...draw, operation };
        },
      };
    },
  };
};
