/** Lets an adapter emulate an operation that its system lacks. */
import type { Operation, OperationResult } from "../../sdk/core/operation.ts";
import { Store } from "../../cluster/machines/kv/store.ts";

type Held = Uint8Array | null;

/**
 * Returns the result and the writes of an operation whose keys have the `held` values, where null means absent. The
 * adapter then writes the `changes` on condition that the keys are unchanged.
 */
export const effectOf = (
  operation: Operation,
  held: ReadonlyMap<string, Held>,
): { readonly result: OperationResult; readonly changes: [key: string, value: Held][] } => {
  const store = new Store();
  for (const [key, value] of held) if (value !== null) store.apply({ type: "put", key, value });
  const result = store.apply(operation);
  const after = [...held.keys()].map((key): [string, Held] => [key, store.apply({ type: "get", key }).value]);
  return { result, changes: after.filter(([key, value]) => !isSame(value, held.get(key) ?? null)) };
};

const isSame = (a: Held, b: Held): boolean => (a === null || b === null ? a === b : Buffer.compare(a, b) === 0);
