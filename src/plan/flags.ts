/** The flags of `run` as they were typed, defaults filled in; undefined where there is none. */
export interface RunFlags {
  readonly protocol: readonly string[];
  readonly workload: string;
  readonly conflict?: string | undefined;
  readonly replicas?: string | undefined;
  /** Replicas that stand by until a scenario makes them members. */
  readonly spares?: string | undefined;
  readonly clients: string;
  readonly rate?: string | undefined;
  /** By default `inproc`, with an external system `tcp`. */
  readonly transport?: string | undefined;
  readonly endpoints?: string | undefined;
  readonly topology?: string | undefined;
  readonly leader: string;
  readonly duration: string;
  readonly warmup: string;
  readonly seed: string;
  readonly repeat: string;
  readonly scenario?: string | undefined;
  /** Name or file. */
  readonly costs?: string | undefined;
  readonly durability: string;
  readonly "read-by"?: string | undefined;
  readonly history?: boolean | undefined;
  /** A folder. */
  readonly cpuProf?: string | undefined;
  readonly set: readonly string[];
  readonly threshold?: readonly string[] | undefined;
  /** A file; it stands for protocol, replicas, transport and leader. */
  readonly cluster?: string | undefined;
}

/** What flags of `run` are where nobody says otherwise; those that are absent have none. */
export const runDefaults = {
  workload: "conflict",
  clients: "10",
  leader: "0",
  duration: "10s",
  warmup: "2s",
  seed: "1",
  repeat: "1",
  durability: "none",
} as const satisfies Partial<RunFlags>;

/**
 * The topology of simulated runs where nobody says otherwise. It has no sites of its own, and takes replicas in any
 * number.
 */
export const lan = "lan";
