/** Generates histories by running random transactions on a store that keeps all versions. */
import type { TransactionModel } from "../../../src/check/index.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";

export type Micro = [f: "r" | "w" | "append", key: number, value: number | number[] | null];

export interface Event {
  readonly process: number;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: "txn";
  readonly value: Micro[];
  readonly time: number;
}

export interface Load {
  readonly model: TransactionModel;
  /**
   * `atomic` is strictly serializable. `stale` lets read-only transactions read in the past, which is serializable.
   * `snapshot` is snapshot isolation, and `unchecked` is the same without the check for conflicting writes.
   */
  readonly store: "atomic" | "stale" | "snapshot" | "unchecked";
  readonly transactions: number;
  readonly processes: number;
  readonly keys: number;
  /** A key is replaced by a new one after this many writes. */
  readonly writesPerKey?: number;
  /** The share of transactions that fail, and of those with an unknown outcome. */
  readonly trouble?: number;
}

interface Running {
  readonly asked: Micro[];
  readonly snapshot: number;
  end?: Pick<Event, "type" | "value">;
}

export function* generate(load: Load, seed: number): Generator<Event, void> {
  const { model, store, processes, writesPerKey = Infinity, trouble = 0.05 } = load;
  const random = createRandom(seed, "transactions");
  const active = Array.from({ length: load.keys }, (_, key) => ({ key, writes: 0 }));
  const versions = new Map<number, { readonly at: number; readonly value: number }[]>();
  const running = new Map<number, Running>();
  let [nextKey, commits, invoked] = [load.keys, 0, 0];

  const drawMicro = (): Micro => {
    const slot = active[random.below(active.length)]!;
    if (random.below(2) === 0) return ["r", slot.key, null];
    if (slot.writes === writesPerKey) Object.assign(slot, { key: nextKey++, writes: 0 });
    return [model === "list-append" ? "append" : "w", slot.key, ++slot.writes];
  };
  const execute = ({ asked, snapshot }: Running): Pick<Event, "type" | "value"> => {
    const writes = asked.filter(([f]) => f !== "r");
    const conflicts = store === "snapshot" && writes.some(([, key]) => (versions.get(key)?.at(-1)?.at ?? 0) > snapshot);
    const isUnknown = random.unit() < trouble;
    if (conflicts || random.unit() < trouble) return { type: isUnknown ? "info" : "fail", value: asked };
    const lag = store === "stale" && writes.length === 0 ? random.below(20) : 0;
    const at = store === "atomic" || store === "stale" ? commits - lag : snapshot;
    const value = asked.map((micro, i): Micro => {
      const [f, key] = micro;
      if (f !== "r") return micro;
      const own = asked.slice(0, i).flatMap((other) => (other[0] !== "r" && other[1] === key ? other[2]! : []));
      const all = versions.get(key) ?? [];
      const last = all.findLastIndex((version) => version.at <= at);
      if (model === "rw-register") return [f, key, own.at(-1) ?? all[last]?.value ?? null];
      return [f, key, [...all.slice(0, last + 1).map((version) => version.value), ...own]];
    });
    commits++;
    for (const [, key, written] of writes) {
      if (!versions.has(key)) versions.set(key, []);
      versions.get(key)!.push({ at: commits, value: written as number });
    }
    return isUnknown ? { type: "info", value: asked } : { type: "ok", value };
  };

  for (let time = 0; invoked < load.transactions || running.size > 0; time += 1000) {
    const process = random.below(processes);
    const open = running.get(process);
    if (open?.end !== undefined) {
      running.delete(process);
      yield { process, type: open.end.type, f: "txn", value: open.end.value, time };
    } else if (open !== undefined) open.end = execute(open);
    else if (invoked < load.transactions) {
      invoked++;
      const asked = Array.from({ length: 1 + random.below(4) }, drawMicro);
      running.set(process, { asked, snapshot: commits });
      yield { process, type: "invoke", f: "txn", value: asked, time };
    }
  }
}
