/**
 * Checks progress while the load goes on, in the cases of steady.ts. Other checks of liveness come after the load, when
 * every backlog drains. The limits follow from the case alone, and are wide: they find a collapse, not a slow protocol.
 */
import type { HistoryOperation } from "../../check/history.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { hasReplica, millisecond, second, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { Fault } from "../../cluster/faults/scenario.ts";
import { distancesFrom } from "../../cluster/network/closed-forms.ts";
import { unnamedSites } from "../../cluster/network/topology.ts";
import type { SimulationOutcome } from "../../hosts/sim/simulation.ts";
import type { TimedCase } from "./schema.ts";

export type SteadyCase = TimedCase & { readonly steady: NonNullable<TimedCase["steady"]> };
type Cluster = Omit<SteadyCase, "steps" | "duration">;

/** A protocol has this long to adapt to its links, or to a slow replica. */
export const settlingTime: Micros = 5 * second;

/** A replica that catches up may receive this many times the bytes that it needs, and one window before its link is measured. */
const maxOverhead = 1.5;
const firstWindow = 2 ** 18;

/** Returns how long a link needs for one value of each client. */
const roundTimeOf = ({ replicas, clients, steady, mbps = Infinity }: Cluster): Micros =>
  (8 * steady.valueBytes * replicas * clients) / mbps;

const hopOf = ({ rttMs, jitter, sync }: Cluster): Micros =>
  (Math.max(...rttMs.flat()) / 2) * millisecond + jitter + sync;

/**
 * Returns what a fault that no site can avoid may add to a write, and 0 for other faults. A loss costs a timeout. No
 * protocol promises to replace a slow leader, which may get four messages from each replica for each client's write.
 */
const allowanceOf = ({ replicas, clients }: Cluster, fault?: Fault): Micros => {
  if (fault?.type === "loss") return 3 * second;
  return fault?.type === "slow" && fault.replica === 0 ? 4 * replicas ** 2 * clients * fault.each : 0;
};

/**
 * A write may pass through every replica, take four more hops, wait as long for a conflicting write, and wait three
 * times for the values of all clients.
 */
export const latencyLimitOf = (cluster: Cluster, fault?: Fault): Micros => {
  const { interval, sharedEvery } = cluster.steady;
  const hops = (cluster.replicas + 4) * (sharedEvery === undefined ? 1 : 2);
  return interval + hops * hopOf(cluster) + 3 * roundTimeOf(cluster) + allowanceOf(cluster, fault);
};

/** A replica has time to notice its gap and to open a window, and then twice what one link needs beside the load. */
export const catchUpLimitOf = (cluster: Cluster, downFor: Micros): Micros => {
  const used = roundTimeOf(cluster) / cluster.steady.interval;
  return 3 * second + 30 * hopOf(cluster) + (2 * downFor * used) / (1 - used);
};

type Outcome = Pick<SimulationOutcome, "catchUps" | "elected">;

export class ProgressChecker {
  readonly #protocol: Protocol;
  readonly #options: object;
  readonly #case: SteadyCase;
  /** These are the bytes that were sent to each replica before the fault. */
  readonly #receivedBefore: number[];

  constructor(protocol: Protocol, options: object, steadyCase: SteadyCase) {
    this.#protocol = protocol;
    this.#options = options;
    this.#case = steadyCase;
    this.#receivedBefore = Array.from({ length: steadyCase.replicas }, () => 0);
  }

  sent(now: Micros, to: ReplicaId, bytes: number): void {
    if (now < (this.#case.steps[0]?.at ?? 0)) this.#receivedBefore[to]! += bytes;
  }

  /** Returns a sentence for each kind of progress that the run lacks. */
  check(outcome: Outcome, writes: readonly HistoryOperation[]): string[] {
    const [first, last] = this.#case.steps;
    if (first === undefined) return this.#starvation(writes, settlingTime, null, "without any fault");
    const { at, fault } = first;
    if (allowanceOf(this.#case, fault) > 0) {
      const cause = fault.type === "loss" ? "while some messages were lost" : "while replica 0 was slow";
      return this.#starvation(writes, at + settlingTime, null, cause);
    }
    const replica = "replica" in fault ? fault.replica : "from" in fault ? fault.from : null;
    // No protocol promises to replace a leader that is only slow, and one that crashes must be replaced.
    const leader = outcome.elected.findLast((each) => last === undefined || each.at < last.at)?.replica;
    if (typeof replica !== "number" || replica === leader) return [];
    if (last !== undefined) return [...this.#catchUp(outcome, writes, replica, at, last.at)];
    if ((capabilitiesOf(this.#protocol).toleratedFailures(this.#case.replicas, this.#options) ?? 0) === 0) return [];
    if (fault.type === "slowDisk")
      return this.#starvation(writes, at + settlingTime, replica, `while only the disk of replica ${replica} stalled`);
    if (!this.#canDoWithout(replica)) return [];
    const cause = `while only replica ${replica} was ${fault.type === "slow" ? "slow" : "late"}`;
    return this.#starvation(writes, at + settlingTime, replica, cause);
  }

  /** Reports the first site, other than the faulty one, whose writes took too long on average. */
  #starvation(writes: readonly HistoryOperation[], from: Micros, faulty: ReplicaId | null, cause: string): string[] {
    const { replicas, clients, duration, steps } = this.#case;
    const least = clients * Math.floor((duration - from) / latencyLimitOf(this.#case, steps[0]?.fault));
    const answered = answeredIn(writes, from, duration);
    for (let site = 0; site < replicas; site++) {
      const { length } = answered.filter(({ client }) => client % replicas === site);
      if (site !== faulty && length < least)
        return [
          `${cause}, site ${site} had ${length} ${length === 1 ? "reply" : "replies"} from ${seconds(from)} to ${seconds(duration)}; expected: at least ${least}`,
        ];
    }
    return [];
  }

  *#catchUp(
    { catchUps, elected }: Outcome,
    writes: readonly HistoryOperation[],
    replica: ReplicaId,
    crashed: Micros,
    returned: Micros,
  ): Generator<string> {
    const { replicas, clients, duration, steady } = this.#case;
    const capabilities = capabilitiesOf(this.#protocol);
    // Registers and witnesses need not execute what they have missed.
    if (capabilities.registers || hasReplica(capabilities.witnesses(replicas, this.#options), replica)) return;
    // If the others have waited for the replica, it has missed nothing, and they may need an election.
    if (answeredIn(writes, returned - second, returned).length === 0) return;
    const leader = elected.findLast(({ at }) => at < returned)?.replica;
    const successor = elected.find((each) => each.at >= returned && each.replica !== leader);
    // With this option of the library, a healthy leader hands over on purpose.
    const followsLoad = "lead" in this.#options && this.#options.lead === "busiest";
    if (leader !== undefined && successor !== undefined && !followsLoad)
      yield `replica ${successor.replica} replaced the healthy leader ${seconds(successor.at - returned)} after replica ${replica} had returned`;
    const catchUp = catchUps.find((each) => each.replica === replica);
    if (catchUp === undefined) return;
    if (!catchUp.done) yield `replica ${replica} had not caught up ${seconds(duration - returned)} after it returned`;
    // A missed write is needed once. A new one, or one in flight, costs what it did before the fault.
    const usual = Math.max(...this.#receivedBefore) / Math.max(1, answeredIn(writes, 0, crashed).length);
    const fresh = answeredIn(writes, returned, catchUp.to).length + 2 * replicas * clients;
    const needed =
      answeredIn(writes, crashed, returned).length * steady.valueBytes + fresh * Math.max(usual, steady.valueBytes);
    const sent = catchUp.sent.reduce((sum, bytes) => sum + bytes, 0);
    if (sent > maxOverhead * needed + firstWindow)
      yield `replica ${replica} was sent ${kilobytes(sent)} while it caught up, and needed ${kilobytes(needed)}`;
  }

  /** This holds unless the protocol's own theory says that a site waits for this replica. */
  #canDoWithout(replica: ReplicaId): boolean {
    const { replicas, rttMs } = this.#case;
    const farMs = 1e6;
    const topology = {
      name: "one far replica",
      sites: unnamedSites(replicas),
      rttMs: rttMs.map((row, from) => row.map((rtt, to) => (from === replica || to === replica ? farMs : rtt))),
    };
    return topology.sites.every((_, site) => {
      const distances = distancesFrom({ topology, replicas, leader: 0, ask: "nearest" }, site);
      const { log = 0 } = this.#protocol.closedForm?.(distances, this.#options) ?? {};
      return site === replica || log < (farMs / 2) * millisecond;
    });
  }
}

/** The times of a history are in nanoseconds. */
const answeredIn = (writes: readonly HistoryOperation[], from: Micros, to: Micros): HistoryOperation[] =>
  writes.filter(({ returnedAt }) => returnedAt !== null && returnedAt >= 1000 * from && returnedAt < 1000 * to);

const seconds = (time: Micros): string => `${(time / second).toFixed(1)} s`;
const kilobytes = (bytes: number): string => `${Math.round(bytes / 1000)} kB`;
