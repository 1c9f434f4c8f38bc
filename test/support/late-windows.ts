/** Importing this module lets the live runs of this process end late, as they may on any busy machine. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { ExecCluster } from "../../src/hosts/exec/cluster.ts";
import { ExternalCluster } from "../../src/hosts/external/cluster.ts";
import type { Cluster } from "../../src/hosts/runtime/coordinator/cluster.ts";
import { RunClock } from "../../src/hosts/runtime/coordinator/run-clock.ts";
import { sliceLength } from "../../src/hosts/runtime/coordinator/time-slices.ts";
import { phase } from "../../src/hosts/runtime/node/phase.ts";
import { RemoteCluster } from "../../src/hosts/runtime/processes/remote-cluster.ts";
import { ThreadCluster } from "../../src/hosts/runtime/threads/thread-cluster.ts";
import type { CommandOptions } from "./command.ts";

const pollIntervalMs = 10;
/** A cluster that is silent for this many µs has stopped, which the test's assertions then report. */
const stallLimit = 10_000_000;
/** A test that has failed never writes its file. Its run fails after this many µs, so that no process stays behind. */
const fileLimit = 240_000_000;

let wanted: CommandOptions = {};
/** A cluster enters the measured phase just before its clock runs it, which tells the clusters of a paired run apart. */
let entering: Cluster;

/** Sets what the following runs wait for. */
export const waitFor = (options: CommandOptions): void => void (wanted = options);

for (const { prototype } of [ExecCluster, ExternalCluster, RemoteCluster, ThreadCluster])
  prototype.enter = new Proxy(Reflect.get(prototype, "enter"), {
    apply: (enter, cluster: Cluster, args) => enter.apply((entering = cluster), args),
  });

/** Yields until the file exists, and then until the cluster has sent this many replies or has stalled. */
function* waiting(cluster: Cluster, clock: RunClock, replies = 0, file?: string): Generator<void> {
  const began = clock.now;
  if (file !== undefined)
    while (!existsSync(file)) {
      assert(clock.now - began < fileLimit, `the test has not written ${file}`);
      yield;
    }
  let repliedAt = clock.now;
  // The first two rises of the count may be for earlier replies.
  for (const more of [1, 1, replies]) {
    const enough = cluster.completed + more;
    while (cluster.completed < enough && clock.now - repliedAt < stallLimit) {
      const before = cluster.completed;
      yield;
      if (cluster.completed > before) repliedAt = clock.now;
    }
  }
}

RunClock.prototype.run = new Proxy(Reflect.get(RunClock.prototype, "run"), {
  async apply(run, clock: RunClock, args) {
    const [current, isOver, , meter] = args;
    const [replies, file] = current === phase.measure ? [wanted.replies, wanted.afterFile] : [wanted.repliesInWarmup];
    if (replies === undefined && file === undefined) return run.apply(clock, args);
    const wait = waiting(entering, clock, replies, file);
    const poll = setInterval(() => wait.next(), pollIntervalMs);
    try {
      await run.apply(clock, args);
      while (!isOver() && !wait.next().done) {
        await clock.nextSlice(current, meter);
        await run.call(clock, current, isOver, sliceLength);
      }
    } finally {
      clearInterval(poll);
    }
  },
});
