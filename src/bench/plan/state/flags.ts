import { UsageError } from "../../../sdk/core/errors.ts";
import { spelled } from "../../../sdk/core/spelling.ts";
import { didYouMean } from "../../../sdk/text/did-you-mean.ts";
import { settingName, withoutOwner } from "../../../sdk/core/setting.ts";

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
  /** If this is set, `clients` has no effect. */
  readonly "total-clients"?: string | undefined;
  readonly rate?: string | undefined;
  /** The default is `inproc`, or `tcp` with an external system. */
  readonly transport?: string | undefined;
  /** A share of a core, or `auto`. */
  readonly "replica-cpu"?: string | undefined;
  readonly endpoints?: string | undefined;
  readonly topology?: string | undefined;
  /** True if the delays in the topology's file are one-way. */
  readonly "one-way"?: boolean | undefined;
  /** The fields of the topology's file that hold the sites and the delay, as in `from=a,to=b,delay=p90`. */
  readonly "topology-fields"?: string | undefined;
  /** The sites that get a replica, separated by commas or plus signs. */
  readonly sites?: string | undefined;
  /** The default is `best`, or the first site with partitions. */
  readonly leader?: string | undefined;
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
  readonly explain?: boolean | undefined;
  /** The folder for CPU profiles. */
  readonly cpuProf?: string | undefined;
  readonly set: readonly string[];
  readonly threshold?: readonly string[] | undefined;
  /** A cluster file, which determines the protocol, the replicas, the transport and the leader. */
  readonly cluster?: string | undefined;
  readonly discovery?: string | undefined;
  /** The flags above that the others have implied, as they would be typed. */
  readonly chosen?: string;
  /** The members of sets in `protocol` that cannot run with the other flags. */
  readonly leftOut?: readonly string[];
  /** The times above that are only defaults, so that a simulation may shorten them; see `Plan.enough`. */
  readonly unstated?: readonly ("duration" | "warmup")[];
}

/** The defaults of those flags that have one. */
export const runDefaults = {
  workload: "conflict",
  clients: "10",
  duration: "10s",
  warmup: "2s",
  seed: "1",
  repeat: "1",
  durability: "none",
} as const satisfies Partial<RunFlags>;

/** Returns whether the user has set this option for any plug-in, with `--set` or with the flag of the same name. */
export const isSetIn = ({ set, conflict }: Pick<RunFlags, "set" | "conflict">, option: string): boolean =>
  (option === "conflict" && conflict !== undefined) ||
  set.some((setting) => withoutOwner(settingName(setting)).toLowerCase() === option.toLowerCase());

/** These go with a stated `--paired`. Each start costs a warm-up. Within 45 s per protocol, more starts leave too little to measure, and fewer widen Student's interval. */
export const pairedDefaults = { duration: "4s", repeat: "5" } as const satisfies Partial<RunFlags>;

/**
 * A simulated figure can have two levels, of which the seed chooses one. Two or three seeds often agree by luck, and then
 * look exact. Five also rank the waits after a fault.
 */
export const simulatedDefaults = { repeat: "5" } as const satisfies Partial<RunFlags>;

/** With this value of `--costs`, work takes no CPU time. */
export const freeWork = "none";

/** V8 needs longer than the usual warm-up to compile a protocol, if the nodes leave it no core. */
export const liveWarmup = "jit";

/**
 * Adapts the defaults of the flags that are not `given` to those that are. `points` are the flags of a sweep's points, which
 * must all get the same defaults.
 */
export const withFittingDefaults = (flags: RunFlags, given: ReadonlySet<string>, points = [flags]): RunFlags => {
  const isSimulated = ({ transport }: RunFlags): boolean => spelled(transport ?? "", ["sim"]) !== undefined;
  const mayExtend = points.every((point) => !isSimulated(point) && point.scenario === undefined);
  const fitting = {
    ...(mayExtend && { warmup: liveWarmup }),
    ...(points.every(isSimulated) && simulatedDefaults),
    ...(flags.paired === true && !flags.chosen?.includes("--paired") && pairedDefaults),
  };
  const defaults = Object.entries(fitting).filter(([name]) => !given.has(name));
  return { ...(points.some(isSimulated) ? withUnstatedTimes(flags, given) : flags), ...Object.fromEntries(defaults) };
};

export const withUnstatedTimes = (flags: RunFlags, given: ReadonlySet<string>): RunFlags =>
  given.has("duration") ? flags : { ...flags, unstated: given.has("warmup") ? ["duration"] : ["duration", "warmup"] };

/** The flags that others may imply. */
export type ImpliedFlags = Partial<
  Record<
    | "replicas"
    | "spares"
    | "partitions"
    | "transport"
    | "durability"
    | "read-by"
    | "duration"
    | "replica-cpu"
    | "paired"
    | "repeat",
    string
  >
>;

/** Refuses an option that nothing has. */
export class UnknownOption extends UsageError {
  readonly known: readonly string[];

  constructor(name: string, known: readonly string[]) {
    super(
      `--set ${name}: this run has no such option${didYouMean(name, known)}; see paxbench list options, or paxbench list PROTOCOL|WORKLOAD`,
    );
    this.known = known;
    this.about(name);
  }
}

/** Returns `scenario` for `--scenario ring`, and `think` for `--set think=1ms`. */
export const keyOfFlag = (flag: string): string => flag.replace(/^--(set )?/, "").split(/[ :=]/)[0]!;

/** Gives `keys` to a refusal that has none, because it comes from a plug-in or from the reader of a file. */
export const concerning = async <T>(keys: readonly string[], step: () => Promise<T>): Promise<T> => {
  try {
    return await step();
  } catch (error) {
    throw error instanceof UsageError && error.keys.length === 0 ? error.about(...keys) : error;
  }
};

/** The flags that describe the file of `--topology`. */
export const topologyHints = ["one-way", "topology-fields"] as const satisfies readonly (keyof RunFlags)[];

/** The default topology of simulated runs. It has no named sites, and takes any number of replicas. */
export const lan = "lan";
