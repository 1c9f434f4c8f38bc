import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import type { Partitioning } from "../group/layout.ts";
import type { OpenLoopSettings } from "./open-loop.ts";
import type { Ask } from "./route.ts";
import type { TransactionSettings } from "./transactions/settings.ts";
import type { Split } from "../engine/split.ts";

/** The settings that live and simulated runs have in common. */
export interface LoadSettings {
  readonly protocolOptions: object;
  readonly workloadOptions: object;
  /** The number of replicas, spares included. */
  readonly replicas: number;
  /** This many replicas, the last ones, stand by until they become members. The default is 0. */
  readonly spares?: number;
  readonly initialLeader: ReplicaId;
  /** With this, `replicas`, `spares` and `initialLeader` describe each partition. */
  readonly partitioning?: Partitioning | undefined;
  readonly seed: number;
  /** This share of the transmissions between sites is lost and repeated. The default is 0. */
  readonly packetLoss?: number | undefined;
  /** The most requests in one command. */
  readonly batch: number;
  /** See `EngineSettings.split`. */
  readonly split?: Split | undefined;
  /** A site has this many clients for each of its shares. */
  readonly clientsPerSite: number;
  /** If this is set, it decides the number of clients instead of `clientsPerSite`. */
  readonly totalClients?: number | undefined;
  readonly ask: Ask;
  /** The kind of read that clients use. The default is `log`. */
  readonly readBy?: ReadKind | undefined;
  /** Transactions across ranges need this. Snapshot reads, and workloads with a model, have the defaults without it. */
  readonly transactions?: TransactionSettings | undefined;
  /** This is null in a closed loop. */
  readonly openLoop: OpenLoopSettings | null;
  /** The cluster is idle for this long after the workload has filled the store, so that stale reads find the records. */
  readonly pauseAfterPreparation?: Micros;
  /** With `untilSteady` this is only the limit, and the warm-up ends as soon as throughput is steady. */
  readonly warmup: Micros;
  /** With `jit` it is enough that V8 has compiled the code, where that can be observed. */
  readonly untilSteady: boolean | "jit";
  /** Such a warm-up then goes on for this long, which `warmup` includes. */
  readonly afterSteady?: Micros;
  readonly duration: Micros;
  /** A client without a reply turns to the next replica after at least this time; see retries.ts. */
  readonly requestTimeout: Micros;
  /** The mean pause of a closed-loop client before its next request. */
  readonly think: Micros;
  /** If this is above 0, the sites of a closed loop take turns of this length, in which only their clients send. */
  readonly shift?: Micros;
}

/** Returns the number of clients, and those of `sites` that get any. Clients go to its entries in turn. */
export const clientsOver = (
  sites: readonly number[],
  { clientsPerSite, totalClients }: Pick<LoadSettings, "clientsPerSite" | "totalClients">,
): { readonly clients: number; readonly sites: readonly number[] } => {
  const clients = totalClients ?? sites.length * clientsPerSite;
  return { clients, sites: clients === 0 ? sites : sites.slice(0, clients) };
};
