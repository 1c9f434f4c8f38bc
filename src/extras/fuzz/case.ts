/**
 * Draws the cluster and the faults of a seed's run in the mode `time`: replicas, clients, distances, disk speed and a
 * schedule of faults. Except in power cuts, at most a minority is down at any time, or one of two replicas. If members
 * change, that is a minority of the smallest configuration. All faults are healed before the load ends, so that the run
 * can finish.
 */
import { millisecond, second, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import { fewestMembers } from "../../cluster/faults/fewest-members.ts";
import type { Step } from "../../cluster/faults/scenario.ts";
import { changesOf, type Changes } from "./changes.ts";
import { timedExtras } from "./extras.ts";
import { downFromStart, FaultRandom, scriptedNemesisAt, nemesisAt } from "./nemesis.ts";
import type { TimedCase } from "./schema.ts";
import type { TransactionTimes } from "./transactions.ts";

/**
 * In the mode `time`, simulated links, disks and clocks decide the next step. In `steps` it is drawn: see walked.ts.
 */
export const modes = ["time", "steps"] as const;
/** Only some seeds run in these, which simulate time too: see narrow.ts, steady.ts and gateways/case.ts. */
const occasionalModes = ["narrow", "progress", "gateways"] as const;
/** The mode `short` has many short walks from a fresh cluster: see walk/short-walk.ts. */
export const allModes = [...modes, "short", ...occasionalModes] as const;
export type Mode = (typeof allModes)[number];

export const isWalked = (mode: Mode | undefined): boolean => mode === "steps" || mode === "short";

/** Overrides for what a seed draws. Flags set them, and shrinking tightens them. */
export interface CaseLimits {
  readonly mode?: Mode | undefined;
  /** The kind of read is drawn unless this is set. */
  readonly readBy?: ReadKind | undefined;
  readonly replicas?: number | undefined;
  /** The cluster sizes that the protocol accepts. By default any size is drawn. */
  readonly sizes?: readonly number[] | undefined;
  /** If this is true, some runs change the members. */
  readonly changesMembers?: boolean | undefined;
  /** The number of traitors in each group. With `tolerated`, most runs have as many as the protocol tolerates. The default is 0. */
  readonly traitors?: number | "tolerated" | undefined;
  /** Says whether all runs or none have the service. By default some do. */
  readonly service?: boolean | undefined;
  /** A run has one group by default. A campaign then also runs some seeds with partitions: see `limitsOf`. */
  readonly partitions?: number | undefined;
  /** With partitions, these two are drawn unless they are set. */
  readonly spread?: boolean | undefined;
  readonly managers?: number | undefined;
  /** Says which runs have transactions across ranges and snapshot reads. By default none has: see `limitsOf`. */
  readonly transactions?: "all" | "some" | undefined;
  /** With transactions, these are drawn unless they are set. */
  readonly times?: Partial<TransactionTimes> | undefined;
  readonly clients?: number | undefined;
  /** Each client stops after this many requests. By default only the duration limits the load. */
  readonly commands?: number | undefined;
  /** The duration of the load. */
  readonly duration?: Micros | undefined;
  /** The indexes of the drawn faults that are injected. By default all are. */
  readonly faults?: readonly number[] | undefined;
}

export interface FuzzCase extends TimedCase {
  /** The faults that the seed draws and `CaseLimits.faults` keeps. A run needs only `steps`, so they are not stored. */
  readonly faults: readonly Step[];
}

/**
 * A size is drawn as often as it is listed. Most bugs show soonest with three replicas. Even sizes catch a protocol
 * that takes half for a majority.
 */
const sizes = [3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 7, 7, 4, 4, 2, 2, 6];

export const drawnSizes: readonly number[] = [...new Set(sizes)].sort((a, b) => a - b);

export const sizeOf = (random: Random, accepted: readonly number[] = sizes): number => {
  const choices = sizes.filter((size) => accepted.includes(size));
  // If the protocol accepts none, `CaseLimits.replicas` sets the size.
  return choices[random.below(choices.length)] ?? 3;
};

/** These seeds start with replicas down. The period is prime, so they meet everything else that recurs by seed. */
const degradedEvery = 13;

const noChanges: Changes = { spares: 0, steps: [] };

export const caseOf = (seed: number, limits: CaseLimits = {}): FuzzCase => {
  const random = createRandom(seed, "fuzz");
  // Every value is drawn even if a limit overrides it, so that a limit does not shift the other draws.
  const drawn = {
    replicas: sizeOf(random, limits.sizes),
    clients: 1 + random.below(2),
    jitter: random.below(2) * random.below(60 * millisecond),
    sync: syncOf(random),
    duration: (6 + random.below(5)) * second,
  };
  const members = limits.replicas ?? drawn.replicas;
  const changes =
    limits.changesMembers === true
      ? changesOf(createRandom(seed, "fuzz members"), members, drawn.duration - second)
      : noChanges;
  const replicas = members + changes.spares;
  const rttMs = distancesOf(createRandom(seed, "fuzz distances"), replicas);
  const duration = limits.duration ?? drawn.duration;
  const nemeses = faultsOf(random, members, drawn.duration, changes, seed % degradedEvery === 0);
  const extras = timedExtras(createRandom(seed, "fuzz extras"), replicas, nemeses, drawn.duration - second);
  const all = [...nemeses, ...extras].toSorted((a, b) => a.at - b.at);
  const faults = limits.faults === undefined ? all : limits.faults.flatMap((index) => all[index] ?? []);
  const end = duration - second;
  const healed: Step[] = [
    { at: end, fault: { type: "restart", replica: "all" } },
    { at: end, fault: { type: "heal" } },
  ];
  const last = faults
    .filter(({ at }) => at >= drawn.duration - second)
    .map(({ at, fault }) => ({ at: at + duration - drawn.duration, fault }));
  // Any configuration may be active at the end, and must be able to lose a replica.
  const someStayDown = changes.spares === 0 || fewestOf(faults, members) > 2;
  const steps = [
    ...faults.slice(0, faults.length - last.length).filter(({ at }) => at < end),
    ...healed,
    ...(someStayDown ? last : []),
  ];
  return {
    seed,
    ...drawn,
    ...packetLossOf(seed, [0.002, 0.01, 0.05]),
    rttMs,
    replicas,
    ...(changes.spares === 0 ? {} : { spares: changes.spares }),
    duration,
    clients: limits.clients ?? drawn.clients,
    commands: limits.commands,
    readBy: limits.readBy,
    faults,
    steps,
  };
};

/**
 * Every seventh seed has one of these shares. Modes, partitions and transactions recur with periods that have no factor in
 * common with 7, so it meets them all.
 */
export const packetLossOf = (seed: number, shares: readonly number[]): Pick<TimedCase, "packetLoss"> =>
  seed % 7 === 0 ? { packetLoss: shares[createRandom(seed, "fuzz packet loss").below(shares.length)]! } : {};

/** Returns the size of the smallest configuration that the steps can lead to. */
export const fewestOf = (steps: readonly Step[], members: number): number =>
  Math.min(members, ...fewestMembers(steps, members));

/**
 * Either all links are equal, or each direction of each link is drawn, so that replicas differ in which others are
 * near.
 */
const distancesOf = (random: Random, replicas: number): number[][] => {
  const [least, spread] = [20 + random.below(80), random.below(3) * random.below(80)];
  const row = (): number[] => Array.from({ length: replicas }, () => least + random.below(1 + spread));
  return Array.from({ length: replicas }, row);
};

/** A sync takes no time, the time of a real disk, or so long that most crashes lose records. */
const syncOf = (random: Random): Micros => {
  const kind = random.below(4);
  return kind === 0 ? 0 : kind < 3 ? random.below(16 * millisecond) : (50 + random.below(100)) * millisecond;
};

/**
 * Faults often come in bursts, so that one hits before the cluster has recovered from the last. In some runs a replica
 * crashes permanently in the last second, after everything is healed, and the others must do without what only it knew.
 * Runs that lose a disk have no such crash, because a wiped replica may need all the others.
 */
export const faultsOf = (
  random: Random,
  members: number,
  duration: Micros,
  changes: Changes = noChanges,
  isDegraded = false,
): Step[] => {
  const rng = new FaultRandom(random, members + changes.spares, fewestOf(changes.steps, members));
  const { tolerated } = rng;
  const wait = (): Micros => random.below(duration / (random.below(2) === 0 ? 4 : 40));
  // A scripted nemesis comes first, because later the cluster rarely has a leader, all its links and no other fault.
  let steps = random.below(3) === 0 ? scriptedNemesisAt(rng, rng.time(300, 1500)) : [];
  if (isDegraded && tolerated > 0) steps = downFromStart(rng);
  const end = duration - second;
  const nemeses = 1 + random.below(1 + random.below(16));
  // With two replicas, faults begin when both have written to their disks. An earlier crash would look like a lost
  // disk, and the other replica alone is no majority.
  const begin = steps.at(-1)?.at ?? (tolerated === 0 ? second : 0);
  // Members do not change in runs that lose disks, because a wiped replica needs those that know what it did.
  if (!steps.some(({ fault }) => fault.type === "wipe"))
    steps = [...steps, ...changes.steps].toSorted((a, b) => a.at - b.at);
  for (let at = begin + wait(), count = 0; at < end && count < nemeses; at += wait(), count++) {
    const nemesis = nemesisAt(rng, at);
    // Two replicas make no progress unless both are up, so the crashed one restarts soon.
    if (tolerated === 0 && maxDown(nemesis) > 0)
      nemesis.push({ at: nemesis.at(-1)!.at + random.below(second), fault: { type: "restart", replica: "all" } });
    const more = [...steps, ...nemesis].toSorted((a, b) => a.at - b.at);
    if (maxDown(more) <= Math.max(1, tolerated)) steps = more;
  }
  const before = steps.filter(({ at }) => at < end);
  const allStay = tolerated === 0 || before.some(({ fault }) => fault.type === "wipe");
  return random.below(4) > 0 || allStay
    ? before
    : [...before, { at: end + random.below(second), fault: { type: "crash", replica: rng.target() } }];
};

/**
 * Returns the largest number of replicas that are down at once, not counting power cuts. A target that is not a number
 * counts as one more replica.
 */
const maxDown = (steps: readonly Step[]): number => {
  const down = new Set<ReplicaId | Step>();
  let most = 0;
  for (const step of steps) {
    const { fault } = step;
    if (fault.type === "crashNewLeader") down.add(step);
    else if ((fault.type === "crash" && fault.replica !== "all") || fault.type === "crashBeforeSync")
      down.add(typeof fault.replica === "number" ? fault.replica : step);
    else if (fault.type !== "restart") continue;
    else if (fault.replica === "all") down.clear();
    else down.delete(fault.replica);
    most = Math.max(most, down.size);
  }
  return most;
};
