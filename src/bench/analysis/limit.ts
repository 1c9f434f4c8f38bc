/** Determines what limited the throughput of a run. docs/results.md explains the verdicts. */
import { sum } from "../../sdk/core/lists.ts";
import { cpuPressureOf, ofOwnCore, type CpuPressure, type CpuSetup } from "./cpu-pressure.ts";
import { nodeNameIn } from "../result/partitions.ts";
import { wholePercent } from "../result/percent.ts";
import type { Limit, RunResult } from "../result/result.ts";
import { dominates } from "../result/transactions.ts";
import { disturbancesOf } from "./degraded.ts";
import { byChance } from "../result/interval.ts";

type Observed = Pick<
  RunResult,
  | "completed"
  | "durationMs"
  | "external"
  | "simulated"
  | "transport"
  | "connections"
  | "costs"
  | "replicaCpu"
  | "work"
  | "nodes"
  | "machine"
  | "disks"
  | "links"
  | "cards"
  | "faults"
  | "leaders"
  | "openLoop"
  | "throughputOpsPerSec"
  | "timeline"
  | "latencyMs"
  | "sites"
  | "replicas"
  | "partitioning"
  | "transactions"
  | "environment"
>;

export interface Setup extends CpuSetup {
  /** Mean pause of a closed-loop client between its requests. */
  readonly thinkMs: number;
  /** This is the utilization of the busiest link of a site that has only clients. */
  readonly clientLink?: number;
  /** How often replicas noted that a command had met one of the protocol's own bounds. */
  readonly limited?: number;
}

/** Above this utilization a resource is saturated even if an open loop kept up. */
const full = 0.9;
/** Above this utilization, or this share of a client's cycle, twice the clients add less than about a third. */
const [nearlyFull, maxCycleLength] = [0.7, 2 / 3];
/** From here up to those bounds, twice the clients may add much or little, so the limit is unknown. */
const [doubtfulUse, doubtfulCycleLength] = [0.6, 0.5];
/** The share of its offered load that an open loop must answer. */
export const answeredOfOffered = 0.95;
/** A protocol's own bound counts if it was met this often per request. One command may hold a hundred requests or more. */
const oftenLimited = 0.001;
/** Bytes per second that nearly fill the slowest link that a cluster is likely to have, 100 Mbit/s. */
const mayFillLink = 10e6;

/** Returns the bottleneck of a run, or null if it may lie outside of what was measured. */
export const limitOf = (run: Observed, setup: Setup): Limit | null => {
  if (run.completed === 0) return null;
  if (run.external) return outsideLimit(run);
  if (run.work === null && !run.simulated) return null;
  const cycleMs = run.latencyMs.response.mean + (run.openLoop === null ? setup.thinkMs : 0);
  // The step `slow` keeps a live replica busy without using a CPU, so only its CPU time counts here.
  const slowed = run.faults?.events.flatMap(({ fault }) =>
    fault.type === "slow" ? nodeNameIn(run, Number(fault.replica)) : [],
  );
  const nodes = run.nodes && run.nodes.filter(({ node }) => !slowed?.includes(node));
  const pressure = run.work
    ? cpuPressureOf({ ...run, nodes, work: run.work }, setup, cycleMs)
    : { utilization: 0, delay: 0 };
  const measured = networkLimit(run) ?? clientLinkLimit(run, setup) ?? blockedWrites(run);
  if (measured !== null) return measured;
  // Requests also take long if they queue in a full network card, so only a CPU that really was busy explains such a run.
  if (mayFillCard(run)) return hasBusyCpu(run, pressure) ? cpuLimit(run, setup, pressure) : null;
  const limit = cpuLimit(run, setup, pressure) ?? slowLeaderLimit(run, setup, cycleMs) ?? syncLimit(run, cycleMs);
  if (limit !== null) return limit;
  // A resource may have been saturated between two faults, which means over the whole window do not show.
  if (disturbancesOf(run).length > 0) return null;
  const { limited = 0 } = setup;
  if (limited >= oftenLimited * run.completed)
    return {
      by: "protocol",
      detail: `commands met a bound of the protocol, such as that on commands in flight, ${limited} times`,
    };
  const doubt = doubtOf(run, setup, pressure);
  if (doubt !== null) return { by: "unknown", detail: doubt };
  return { by: "latency", detail: `${headroomOf(run)}; ${adviceFor(run, setup)}` };
};

/**
 * Returns whether a card may have been full although no measurement shows it. The bandwidth of a cluster is unknown, and each of
 * several leaders has used its card for only a part of the window.
 */
const mayFillCard = ({ simulated, machine, work, cards = [], leaders, durationMs }: Observed): boolean => {
  const hasLeaders = (leaders?.length ?? 0) > 1;
  if (simulated) return hasLeaders && sum(cards.map(({ sending }) => sending)) >= nearlyFull;
  if (machine !== null) return false;
  const bytes = work!.replicas.flatMap(({ done }) => [done.byteIn, done.byteOut]);
  const ofLeaders = hasLeaders ? sum(work!.replicas.map(({ done }) => done.byteOut)) : 0;
  return Math.max(ofLeaders, ...bytes) >= (mayFillLink * durationMs) / 1000;
};

const hasBusyCpu = ({ work }: Observed, { utilization }: CpuPressure): boolean =>
  Math.max(utilization, ...[...(work?.replicas ?? []), ...(work?.loads ?? [])].map(({ cpu }) => cpu)) >= nearlyFull;

/** Returns why twice the load might not give clearly more throughput, or null if it would. */
const doubtOf = (run: Observed, { clientLink = 0 }: Setup, { utilization, delay }: CpuPressure): string | null => {
  const { openLoop, transactions } = run;
  if (transactions && (dominates("lockWaits", transactions) || dominates("aborts", transactions)))
    return "many transactions conflicted, so more clients may not raise the commits";
  // Clients that drop requests wait for replies, as in a closed loop.
  const isOpen = openLoop?.dropped === 0;
  if (isOpen && !keptUp(run)) return "requests piled up, although no measured resource was saturated";
  const link = Math.max(clientLink, busiestChannel(run)?.utilization ?? 0);
  // In a closed loop, a batch takes its time on the CPUs and on the link one after the other.
  const hasHeadroom = isOpen
    ? Math.max(utilization, link) < nearlyFull
    : delay < doubtfulCycleLength && Math.max(utilization, delay + link) < doubtfulUse;
  return hasHeadroom ? null : "a CPU or a link was close to saturation, so more load may add much or little";
};

type Load = Pick<Observed, "openLoop" | "throughputOpsPerSec" | "timeline">;

/** An open loop answered less than was offered, and by more than the chance of its arrivals explains. */
export const isBehind = (run: Load): boolean =>
  run.openLoop !== null &&
  run.throughputOpsPerSec < answeredOfOffered * run.openLoop.offeredOpsPerSec &&
  backlogOf(run) > byChance(run.openLoop.arrived, 3);

/**
 * Returns by how many requests an open loop fell behind. If replies come in bursts, the window may end just before one,
 * so one burst is deducted. Both halves of the window must have such a burst, which rules out the end of a single stall.
 */
export const backlogOf = ({ openLoop, throughputOpsPerSec, timeline: { completed, windowMs } }: Load): number => {
  const { arrived, dropped, offeredOpsPerSec } = openLoop!;
  const missing = arrived * (1 - throughputOpsPerSec / offeredOpsPerSec);
  if (dropped > 0) return missing;
  const gains = completed.map((replies) => replies - (offeredOpsPerSec * windowMs) / 1000);
  const middle = Math.floor(gains.length / 2);
  return missing - Math.min(largestBurst(gains.slice(0, middle)), largestBurst(gains.slice(middle)));
};

/** Returns the largest sum of consecutive positive gains. */
const largestBurst = (gains: readonly number[]): number => {
  let [burst, largest] = [0, 0];
  for (const gain of gains) {
    burst = gain > 0 ? burst + gain : 0;
    largest = Math.max(largest, burst);
  }
  return largest;
};

/** If an open loop kept up, the offered rate determined the throughput, however long requests took. */
export const keptUp = (run: Observed): boolean => run.openLoop !== null && !isBehind(run);

/** Checks only the load generator, because paxbench cannot measure an external system's resources. */
const outsideLimit = ({ nodes }: Observed): Limit | null => {
  const load = highest(nodes ?? [], ({ busy }) => busy);
  if (load === undefined || load.busy <= full) return null;
  return { by: "generator", detail: `${load.node} was busy ${wholePercent(load.busy)} of the time` };
};

/** One direction of a link or of a network card. */
interface Channel {
  readonly kind: "link" | "network card";
  readonly name: string;
  readonly utilization: number;
}

const channelsOf = (run: Observed): Channel[] => [
  ...(run.links ?? []).map(({ from, to, utilization }): Channel => ({
    kind: "link",
    name: `the link from ${nodeNameIn(run, from)} to ${nodeNameIn(run, to)}`,
    utilization,
  })),
  ...(run.cards ?? []).flatMap((card) =>
    (["sending", "receiving"] as const).map((side): Channel => ({
      kind: "network card",
      name: `the ${side} side of the network card of ${nodeNameIn(run, card.replica)}`,
      utilization: card[side],
    })),
  ),
];

/** The channel's queue grew far longer than requests took, so most of them did not wait for it. */
const isBypassed = ({ utilization }: Channel, { durationMs, latencyMs }: Observed): boolean =>
  (utilization - 1) * durationMs > 20 * latencyMs.response.mean;

const clientLinkLimit = (run: Observed, { clientLink = 0 }: Setup): Limit | null =>
  clientLink >= (keptUp(run) ? full : nearlyFull)
    ? {
        by: "network",
        detail: `a link of a site with only clients was ${wholePercent(Math.min(1, clientLink))} utilized`,
      }
    : null;

const busiestChannel = (run: Observed): Channel | undefined => {
  const awaited = channelsOf(run).filter((channel) => !isBypassed(channel, run));
  return highest(awaited, ({ utilization }) => utilization);
};

const networkLimit = (run: Observed): Limit | null => {
  const channel = busiestChannel(run);
  if (channel === undefined || channel.utilization < (keptUp(run) ? full : nearlyFull)) return null;
  const used = wholePercent(Math.min(1, channel.utilization));
  return { by: "network", detail: `${channel.name} was ${used} utilized` };
};

/** Without syncs a replica writes in its own thread, so it seems busy while it waits for a disk that is full of work. */
const blockedWrites = (run: Observed): Limit | null => {
  const { disks = [], work, environment } = run;
  const disk = highest(disks, ({ busy }) => busy);
  const cpu = ofOwnCore(work?.replicas.find(({ replica }) => replica === disk?.replica)?.cpu ?? 1, run);
  if (environment.durability !== "wal" || disk === undefined || disk.busy < nearlyFull || cpu > disk.busy / 2)
    return null;
  return {
    by: "disk",
    detail: `${nodeNameIn(run, disk.replica)} waited for its disk to take writes ${wholePercent(disk.busy)} of the time`,
  };
};

const isSaturated = (run: Observed, { utilization, delay }: CpuPressure): boolean =>
  keptUp(run) ? utilization >= full : utilization >= nearlyFull || delay >= maxCycleLength;

const useText = (cpu: number, run: Observed): string =>
  `${wholePercent(ofOwnCore(cpu, run))} of ${run.replicaCpu ? `its share (${run.replicaCpu} CPU)` : "a core"}`;

const cpuLimit = (run: Observed, setup: Setup, pressure: CpuPressure): Limit | null => {
  const { work } = run;
  const replica = highest(work?.replicas ?? [], ({ cpu }) => cpu);
  if (work === null || replica === undefined || !isSaturated(run, pressure)) return null;

  // Nodes that wait for a core or share a thread are all busy, so CPU time decides between them.
  const nodes = work.replicas.length + work.loads.length;
  const isShared = setup.cores < work.replicas.length * (run.replicaCpu ?? 1) + work.loads.length;
  const load = Math.max(0, ...work.loads.map(({ cpu }) => cpu)) + (isShared ? (work.judge?.cpu ?? 0) : 0);
  const generator = isShared ? "the load generator and the checker" : "the load generator";
  const shared = sharingOf(run, nodes, setup.cores);
  const used = ofOwnCore(replica.cpu, run);
  if (load > used) {
    const detail = `${generator} used ${wholePercent(load)} of a core, the busiest replica ${run.replicaCpu ? useText(replica.cpu, run) : wholePercent(used)}${shared}`;
    return { by: "generator", detail };
  }
  const others =
    work.loads.length === 0 ? "" : `, ${generator} ${wholePercent(load)}${run.replicaCpu ? " of a core" : ""}`;
  const inTurn = shared === "" && used < nearlyFull ? "; the nodes work on the same batches in turn" : "";
  return {
    by: "replica",
    detail: `${nodeNameIn(run, replica.replica)} used ${useText(replica.cpu, run)}${others}${shared}${inTurn}`,
  };
};

/**
 * The step `slow` acts like a higher cost of each input, but is not counted as CPU time. It explains the throughput only
 * if it lasts for the whole window and hits the leader, because quorums and most clients can avoid another replica.
 */
const slowLeaderLimit = (run: Observed, setup: Setup, cycleMs: number): Limit | null => {
  const { work, costs, faults, leaders, durationMs } = run;
  // The final heal has the time of the last event in the window, which is slightly before its end.
  const [event, ...others] = faults?.events.filter(({ atMs }) => atMs < 0.98 * durationMs) ?? [];
  const startMs = run.simulated ? 0 : 0.05 * durationMs; // A live step is always slightly late.
  if (!work || event?.fault.type !== "slow" || event.atMs > startMs || others.length > 0) return null;
  const { replica, each } = event.fault;
  const leader = work.replicas.find((node) => node.replica === replica);
  if (leader === undefined || leaders?.length !== 1 || leaders[0]!.replica !== replica) return null;
  const cpuMs = ofOwnCore(leader.cpuMs, run) + (each * (leader.done.receive + leader.done.request)) / 1000;
  const cpu = Math.min(1, cpuMs / durationMs);
  const slowed = costs
    ? { ...leader, cpuMs, cpu, costs: { ...costs.micros, receive: costs.micros.receive + each } }
    : { ...leader, each };
  const replicas = work.replicas.map((node) => (node === leader ? slowed : node));
  if (!isSaturated(run, cpuPressureOf({ ...run, work: { ...work, replicas } }, setup, cycleMs))) return null;
  return {
    by: "replica",
    detail: `${nodeNameIn(run, leader.replica)}, which the scenario slowed down, was busy ${wholePercent(cpu)} of the time`,
  };
};

/** Explains why a node that used little of a core can be the limit. Empty if the nodes had enough cores. */
const sharingOf = ({ machine, replicaCpu }: Observed, nodes: number, cores: number): string => {
  const others = machine === null ? 0 : (machine.usedCores ?? 0) - machine.ownCores + (machine.stolenCores ?? 0);
  const isContended = others > cores / 4;
  if ((cores >= nodes || replicaCpu) && !isContended) return "";
  return `; ${nodes} nodes share ${cores} ${cores === 1 ? "core" : "cores"}${isContended ? " with other programs" : ""}`;
};

/**
 * Group commit keeps a disk busy at any load, so the disk is the limit only if its syncs make up most of a request's
 * time. The median disk decides, because a quorum does not wait for the slowest.
 */
const syncLimit = (run: Observed, cycleMs: number): Limit | null => {
  const { disks = [], sites, replicas, environment } = run;
  const disk = disks.toSorted((a, b) => a.syncMs - b.syncMs)[Math.floor(disks.length / 2)];
  if (environment.durability !== "fsync" || disk === undefined || keptUp(run)) return null;
  // A slowed replica sees the end of a sync only after its turn, so the syncs of a busy one seem long.
  if ((run.replicaCpu ?? 1) < 1 && run.work?.replicas.some(({ cpu }) => ofOwnCore(cpu, run) >= nearlyFull)) return null;
  const roundTripMs = sites.reduce((sum, { floorMs }) => sum + (floorMs ?? 0), 0) / sites.length;
  // A request waits for two to four syncs in a protocol with quorums, and for up to two at each replica of a chain.
  if (2 * disk.syncMs <= roundTripMs || (2 * replicas + 1) * disk.syncMs < cycleMs) return null;
  const sync = `${Number(disk.syncMs.toPrecision(3))} ms`;
  return {
    by: "disk",
    detail: `the disk of ${nodeNameIn(run, disk.replica)} was busy ${wholePercent(disk.busy)} of the time, with ${sync} per sync; more clients would share each sync`,
  };
};

const headroomOf = (run: Observed): string => {
  const channel = highest(channelsOf(run), ({ utilization }) => utilization);
  if (channel !== undefined && isBypassed(channel, run))
    return `${channel.name} was overloaded, but most requests did not wait for it`;
  const replica = highest(run.work?.replicas ?? [], ({ cpu }) => cpu);
  const batches = ofOwnCore(replica?.cpu ?? 0, run) >= nearlyFull ? " on batches that can still grow" : "";
  const cpu =
    replica === undefined
      ? "work takes no CPU time without --costs"
      : `${nodeNameIn(run, replica.replica)} used ${useText(replica.cpu, run)}${batches}`;
  const network =
    channel === undefined
      ? ""
      : `, the busiest ${channel.kind} used ${wholePercent(channel.utilization)} of its bandwidth`;
  return `nothing was saturated (${cpu}${network})`;
};

const adviceFor = (run: Observed, { thinkMs }: Setup): string => {
  if (run.openLoop === null) return `more clients${thinkMs > 0 ? " or shorter pauses" : ""} would raise throughput`;
  return isBehind(run)
    ? "more clients or a higher --set run.outstanding would raise throughput"
    : "--rate set the throughput";
};

const highest = <T>(items: readonly T[], valueOf: (item: T) => number): T | undefined =>
  items.toSorted((a, b) => valueOf(b) - valueOf(a))[0];
