/**
 * The identity in a journal's header. It has what a cluster must keep for as long as its journals last, whichever
 * version of paxbench runs it.
 */
import type { ReplicaId } from "../core/ids.ts";
import type { OptionValue } from "../core/option.ts";

export interface Identity {
  readonly cluster: string;
  /** The number of the group, and its nodes as a list in text. The first group has neither. */
  readonly group?: number;
  readonly nodes?: string;
  readonly protocol: string;
  /** The version of the protocol's records. */
  readonly records: number;
  readonly replicas: number;
  /** How many of the replicas began as spares. The default is 0. */
  readonly spares?: number;
  readonly leader: ReplicaId;
  /** The values that the protocol's options had. */
  readonly options: Readonly<Record<string, OptionValue>>;
  /** The options that the cluster file sets. All others follow the protocol's defaults, which a version may change. */
  readonly chosen: readonly string[];
}

/**
 * Describes the first difference that keeps the cluster from using the journal, or returns null if there is none. An
 * option that only one side knows is ignored, because a version has added or removed it.
 */
export const differenceOf = (journal: Identity, cluster: Identity): string | null => {
  for (const [key, name] of Object.entries(names)) {
    const [was = 0, is = 0] = [journal[key as keyof typeof names], cluster[key as keyof typeof names]];
    if (was !== is) return `its ${name} is ${was}; allowed: ${is}`;
  }
  for (const [option, was] of Object.entries(journal.options)) {
    const is = cluster.options[option];
    const byDefault = !journal.chosen.includes(option) && !cluster.chosen.includes(option);
    if (is !== undefined && is !== was && !byDefault) return `its option ${option} is ${was}; allowed: ${is}`;
  }
  return null;
};

const names = {
  cluster: "name",
  group: "group",
  nodes: "list of nodes",
  protocol: "protocol",
  records: "version of records",
  replicas: "number of replicas",
  spares: "number of spares",
  leader: "leader",
} as const;
