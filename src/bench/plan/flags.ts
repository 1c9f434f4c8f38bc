import { spelled } from "../../sdk/core/spelling.ts";

/** The flags of `run` as unparsed strings, with their defaults. A flag that has no default may be undefined. */
export interface RunFlags {
  readonly protocol: readonly string[];
  readonly workload: string;
  /** The path of a state machine, which brings its own workload. */
  readonly machine?: string | undefined;
  readonly conflict?: string | undefined;
  readonly replicas?: string | undefined;
  /** The number of replicas that stand by until a scenario makes them members. */
  readonly spares?: string | undefined;
  readonly partitions?: string | undefined;
  readonly spread?: boolean | undefined;
  readonly "manager-replicas"?: string | undefined;
  readonly clients: string;
  readonly rate?: string | undefined;
  /** The default is `inproc`, or `tcp` with an external system. */
  readonly transport?: string | undefined;
  readonly endpoints?: string | undefined;
  readonly topology?: string | undefined;
  /** True if the delays in the topology's file are one-way. */
  readonly "one-way"?: boolean | undefined;
  /** The fields of the topology's file that hold the sites and the delay, as in `from=a,to=b,delay=p90`. */
  readonly "topology-fields"?: string | undefined;
  /** The sites that get a replica, separated by commas or plus signs. */
  readonly sites?: string | undefined;
  readonly leader: string;
  readonly duration: string;
  readonly warmup: string;
  readonly seed: string;
  readonly repeat: string;
  readonly paired?: boolean | undefined;
  readonly scenario?: string | undefined;
  /** A built-in name or a file. */
  readonly costs?: string | undefined;
  readonly durability: string;
  readonly "read-by"?: string | undefined;
  readonly history?: boolean | undefined;
  /** The folder for CPU profiles. */
  readonly cpuProf?: string | undefined;
  readonly set: readonly string[];
  readonly threshold?: readonly string[] | undefined;
  /** A cluster file, which determines the protocol, the replicas, the transport and the leader. */
  readonly cluster?: string | undefined;
  readonly discovery?: string | undefined;
}

/** The defaults of those flags that have one. */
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

/** Each start costs a warm-up. Within 45 s per protocol, more starts leave too little to measure, and fewer widen Student's interval. */
export const pairedDefaults = { duration: "4s", repeat: "5" } as const satisfies Partial<RunFlags>;

/** V8 needs longer than the usual warm-up to compile a protocol, if the nodes leave it no core. */
export const liveWarmup = "jit";

/**
 * Adapts the defaults of the flags that are not `given` to those that are. `points` are the flags of a sweep's points, which
 * must all get the same defaults.
 */
export const withFittingDefaults = (flags: RunFlags, given: ReadonlySet<string>, points = [flags]): RunFlags => {
  const mayExtend = points.every(
    ({ transport, scenario }) => !spelled(transport ?? "", ["sim"]) && scenario === undefined,
  );
  const fitting = { ...(mayExtend && { warmup: liveWarmup }), ...(flags.paired === true && pairedDefaults) };
  return { ...flags, ...Object.fromEntries(Object.entries(fitting).filter(([name]) => !given.has(name))) };
};

/** The flags that describe the file of `--topology`. */
export const topologyHints = ["one-way", "topology-fields"] as const satisfies readonly (keyof RunFlags)[];

/** The default topology of simulated runs. It has no named sites, and takes any number of replicas. */
export const lan = "lan";
