/** Tells the operator that the replicas no longer have the store that this gateway has served. */
import type { EtcdStore } from "./etcd/store.ts";
import type { GatewayEnv } from "./gateway/env.ts";
import type { Gateway } from "./gateway/gateway.ts";

/** After a part of the store has vanished, the line waits at most this many ms for the other parts to answer. */
const otherPartsTimeout = 10_000;

/** Each range and etcd's keys notice a loss by themselves. Those that vanish together share one line. */
export const reportLosses = (
  ranges: readonly Gateway[],
  etcd: EtcdStore | null,
  env: GatewayEnv,
  log: (line: string) => void,
): void => {
  const lost = new Set<Gateway | EtcdStore>();
  const report = async (): Promise<void> => {
    const reads = [...ranges.map((gateway) => gateway.latest()), ...(etcd === null ? [] : [etcd.status()])];
    await Promise.race([Promise.allSettled(reads), env.sleep(otherPartsTimeout)]);
    const numbers = ranges.flatMap((gateway, range) => (lost.has(gateway) ? range : []));
    const where = ranges.length === 1 ? "" : ` in ${numbers.length === 1 ? "range" : "ranges"} ${numbers.join(", ")}`;
    lost.clear();
    log(`the store that this gateway served has vanished${where}: the replicas have lost acknowledged writes`);
  };
  const onLoss = (part: Gateway | EtcdStore): void => {
    const isFirst = lost.size === 0;
    lost.add(part);
    if (isFirst) void report();
  };
  for (const gateway of ranges) gateway.on("replaced", () => onLoss(gateway));
  etcd?.on("replaced", () => onLoss(etcd));
};
