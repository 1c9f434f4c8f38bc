/** The draws of a run with transactions that simulations and walks share: times, clocks, deaths of clients, and the workload's options. */
import { millisecond, second, type Micros } from "../../sdk/core/ids.ts";
import type { OptionValue } from "../../sdk/core/option.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import { randomDeaths } from "../../hosts/sim/watched-transactions.ts";
import type { SimulationSettings } from "../../hosts/sim/world.ts";
import type { CaseLimits } from "./case.ts";
import type { Conditions } from "./conditions.ts";
import { hasPartitions } from "./partitions.ts";
import type { Subject } from "./run-case.ts";

export type TransactionTimes = NonNullable<SimulationSettings["transactions"]>;

/** The most partitions that a run with transactions draws. */
export const maxDrawnPartitions = 4;

export const hasTransactions = ({ transactions }: CaseLimits): boolean => transactions === "all";

/** Returns whether a seed runs once more with transactions. These are not the seeds that run again with partitions. */
export const addsTransactions = (limits: CaseLimits, seed: number): boolean =>
  limits.transactions === "some" && (hasPartitions(limits) ? seed % 2 === 0 : seed % 4 === 2);

export const partitionsWithTransactions = (seed: number): number =>
  [1, 2, 2, 3, 3, maxDrawnPartitions][createRandom(seed, "fuzz transactions partitions").below(6)]!;

/** Returns the conditions that a run needs for transactions, in place of those that it has. */
export const withTransactions = (
  subject: Subject,
  given: Conditions & { readonly gather?: Micros | undefined },
  limits: CaseLimits,
  random: Random,
): Pick<Conditions, "transactions" | "readBy" | "mix" | "service"> => {
  const of = (...choices: readonly number[]): number => choices[random.below(choices.length)]!;
  const { times = {} } = limits;
  // With one group, the other kinds of read would leave nothing of transactions to test.
  const prefersSnapshots = random.below(2) === 0 || !hasPartitions(limits) || given.readBy === "local";
  const readBy = limits.readBy ?? (prefersSnapshots ? "snapshot" : given.readBy);
  // Commit wait matters only to snapshot reads, and only if epsilon exceeds the time of a command.
  const epsilon = (readBy === "snapshot" ? of(0, 10, 50, 100, 200) : of(0, 0, 10)) * millisecond;
  const age = Math.min(of(0, 0, 0, 50, 500) * millisecond, (times.versions ?? Infinity) / 2);
  const staleness = readBy === "snapshot" ? (times.staleness ?? Math.floor(age)) : 0;
  // A read must be able to finish before its versions expire, unless a fault delays it.
  const versions = staleness + of(400, 400, 1000, 10_000) * millisecond + (given.gather ?? 0);
  const hasModel = subject.workload.model !== undefined;
  return {
    transactions: {
      epsilon,
      staleness,
      versions,
      ...times,
      clockSync: of(0.2, 1, 30) * second,
      deaths: of(0, 0.02, 0.1, 0.1),
      workloadOptions: workloadOptionsOf(subject, limits, random),
    },
    readBy,
    // A workload with a model depends on its own keys and values, and the service's calls have no versions.
    mix: hasModel ? undefined : given.mix,
    service: hasModel || readBy === "snapshot" ? undefined : given.service,
  };
};

/** Draws from each option's `tries`, unless the user has set it. A value that does not suit the partitions is left out. */
const workloadOptionsOf = (
  { workload, workloadOptions, typed = [] }: Subject,
  { partitions = 1 }: CaseLimits,
  random: Random,
): Record<string, OptionValue> => {
  const drawn: Record<string, OptionValue> = {};
  for (const [name, { tries = [] }] of Object.entries(workload.options)) {
    if (tries.length === 0) continue;
    const value = tries[random.below(tries.length)]!;
    if (!typed.includes(name) && canSplit(workload, partitions, { ...workloadOptions, ...drawn, [name]: value }))
      drawn[name] = value;
  }
  return drawn;
};

const canSplit = (workload: Workload, partitions: number, options: object): boolean => {
  try {
    workload.splits?.(partitions, options);
    return true;
  } catch {
    return false;
  }
};

/** Returns what a simulation or a walk needs to know of the run's transactions. */
export const transactionSettingsOf = (
  { transactions }: Conditions,
  seed: number,
): Pick<SimulationSettings, "transactions" | "clockSync" | "clocksKeepEpsilon" | "death"> =>
  transactions === undefined
    ? {}
    : {
        transactions,
        clockSync: transactions.clockSync,
        clocksKeepEpsilon: true,
        death: randomDeaths(transactions.deaths, seed),
      };
