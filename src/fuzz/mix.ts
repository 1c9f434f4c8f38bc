/** Varies the operations of any workload, so that runs reach code which a few small, hot keys never do. */
import type { KeyOperation, Operation } from "../core/operation.ts";
import { isOperation, isReadOnly, keysOf } from "../core/operation.ts";
import type { Random } from "../core/random.ts";
import { uniqueValue, type Workload } from "../core/workload.ts";
import type { Coverage } from "../sim/coverage.ts";

export interface Mix {
  /** Values are padded to this length. Long values fill logs, and make snapshots of many parts. */
  readonly bytes: number;
  /**
   * After this many operations all clients move on to new keys, and some reads look at keys that are still to come.
   * With 0 the keys stay.
   */
  readonly keyLifetime: number;
  /**
   * This share of the operations becomes plain puts, which the engine reads into a table if enough arrive together.
   * Such a run has many clients. They are split into groups with keys of their own, and do not scan, so that the
   * history remains easy to check.
   */
  readonly puts: number;
  /** The writes among these operations, counted over all clients, become reads. */
  readonly readsOnly: readonly [from: number, to: number];
}

/** Returns undefined for a run that takes the workload as it is. */
export const mixOf = (random: Random, share: number): Mix | undefined => {
  const of = (...choices: readonly number[]): number => choices[random.below(choices.length)]!;
  if (random.unit() >= share) return undefined;
  const puts = of(0, 0, 0, 0, 0, 0.8, 0.95);
  const from = random.below(60);
  return {
    bytes: puts > 0 ? of(60, 60, 200) : of(0, 200, 1000),
    keyLifetime: of(0, 4, 4, 16),
    puts,
    readsOnly: [from, from + of(0, 0, 40)],
  };
};

/** The share of reads that look at keys which are not written yet. */
const readsAhead = 0.4;
/** Clients of one site that share their keys, where there are groups. */
const groupSize = 2;
const space = 32;

/** Returns the workload for one run. Its clients share a count of operations, so it must not serve a second run. */
export const mixed = (workload: Workload, mix: Mix | undefined, coverage: Coverage): Workload => {
  if (mix === undefined) return workload;
  const { bytes, keyLifetime, puts, readsOnly } = mix;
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
        if (random.unit() < puts) return { type: "put", key, value: uniqueValue(client, sequence, 1) };
        return puts > 0 && operation.type === "scan" ? { type: "get", key } : operation;
      };

      const varied = (operation: Operation): Operation => {
        const ahead = isReadOnly(operation) && random.unit() < readsAhead ? 1 + random.below(3) : 0;
        const suffix = group + (keyLifetime === 0 ? "" : `-${Math.floor(operations / keyLifetime) + ahead}`);
        if (operation.type === "scan") return operation;
        if (operation.type !== "txn") return onKey(operation, suffix);
        return { type: "txn", operations: operation.operations.map((each) => onKey(each, suffix)) };
      };

      return {
        next(sequence, slot) {
          const draw = source.next(sequence, slot);
          // The client says what is wrong with such a draw.
          if (!isOperation(draw?.operation)) return draw;
          const operation = varied(replaced(draw.operation, sequence));
          operations++;
          return { ...draw, operation };
        },
      };
    },
  };
};
