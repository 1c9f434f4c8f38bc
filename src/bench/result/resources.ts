/** The parts of `result.json` that describe the use of CPUs, disks and links, and which of them limited a run. */

/** `cpu` is the fraction of one core. */
export interface CpuTime {
  readonly cpuMs: number;
  readonly cpu: number;
}

/** The µs per operation of the busiest replica, and of all replicas together. */
export interface CpuPerOperation {
  readonly busiest: number;
  readonly replicas: number;
}

/** What a node of a live run used of its machine in the measured window. */
export interface NodeResult {
  /** A name such as "replica 0" or "load 0". The figures are for the node's own thread. */
  readonly node: string;
  /** The fraction of the window in which it ran on a core. It is null in results that were measured before Node 22.19. */
  readonly cpu: number | null;
  /** If the node is a process, this is the same for all its threads, including those of the garbage collector. */
  readonly processCpu?: number;
  /** The fraction of the window in which it had work to do, whether running, slowed down or waiting for a core. */
  readonly busy: number;
  /** For a slowed replica, the fraction of the window that it lost because it could not run when it was due. */
  readonly denied?: number;
  /** The pauses for garbage collection. */
  readonly pauses: { readonly count: number; readonly totalMs: number; readonly longestMs: number };
}

/** The machine that a live run's replicas and load shared, in the measured window. */
export interface MachineResult {
  readonly cores: number;
  /**
   * The mean number of cores that all programs used (null if unknown, as under a CPU limit), and that this run used.
   */
  readonly usedCores: number | null;
  readonly ownCores: number;
  /** The mean number of cores that went to other virtual machines. It is absent in older results. */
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

/** The network card of a simulated replica in the measured window. */
export interface CardResult {
  readonly replica: number;
  /** These two are the bytes of one direction, as a share of what the card can carry. Above 1 its queue grows. */
  readonly sending: number;
  readonly receiving: number;
}

/**
 * What bounded the throughput of a run. `latency` means that no resource was saturated, and `unknown` that more load may
 * add much or little. `protocol` means that commands met one of the protocol's own bounds, although no resource was saturated.
 */
export const limitKinds = ["generator", "replica", "disk", "network", "protocol", "latency", "unknown"] as const;

export interface Limit {
  readonly by: (typeof limitKinds)[number];
  /** One line with the measurement that shows it. */
  readonly detail: string;
}
