/** The options of "paxbench/run". They are the flags of the commands, and have the same defaults. */

type Value = string | number | boolean;
type OneOrMore<T> = T | readonly T[];
type Optional<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** The flags that `run` and `sweep` share. Times are strings with a unit, such as "500ms" or "10s". */
interface SharedFlags {
  /** Built-in names, sets such as "all" or "main", paths or packages. `ALIAS=NAME` runs a protocol under another name. */
  protocol: OneOrMore<string>;
  /** Options of the protocols, the workload and the harness, such as `{ reads: 0.9 }`. */
  set: Readonly<Record<string, Value>>;
  "read-by": "log" | "index" | "lease" | "quorum" | "local" | "snapshot";
  durability: "none" | "wal" | "fsync";
  transport: "inproc" | "tcp" | "sim";
  /** Slows each replica to this share of a core: a number up to 1, a text such as "1/8", or "auto". */
  "replica-cpu": number | string;
  /** A built-in name or a file. */
  topology: string;
  /** Says that the delays in the topology's file are one-way. */
  "one-way": boolean;
  /** The fields of the topology's file that hold the sites and the delay, such as "from=a,to=b,delay=p90". */
  "topology-fields": OneOrMore<string>;
  /** The sites that get a replica. */
  sites: OneOrMore<string>;
  replicas: number;
  /** The number of ranges, each with a replica group of its own. */
  partitions: number;
  /** Gives each partition nodes of its own. */
  spread: boolean;
  "manager-replicas": number;
  /** The site or the number of the initial leader. */
  leader: string | number;
  /** CPU costs for the simulator: a built-in name, a file, or "none". Network cards imply "measured". */
  costs: string;
  /** The file of a running cluster. */
  cluster: string;
  /** The endpoints of an etcd in which its replicas register, separated by commas. */
  discovery: string;
  /** The addresses of a running external system. */
  endpoints: OneOrMore<string>;
  /** A built-in name, a path or a package. */
  workload: string;
  /** The path of a state machine of your own, which brings its workload. */
  machine: string;
  /** The conflict rate, 0 … 1. */
  conflict: number;
  /** The number of clients per site, or per share of the load. */
  clients: number;
  /** The number of clients at all sites together. It excludes `clients`. */
  "total-clients": number;
  /** Operations per second in an open loop. Without it the loop is closed. */
  rate: number;
  /** Without this, a simulation that has no scenario ends early once it has had enough requests. */
  duration: string;
  /** A time, "auto" or "auto:TIME". */
  warmup: string;
  repeat: number;
  /** Live comparisons take turns unless this is false. The result then has their ratios to the first protocol in `paired`. */
  paired: boolean;
  /** Adds `explanation` to each run, which must be simulated. */
  explain: boolean;
  seed: number;
  /** The faults to inject: a built-in name or a file. */
  scenario: string;
  spares: number;
  /** Checks linearizability on all operations, not on a sample. */
  history: boolean;
  /** Bounds such as "response.p99<50ms". Each run has their verdicts in `thresholds`. */
  threshold: OneOrMore<string>;
  /** The result folder, which must be new or empty. The default is a new folder in `results/`. */
  out: string;
  /** Writes only the data, which saves the seconds that figures take. */
  "no-report": boolean;
  /** The most threads for simulations. */
  jobs: number;
  /** Aborts the experiment. Finished runs stay in the result folder. */
  signal: AbortSignal;
}

interface RunFlags extends SharedFlags {
  /** The folder for CPU profiles. */
  "cpu-prof": string;
}

interface SweepFlags extends SharedFlags {
  /** The values of each flag or option that varies, such as `{ conflict: [0, 0.1, 1], clients: "1..8" }`. */
  vary: Readonly<Record<string, OneOrMore<Value>>>;
  /** A predefined sweep: a built-in name or a file. */
  plan: string;
  /** Adds runs until each crossing is known to 2 % of the axis. */
  refine: boolean;
  /** Runs only a part of the sweep, such as "3/16". */
  shard: string;
  /** The result folder of an interrupted sweep. */
  resume: string;
}

type CamelCase<S> = S extends `${infer First}-${infer Rest}` ? `${First}${Capitalize<Rest>}` : S;

/** A flag such as `--read-by` may be written as `"read-by"` or as `readBy`. */
type OptionsOf<Flags> = Optional<Flags & { [K in keyof Flags as CamelCase<K> & string]: Flags[K] }>;

export type RunOptions = OptionsOf<RunFlags>;
export type SweepOptions = OptionsOf<SweepFlags>;
