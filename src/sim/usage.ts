/** What the nodes of a simulation use of their CPUs, disks and links. */
import { diskTimeSince, type IoUsage } from "../measure/usage.ts";
import { workSince, type WorkDone } from "../measure/work.ts";
import type { World } from "./world.ts";

export interface SimulatedUsage {
  /** By replica; null where work takes no time. */
  readonly work: readonly WorkDone[] | null;
  /** Null unless the load generator and the checker share cores with the replicas. */
  readonly harnessWork: { readonly load: WorkDone; readonly judge: WorkDone } | null;
  readonly io: IoUsage;
}

/** Returns a function that returns the usage from now until it is called. */
export const usageMeter = (world: World): (() => SimulatedUsage) => {
  const before = read(world);
  return () => {
    const { work, harness, disks, links } = read(world);
    return {
      work: world.settings.costs && work.map((later, replica) => workSince(before.work[replica]!, later!)),
      harnessWork: harness && {
        load: workSince(before.harness!.load, harness.load),
        judge: workSince(before.harness!.judge, harness.judge),
      },
      io: {
        disks: disks.map((later, replica) => diskTimeSince(before.disks[replica]!, later)),
        links: links.map((row, from) => row.map((later, to) => later - before.links[from]![to]!)),
      },
    };
  };
};

const read = ({ replicas, machine, network }: World) => ({
  work: replicas.map(({ work }) => work),
  harness: machine && machine.work,
  disks: replicas.map(({ diskTime }) => ({ ...diskTime })),
  links: replicas.map((_, from) => replicas.map((__, to) => network.path(from, to).transmitting)),
});
