/** Decides which paired runs use the same processes, one after the other. */
import type { KeptNodes } from "../../hosts/runtime/processes/kept-nodes.ts";
import type { Job } from "./job.ts";

/**
 * Runs with the same key differ only in their load: the clients, the rate, or the size of values. It is null if a run needs
 * new processes: a warm-up that the user has chosen must mean the same at every point, and a journal stays open until its
 * process ends.
 */
export const clusterKeyOf = ({ plan, run }: Job): string | null => {
  if (plan.transport !== "tcp" || plan.untilSteady !== "jit" || plan.durability !== "none") return null;
  const workload = { url: plan.workload.url, options: { ...plan.workload.options, valueBytes: null } };
  return JSON.stringify([
    run,
    { ...plan, workload, typed: null, clientsPerSite: null, openLoop: plan.openLoop !== null },
  ]);
};

export class WarmClusters {
  #kept: { readonly key: string; readonly nodes: KeptNodes }[] = [];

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
