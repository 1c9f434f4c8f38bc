/** The options of Chain Replication and CRAQ, and what follows from them for the chain's servers and length. */
import {
  firstReplicas,
  majorityOf,
  milliseconds,
  readOptions,
  retentionOptions,
  snapshotOptions,
  UsageError,
  wholeNumber,
  type Option,
  type ReplicaId,
  type ReplicaSet,
  type SnapshotOptions,
} from "paxbench";

const order: Option<string> = {
  default: "numbers",
  doc: 'the initial chain, head first, such as 2,0,1; "numbers" orders the replicas by their IDs',
  allowed: "numbers, or the numbers of replicas with commas between them",
  parse: (text) => (/^(numbers|\d+(,\d+)*)$/.test(text.replaceAll(" ", "")) ? text.replaceAll(" ", "") : undefined),
};

export const options = {
  order,
  heartbeat: milliseconds(100, 1, 60_000, "time between two heartbeats of a replica, ms"),
  suspect: milliseconds(1000, 4, 600_000, "timeout after which the master removes a silent replica from the chain, ms"),
  keep: retentionOptions.keep,
  ...snapshotOptions,
  ...readOptions,
  witnesses: {
    ...wholeNumber(0, 0, 15, "number of replicas, counted from the last, that vote in the master and store no data"),
    tries: [1],
  },
};

export interface Options extends SnapshotOptions {
  readonly order: string;
  readonly heartbeat: number;
  readonly suspect: number;
  readonly keep: number;
  readonly drift: number;
  readonly witnesses: number;
}

/** Returns the replicas that store data, and so may be in the chain. */
export const serversOf = (replicas: number, { witnesses }: Options): ReplicaSet => firstReplicas(replicas - witnesses);

export const firstOrderOf = (replicas: number, { order: typed, witnesses }: Options): ReplicaId[] =>
  typed === "numbers" ? Array.from({ length: replicas - witnesses }, (_, id) => id) : typed.split(",").map(Number);

/**
 * Returns the minimum number of complete servers. Without witnesses, it is enough for every majority to include one.
 */
export const shortestOf = (replicas: number, { witnesses }: Options): number =>
  Math.max(1, replicas - majorityOf(replicas) + 1 - witnesses);

export const validate = (name: string, replicas: number, chosen: Options): void => {
  const { heartbeat, suspect, witnesses } = chosen;
  if (suspect < 4 * heartbeat)
    throw new UsageError(`${name}: suspect=${suspect}: allowed: four times heartbeat=${heartbeat}, or more`);
  const max = replicas - majorityOf(replicas);
  if (witnesses > max)
    throw new UsageError(`${name}: witnesses=${witnesses}: with ${replicas} replicas allowed: at most ${max}`);
  const servers = replicas - witnesses;
  const sorted = firstOrderOf(replicas, chosen).sort((a, b) => a - b);
  if (sorted.length !== servers || sorted.some((replica, index) => replica !== index))
    throw new UsageError(`${name}: order=${chosen.order}: allowed: each of the replicas 0 to ${servers - 1}, once`);
};
