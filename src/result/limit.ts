/** What limited the throughput of a run. docs/load.md explains the rules. */
import { workKinds, type Work, type WorkKind } from "../measure/work.ts";
import type { CpuTime, Limit, RunResult } from "./result.ts";

export type Observed = Pick<
  RunResult,
  | "completed"
  | "external"
  | "simulated"
  | "transport"
  | "costs"
  | "work"
  | "nodes"
  | "machine"
  | "disks"
  | "links"
  | "faults"
  | "openLoop"
  | "throughputOpsPerSec"
  | "latencyMs"
  | "sites"
  | "replicas"
>;

interface Harness {
  readonly batch: number;
  readonly cores: number;
}

const saturated = 0.9;

export const limitOf = (run: Observed, harness: Harness): Limit | null => {
  if (run.completed === 0) return null;
  const limit = networkLimit(run) ?? cpuLimit(run, harness) ?? diskLimit(run);
  if (limit !== null || run.external || run.faults !== null) return limit;
  return { by: "latency", detail: "nothing was saturated" };
};

const networkLimit = ({ links = [] }: Observed): Limit | null => {
  const link = highest(links, ({ utilization }) => utilization);
  if (link === undefined || link.utilization < saturated) return null;
  return {
    by: "network",
    detail: `the link from replica ${link.from} to replica ${link.to} was ${percent(Math.min(1, link.utilization))} utilized`,
  };
};

const diskLimit = ({ disks = [], latencyMs, replicas }: Observed): Limit | null => {
  const disk = highest(disks, ({ busy }) => busy);
  if (disk === undefined || disk.busy < 0.5 || disk.syncMs * 2 * replicas < latencyMs.response.mean) return null;
  return { by: "disk", detail: `the disk of replica ${disk.replica} was busy ${percent(disk.busy)} of the time` };
};

const cpuLimit = (run: Observed, { batch, cores }: Harness): Limit | null => {
  const { work, nodes, costs, external } = run;
  if (external) {
    const load = highest(nodes ?? [], ({ busy }) => busy);
    return load === undefined || load.busy < saturated
      ? null
      : { by: "generator", detail: `${load.node} was busy ${percent(load.busy)} of the time` };
  }
  if (work === null) return null;
  const fixed: Partial<Record<WorkKind, number>> =
    costs === null
      ? run.transport === "inproc"
        ? { turn: 10 }
        : { turn: 10, read: 10, write: 10 }
      : costs.micros.inputs > 0
        ? {}
        : {
            ...costs.micros,
            request: 0,
            execute: 0,
            byteIn: 0,
            byteOut: 0,
            ...(batch === 1 && { send: 0, receive: 0, record: 0 }),
          };
  const own = ({ cpu, cpuMs, done }: CpuTime & { done: Work }): number =>
    cpuMs === 0
      ? 0
      : cpu * Math.max(0, 1 - workKinds.reduce((sum, kind) => sum + (fixed[kind] ?? 0) * done[kind], 0) / 1000 / cpuMs);
  const replica = highest(work.replicas, ({ cpu }) => cpu);
  if (replica === undefined) return null;
  const all = [...work.replicas, ...work.loads];
  const count = run.machine?.cores ?? (run.simulated && cores > 0 ? cores : Infinity);
  const shared = count < all.length;
  const busy =
    nodes === null
      ? Math.max(replica.cpu, all.reduce((sum, { cpu }) => sum + cpu, 0) / count)
      : Math.max(...nodes.map((node) => node.busy));
  const part = all.reduce((sum, node) => sum + own(node), 0) / all.reduce((sum, { cpu }) => sum + cpu, 0);
  if (!(busy * part >= 0.5)) return null;
  const generator = Math.max(0, ...work.loads.map(({ cpu }) => cpu)) + (shared ? (work.judge?.cpu ?? 0) : 0);
  const note = shared ? `; ${all.length} nodes share ${count} cores` : "";
  return generator > replica.cpu
    ? {
        by: "generator",
        detail: `the load generator used ${percent(generator)} of a core, the busiest replica ${percent(replica.cpu)}${note}`,
      }
    : { by: "replica", detail: `replica ${replica.replica} used ${percent(replica.cpu)} of a core${note}` };
};

const highest = <T>(items: readonly T[], of: (item: T) => number): T | undefined =>
  items.toSorted((a, b) => of(b) - of(a))[0];

const percent = (share: number): string => `${Math.round(share * 100)} %`;
