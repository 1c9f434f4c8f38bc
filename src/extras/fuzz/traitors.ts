/**
 * Draws traitors and their misdeeds, for simulations and walks. They have random streams of their own and are added to what a seed draws
 * otherwise, so they meet every other kind of fault.
 */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { second, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import { shuffled, createRandom, type Random } from "../../sdk/core/random.ts";
import { scopeOf, type Step } from "../../cluster/faults/scenario.ts";
import { Layout } from "../../cluster/group/layout.ts";
import type { Step as WalkStep } from "../walk/step.ts";
import { misdeedOf } from "../walk/twins.ts";
import type { Walk } from "../walk/walk.ts";
import type { CaseLimits, FuzzCase } from "./case.ts";
import { managerOf } from "./partitions.ts";
import type { Subject } from "./run-case.ts";

/** A run in time with traitors has this many indexes among its faults for their misdeeds. */
export const maxMisdeeds = 10;

/** Returns the traitors of one group. The first leaders are preferred, because they can do most harm. */
const traitorsOf = (
  random: Random,
  { protocol, options }: { readonly protocol: Protocol; readonly options: object },
  replicas: number,
  traitors: number | "tolerated",
): ReplicaId[] => {
  const tolerated = capabilitiesOf(protocol).toleratedTraitors(replicas, options);
  const count = traitors !== "tolerated" ? traitors : random.below(6) > 0 ? tolerated : random.below(tolerated);
  const all = Array.from({ length: replicas }, (_, replica) => replica);
  const first = [0, 0, 1, random.below(replicas)][random.below(4)]! % replicas;
  const order = random.below(4) === 0 ? shuffled(all, random) : all.map((step) => (first + step) % replicas);
  return order.slice(0, Math.min(count, replicas - 1));
};

/** Returns the traitors of each group. Partitions that share their nodes share their traitors too. */
const traitorsByGroup = (
  random: Random,
  layout: Layout,
  programOf: (group: number) => Parameters<typeof traitorsOf>[1],
  { traitors = 0 }: CaseLimits,
): ReplicaId[][] =>
  layout.groups.map(({ nodes }, group) => {
    if (traitors === 0 || layout.groupsOn(nodes[0]!)[0] !== group) return [];
    // The manager's size is drawn, so a number that suits the partitions may be too much for it.
    return traitorsOf(random, programOf(group), nodes.length, group === layout.manager ? "tolerated" : traitors);
  });

/**
 * Adds misdeeds to a run in time, of which the first has the index `first` among its faults. Some come after everything is healed, so
 * that the run must finish in spite of them. A run with traitors loses no other replica for good.
 */
export const withMisdeeds = (subject: Subject, given: FuzzCase, first: number, limits: CaseLimits): FuzzCase => {
  const { seed, duration, steps, spares = 0 } = given;
  const random = createRandom(seed, "fuzz traitors");
  const layout = new Layout({ ...given, spares, initialLeader: 0 });
  const own = { protocol: subject.protocol, options: { ...subject.options, ...given.options } };
  const traitors = traitorsByGroup(
    random,
    layout,
    (group) => (group === layout.manager ? managerOf(subject, given)! : own),
    limits,
  );
  const groups = [...traitors.keys()].filter((group) => traitors[group]!.length > 0);
  if (groups.length === 0) return given;
  const end = duration - second;
  const drawn = Array.from({ length: 2 + random.below(maxMisdeeds - 1) }, (_, index): Step[] => {
    const group = groups[random.below(groups.length)]!;
    const { length } = layout.groups[group]!.nodes;
    const faults = misdeedOf(random, traitors[group]!, length);
    // A protocol that tolerates no traitor need not finish in spite of one.
    const isLate = limits.traitors === "tolerated" && random.below(6) === 0;
    const share = random.unit() ** (index === 0 ? 4 : 1);
    const at = Math.floor(isLate ? end + 1 + (share * second) / 2 : share * end);
    return faults.map((fault) => ({ at, fault: { ...fault, ...scopeOf(group, layout.manager) } }));
  });
  const misdeeds = drawn.filter((_, index) => limits.faults?.includes(first + index) !== false).flat();
  if (misdeeds.length === 0) return given;
  const healed = steps.slice(0, 1 + steps.findLastIndex(({ fault }) => fault.type === "heal"));
  return {
    ...given,
    faults: [...given.faults.filter(({ at }) => at < end), ...misdeeds].sort(byTime),
    steps: [...healed, ...misdeeds].sort(byTime),
  };
};

const byTime = (a: Step, b: Step): number => a.at - b.at;

/** Returns the traitors of each group of a walk. */
export const traitorsOfWalk = (walk: Walk, random: Random, limits: CaseLimits): ReplicaId[][] =>
  traitorsByGroup(random, walk.layout, (group) => walk.groups[group]!.spec, limits);

/** Puts misdeeds between the steps of a walk. They go on while it settles. */
export function* withTraitors(
  steps: Iterable<WalkStep>,
  walk: Walk,
  random: Random,
  traitors: readonly (readonly ReplicaId[])[],
): Generator<WalkStep> {
  const groups = [...traitors.keys()].filter((group) => traitors[group]!.length > 0);
  const rarity = [30, 100, 300][random.below(3)]!;
  for (const step of steps) {
    if (groups.length > 0 && random.below(rarity) === 0) {
      const group = groups[random.below(groups.length)]!;
      for (const fault of misdeedOf(random, traitors[group]!, walk.groups[group]!.spec.nodes.length))
        yield { type: "betray", group, fault };
    }
    yield step;
  }
}
