/** Decides which paired runs use the same processes, one after the other. */
import type { KeptNodes } from "../../hosts/runtime/processes/kept-nodes.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import type { Job } from "./job.ts";

/** A job that new processes only rehearse: its run is very short, and its result is not kept. */
export interface Rehearsal extends Job {
  readonly inPlaceOf: Job;
}

const rehearsalMs = 20;

const rehearsalOf = (job: Job): Rehearsal => ({
  ...job,
  plan: {
    ...job.plan,
    // The command that replays a failure is built from these flags.
    typed: { ...job.plan.typed, warmup: "0s", duration: `${rehearsalMs}ms` },
    warmup: 0,
    untilSteady: false,
    duration: rehearsalMs * millisecond,
  },
  inPlaceOf: job,
});

/** After a rehearsal, one warm-up compiles the code for all loads, which can take longer than the usual limit allows. */
export const afterRehearsal = (job: Job): Job => ({ ...job, plan: { ...job.plan, warmup: 1.5 * job.plan.warmup } });

/**
 * Runs with the same key differ only in their load: the clients, the rate, or the size of values. It is null if a run needs
 * new processes: a warm-up that the user has chosen must mean the same at every point, and a journal stays open until its
 * process ends.
 */
export const clusterKeyOf = (job: Job | Rehearsal): string | null => {
  const { plan, run } = "inPlaceOf" in job ? job.inPlaceOf : job;
  if (plan.transport !== "tcp" || plan.untilSteady !== "jit" || plan.durability !== "none") return null;
  const workload = { url: plan.workload.url, options: { ...plan.workload.options, valueBytes: null } };
  return JSON.stringify([
    run,
    { ...plan, workload, typed: null, clientsPerSite: null, totalClients: null, openLoop: plan.openLoop !== null },
  ]);
};

export class WarmClusters {
  #kept: { readonly key: string; readonly nodes: KeptNodes }[] = [];
  readonly #searches: boolean;

  /** A sweep that `searches` for its loads has later jobs that are not known yet. */
  constructor(searches = false) {
    this.#searches = searches;
  }

  /**
   * Returns the rehearsals of a group, if it gets new processes that a `later` job will use too. V8 compiles for the paths that
   * it has seen. The end of a run and the new nodes of the next one take other paths, so V8 would discard its largest functions
   * and compile them again. After a rehearsal, it has seen those paths before it compiles anything.
   */
  rehearsalsFor(group: readonly Job[], later: readonly Job[]): Rehearsal[] {
    const keeping = group.filter((job) => clusterKeyOf(job) !== null);
    const fresh = keeping.map(clusterKeyOf).filter((key) => !this.#kept.some((kept) => kept.key === key));
    const areReused = this.#searches || later.some((job) => fresh.includes(clusterKeyOf(job)));
    return fresh.length > 0 && areReused ? keeping.map(rehearsalOf) : [];
  }

  /** Returns the processes for each job of a group. It ends all others, so that they need no memory beside the group. */
  async keepFor(jobs: readonly Job[]): Promise<(KeptNodes | undefined)[]> {
    const { KeptNodes: Nodes } = await import("../../hosts/runtime/processes/kept-nodes.ts");
    const taken = jobs.map(clusterKeyOf).map((key) => {
      if (key === null) return undefined;
      const index = this.#kept.findIndex((kept) => kept.key === key);
      return index < 0 ? { key, nodes: new Nodes() } : this.#kept.splice(index, 1)[0];
    });
    await this.end();
    this.#kept = taken.filter((kept) => kept !== undefined);
    return taken.map((kept) => kept?.nodes);
  }

  async end(): Promise<void> {
    await Promise.all(this.#kept.splice(0).map(({ nodes }) => nodes.end()));
  }
}
