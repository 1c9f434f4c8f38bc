/**
 * Estimates how close the CPUs were to saturation. Utilization does not show that: a node that batches is busy at any
 * load, and serves more clients with longer turns. Only the work that grows with the number of requests can saturate.
 */
import type { Work, WorkKind } from "../../cluster/measure/work.ts";
import type { Costs } from "../../hosts/sim/costs.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { nodeNameIn } from "../result/partitions.ts";
import type { CpuTime, RunResult } from "../result/result.ts";
import { sum } from "../../sdk/core/lists.ts";

type Observed = Pick<
  RunResult,
  "transport" | "connections" | "costs" | "replicaCpu" | "nodes" | "durationMs" | "partitioning"
> & {
  readonly work: NonNullable<RunResult["work"]>;
};

export interface CpuSetup {
  /** The cores that all nodes share, or Infinity if each has its own. */
  readonly cores: number;
  /** The maximum number of requests in a command. */
  readonly batch: number;
  /** The costs of the simulated load generator, or null if it is live or takes no time. */
  readonly loadCosts: Costs | null;
}

export interface CpuPressure {
  /** Utilization of the busiest node, or of the shared cores, by per-request work alone. */
  readonly utilization: number;
  /**
   * Share of a client's cycle that it waits for per-request work. If all clients travel in a few batches, the nodes
   * work one after the other, and more clients only make the batches slower although no node is always busy.
   */
  readonly delay: number;
}

/** If a scenario has slowed a replica down, a simulated one has `costs` of its own, and a live one waits for `each` input. */
type Node = CpuTime & { readonly done: Work; readonly costs?: Costs; readonly each?: Micros };

/** Converts a replica's use of a real core into that of its own, which `--replica-cpu` makes slower. */
export const ofOwnCore = (cpu: number, { replicaCpu }: Pick<RunResult, "replicaCpu">): number =>
  cpu / (replicaCpu ?? 1);

/**
 * A request waits for about this many mean turns of a node. It passes the node twice, finds a turn in progress each
 * time, and is more likely to be in a long turn than in a short one.
 */
const turnsWaited = 8;

/** Returns the share of `cycleMs` that a request waits for a node, which is `busy` for that share of the time. */
export const waitedFor = ({ done }: Node, busy: number, cycleMs: number, durationMs: number): number =>
  busy * Math.min(1, turnsWaited / ((done.turn * cycleMs) / durationMs));

/** `cycleMs` is the mean time from one request of a client to its next. */
export const cpuPressureOf = (run: Observed, { cores, batch, loadCosts }: CpuSetup, cycleMs: number): CpuPressure => {
  const { work, nodes, costs, durationMs } = run;
  const described = (node: Node, name: string, share: number) => {
    const busy = nodes?.find((each) => each.node === name)?.busy ?? ofOwnCore(node.cpu, run);
    return { cpu: node.cpu, busy, share, waited: waitedFor(node, busy, cycleMs, durationMs) };
  };
  const commandsGrow = batch > 1 && work.replicas.every(({ done }) => done.request < (done.turn * batch) / 2);
  const shareOf = (node: Node, simulated: Costs | null, isReplica: boolean): number => {
    if (node.cpuMs === 0 || node.done.turn === 0) return 0;
    const unbatched = isReplica && commandsGrow ? unbatchedShare(node, work.replicas) : 1;
    if (simulated !== null) return simulatedShare(node, node.costs ?? simulated, unbatched);
    const share = liveShare(node, run, isReplica);
    const [own, { each = 0, done }] = [ofOwnCore(node.cpuMs, run) * 1000, node];
    return (
      (own * share + each * (done.request + unbatched * done.receive)) / (own + each * (done.request + done.receive))
    );
  };
  const replicas = work.replicas.map((node) =>
    described(node, nodeNameIn(run, node.replica), shareOf(node, costs && costs.micros, true)),
  );
  const loads = work.loads.map((node, load) => described(node, `load ${load}`, shareOf(node, loadCosts, false)));
  const all = [...replicas, ...loads];
  const total = sum(all.map(({ cpu, share }) => cpu * share)) + (work.judge?.cpu ?? 0);
  // A request passes its load generator, the replica that orders it, and one that acknowledges it.
  const path = costs?.micros.inputs === 1 ? [] : [...busiest(loads, 1), ...busiest(replicas, 2)];
  return {
    utilization: Math.max(total / cores, ...all.map(({ busy, share }) => busy * share)),
    delay: sum(path.map(({ waited, share }) => waited * share)) / Math.max(1, sum(path.map(({ waited }) => waited))),
  };
};

const perTurn = ["turn", "read", "write", "sync"] as const;
const perCommand = ["receive", "send", "record"] as const;

/**
 * Returns the share of a replica's messages that multiply with the load. Longer turns reduce only the first message
 * from each peer in a turn. The peers decide on the others, and an idle peer passes each request on alone.
 */
const unbatchedShare = (node: Node, replicas: readonly Node[]): number => {
  const peers = replicas.filter((peer) => peer !== node);
  const requests = sum(peers.map(({ done }) => done.request));
  if (requests === 0 || node.done.receive === 0) return 0;
  const alone = sum(peers.map(({ done }) => Math.min(done.request, done.turn))) / requests;
  return alone * Math.max(0, 1 - node.done.read / node.done.receive);
};

/** The share of a simulated node's CPU time that larger batches would not save. */
const simulatedShare = ({ done, cpuMs }: Node, costs: Costs, unbatched: number): number => {
  const inputs = done.receive + done.request;
  if (costs.inputs === 1 || (costs.inputs > 1 && inputs >= (done.turn * costs.inputs) / 2)) return 1;
  const timeOf = (kinds: readonly WorkKind[]): number => sum(kinds.map((kind) => costs[kind] * done[kind])) / 1000;
  return 1 - (timeOf(perTurn) + (1 - unbatched) * timeOf(perCommand)) / cpuMs;
};

/**
 * Describes the cost of an empty turn of a live node. `items` is the number of requests, messages or kilobytes that cost as much
 * in the built-in protocols; this ratio depends little on the machine. `maxMicros` is a bound for a slow machine, by
 * which a protocol that spends much more on a request is recognized.
 */
interface EmptyTurn {
  readonly items: number;
  readonly maxMicros: number;
}

const turnInThreads: EmptyTurn = { items: 40, maxMicros: 100 };
const turnOverTcp: EmptyTurn = { items: 128, maxMicros: 500 };
/** A request on a client's own connection takes a read and a write, which cost about a third of an empty turn. */
const itemsOfOwnRequest = 40;

/** Estimates the same share for a live node, where the kernel reports only the sum of all work. */
const liveShare = ({ done, cpuMs }: Node, { transport, connections }: Observed, isReplica: boolean): number => {
  const empty = transport === "inproc" ? turnInThreads : turnOverTcp;
  const ownRequests = connections === "per-client" ? (isReplica ? done.request : done.send) : 0;
  const kilobytes = (done.byteIn + done.byteOut) / 1000;
  const items = done.receive + kilobytes + (isReplica ? done.execute + done.send : 0) + ownRequests * itemsOfOwnRequest;
  return Math.max(items / (items + done.turn * empty.items), 1 - (done.turn * empty.maxMicros) / 1000 / cpuMs);
};

const busiest = <T extends { readonly cpu: number }>(nodes: readonly T[], count: number): T[] =>
  nodes.toSorted((a, b) => b.cpu - a.cpu).slice(0, count);
