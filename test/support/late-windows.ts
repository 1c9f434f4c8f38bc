/** Importing this module lets the live runs of this process end late, as they may on any busy machine. */
import { ExecCluster } from "../../src/hosts/exec/cluster.ts";
import { ExternalCluster } from "../../src/hosts/external/cluster.ts";
import type { Cluster } from "../../src/hosts/runtime/coordinator/cluster.ts";
import { RunClock } from "../../src/hosts/runtime/coordinator/run-clock.ts";
import { phase, type Phase } from "../../src/hosts/runtime/node/phase.ts";
import { RemoteCluster } from "../../src/hosts/runtime/processes/remote-cluster.ts";
import { ThreadCluster } from "../../src/hosts/runtime/threads/thread-cluster.ts";

/** These times are in µs. A cluster that is silent for `stallLimit` has stopped, which the test's assertions then report. */
const pollInterval = 10_000;
const stallLimit = 10_000_000;

let wanted: Partial<Record<Phase, number>> = {};
let completed: () => number;

for (const { prototype } of [ExecCluster, ExternalCluster, RemoteCluster, ThreadCluster])
  prototype.enter = new Proxy(Reflect.get(prototype, "enter"), {
    apply(enter, cluster: Cluster, args) {
      completed = () => cluster.completed;
      enter.apply(cluster, args);
    },
  });

RunClock.prototype.run = new Proxy(Reflect.get(RunClock.prototype, "run"), {
  async apply(run, clock: RunClock, args) {
    const [current, isOver, length] = args;
    if (wanted[current] === undefined) return run.apply(clock, args);
    const end = clock.now + length;
    let repliedAt = clock.now;
    // The first two rises of the count may be for replies from before the window.
    for (const replies of [1, 1, wanted[current]]) {
      const enough = completed() + replies;
      while (completed() < enough && !isOver() && clock.now - repliedAt < stallLimit) {
        const before = completed();
        await run.call(clock, current, isOver, pollInterval);
        if (completed() > before) repliedAt = clock.now;
      }
    }
    return run.call(clock, current, isOver, Math.max(0, end - clock.now));
  },
});

/**
 * Keeps each measured window of `action` open until it has this many replies, and each warm-up until it has `inWarmup`.
 * Runs must not be paired or concurrent.
 */
export const withReplies = async <T>(replies: number, action: () => Promise<T>, inWarmup?: number): Promise<T> => {
  wanted = { [phase.warmUp]: inWarmup, [phase.measure]: replies };
  try {
    return await action();
  } finally {
    wanted = {};
  }
};
