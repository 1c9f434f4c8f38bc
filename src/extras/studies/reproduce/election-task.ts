/**
 * Simulates many elections with one setting, as a task in a worker pool. Its input and output cross threads, so they
 * are plain data.
 */
import { askOf } from "../../../bench/plan/state/per-protocol.ts";
import { millisecond, second, type Micros } from "../../../sdk/core/ids.ts";
import { createRandom } from "../../../sdk/core/random.ts";
import type { Step } from "../../../cluster/faults/scenario.ts";
import { evenTopology } from "../../../cluster/network/topology.ts";
import { loadProtocol, loadWorkload } from "../../../hosts/plugins/modules.ts";
import { simulate } from "../../../hosts/sim/simulation.ts";
import type { Plan, PlannedRun } from "../../../bench/plan/planned.ts";

export interface ElectionTask {
  readonly plan: Plan;
  readonly run: PlannedRun;
  /** The round trip between any two replicas. */
  readonly rttMs: number;
  /** The time after which an election is given up. */
  readonly limitMs: number;
  /** One seed per election. */
  readonly seeds: readonly number[];
}

/** The load has ended by this time, and only the election follows. */
const restarts: Micros = second / 2;
const firstCrash: Micros = 50 * millisecond;
const nextCrash: Micros = 25 * millisecond;

/**
 * Returns the ms without a leader for each seed, or Infinity if none was elected in time.
 *
 * Under a short load, the replicas crash one after another and the leader last, so that each has a longer log than the
 * one before. Then all but the leader restart at the same moment. Their timers now stand as they would after a
 * heartbeat to all, and the leader is taken to crash at a random moment in the following heartbeat interval.
 */
export default async ({ plan, run, rttMs, limitMs, seeds }: ElectionTask): Promise<number[]> => {
  const { replicas, initialLeader, harness } = plan;
  const followers = Array.from({ length: replicas }, (_, replica) => replica).filter(
    (replica) => replica !== initialLeader,
  );
  const crashes = [...followers.toReversed(), initialLeader].map((replica, i): Step => ({
    at: firstCrash + i * nextCrash,
    fault: { type: "crash", replica, unsynced: "lost" },
  }));
  const steps = [
    ...crashes,
    ...followers.map((replica): Step => ({ at: restarts, fault: { type: "restart", replica } })),
  ];
  const [protocol, workload] = [await loadProtocol(run.protocol.url), await loadWorkload(plan.workload.url)];
  /** Returns the µs from the restart until some replica leads. */
  const electedAfter = (seed: number, limit: Micros): Micros => {
    let elected = Infinity;
    simulate(
      {
        protocol,
        protocolOptions: run.protocol.options,
        workload,
        workloadOptions: plan.workload.options,
        topology: evenTopology(replicas, rttMs),
        replicas,
        initialLeader,
        clientsPerSite: plan.clientsPerSite,
        ask: askOf(harness, run.protocol),
        commands: 40,
        seed,
        warmup: 0,
        untilSteady: false,
        duration: restarts + limit,
        requestTimeout: 20 * millisecond,
        think: 0,
        shortestTurn: 100,
        jitter: harness.jitter,
        sync: 0,
        batch: harness.batch,
        openLoop: null,
        costs: null,
        machine: null,
        scenario: { name: "election", steps },
      },
      { led: (now) => (elected = now > restarts ? Math.min(elected, now - restarts) : elected) },
    );
    return elected;
  };
  // The published figure sets this option.
  const heartbeat = Number(run.protocol.options["heartbeat"]) * millisecond;
  return seeds.map((seed) => {
    const crashed = createRandom(seed, "crash").below(heartbeat);
    let elected = Infinity;
    // Few elections are slow, and a simulation cannot end early. So start with a short run, and repeat it longer if
    // needed.
    for (
      let limit = Math.min(second, limitMs * millisecond);
      elected === Infinity && limit <= limitMs * millisecond;
      limit *= 10
    )
      elected = electedAfter(seed, limit);
    return (elected - crashed) / millisecond;
  });
};
