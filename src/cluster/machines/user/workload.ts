/** Presents a machine as a workload, which is how plans, threads and processes pass it around. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { createRandom } from "../../../sdk/core/random.ts";
import type { Workload } from "../../../sdk/core/workload.ts";
import { messageOf, operationOf, textOf } from "./calls.ts";
import type { Machine } from "./index.ts";

/** The commands of a workload have made-up times, so that a seed repeats them. Each of a client's is this many ms after its last. */
const [firstTime, interval] = [1_767_225_600_000, 100];

export interface WorkloadOfMachine extends Workload {
  readonly machine: Machine;
}

/** Returns undefined for a workload of the key-value store. */
export const machineIn = (workload: Workload): Machine | undefined => (workload as Partial<WorkloadOfMachine>).machine;

export const workloadOf = (machine: Machine): WorkloadOfMachine => ({
  name: machine.name,
  summary: `the workload of the machine ${machine.name}`,
  source: "its module",
  options: machine.workload.options ?? {},
  machine,
  create: (env, options) => ({
    next(sequence) {
      const { random } = env;
      const [now, seed] = [
        firstTime + interval * sequence + random.below(interval),
        random.below(2 ** 26) * 2 ** 26 + random.below(2 ** 26),
      ];
      try {
        return {
          operation: operationOf(machine, [now, seed, machine.workload.next({ ...env, sequence }, options)]),
          shared: false,
        };
      } catch (error) {
        throw new UsageError(
          `machine ${machine.name}: command ${sequence} of client ${env.client} of its workload: ${messageOf(error)}`,
        );
      }
    },
  }),
});

/** Returns the first calls of a few clients, in turns. Throws a `UsageError`. */
export const firstCallsOf = (workload: Workload, options: object, count: number): string[] => {
  const clients = 6;
  const sources = Array.from({ length: clients }, (_, client) =>
    workload.create(
      { client, clients, site: client % 3, sites: 3, random: createRandom(1, `client ${client}`) },
      options,
    ),
  );
  return Array.from({ length: count }, (_, index) => {
    const { operation } = sources[index % clients]!.next(Math.floor(index / clients));
    return textOf((operation as { readonly call: Uint8Array }).call);
  });
};
