/** The phases of a live run. Only the coordinator advances them, and every node goes through all of them in order. */
export const phase = {
  /** Nodes load their modules. */
  boot: 0,
  /** Replicas start. */
  start: 1,
  /** Clients fill the store with the data that the workload needs. */
  prepare: 2,
  /** Clients send requests, which are not measured yet. */
  warmUp: 3,
  /** Clients send requests, which are measured. */
  measure: 4,
  /** Open requests are answered, and no new ones are sent. */
  drain: 5,
  /** Replicas that lag catch up. */
  settle: 6,
  /** Nodes report and end. */
  stop: 7,
} as const;
export type Phase = (typeof phase)[keyof typeof phase];
