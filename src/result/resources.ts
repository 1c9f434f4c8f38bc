/** The parts of `result.json` that describe the use of CPUs, disks and links, and which of them limited a run. */

/** `cpu`: as a share of one core. */
export interface CpuTime {
  readonly cpuMs: number;
  readonly cpu: number;
}

/** µs: of the replica that used most, and of all replicas together. */
export interface CpuPerOperation {
  readonly busiest: number;
  readonly replicas: number;
}

/** What a node of a live run used of its machine in the measured window. */
export interface NodeResult {
  /** "replica 0", "load 0": a thread, or of a process the one that takes turns. */
  readonly node: string;
  /** Time that it ran on a core, as a share of the window. Null before Node 22.19. */
  readonly cpu: number | null;
  /** Time that it had something to do, running or waiting for a core, as a share of the window. */
  readonly busy: number;
  /** Garbage collection. */
  readonly pauses: { readonly count: number; readonly totalMs: number; readonly longestMs: number };
}

/** The machine that a live run's replicas and load shared, in the measured window. */
export interface MachineResult {
  readonly cores: number;
  /** In use, on average, by all programs (null: not known, as under a CPU limit); and by this run. */
  readonly usedCores: number | null;
  readonly ownCores: number;
  /** Given to other virtual machines, on average. Older results do not say. */
  readonly stolenCores?: number;
}

/** The journal of one replica in the measured window. */
export interface DiskResult {
  readonly replica: number;
  /** Share of the window in which a write or a sync was in progress. */
  readonly busy: number;
  /** Mean time to make one group of records durable. */
  readonly syncMs: number;
}

/** One direction of a link between replicas whose bandwidth the topology limits, in the measured window. */
export interface LinkResult {
  readonly from: number;
  readonly to: number;
  /** Bytes sent, as a share of what the link can carry. Above 1 its queue grows. */
  readonly utilization: number;
}

/** What bounded the throughput of a run. `latency` means that no resource was saturated. */
export const limitKinds = ["generator", "replica", "disk", "network", "latency"] as const;

export interface Limit {
  readonly by: (typeof limitKinds)[number];
  /** One line with the measurement that shows it. */
  readonly detail: string;
}
