/** Lists the choices of a ranking, each with its closed form and the plan that simulates it. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import { accepts, loadProtocol } from "../../../hosts/plugins/modules.ts";
import type { SiteChoice } from "../../../bench/plan/draft/site-choice.ts";
import { type Entrant, Estimates, regionsOf } from "./estimates.ts";
import { fitting } from "./fit.ts";
import { type Mix, theoryOf } from "./latency.ts";
import { type Choice, type RankedKind, remainingSites } from "./row.ts";
import { bestPlacements, countOf, fastestOrder, ordersAt, type Progress, refuseTooMany } from "./search.ts";
import type { Estimate, Goal } from "./target.ts";
import { noticeLeftOut, setOf } from "../../../bench/plan/drop/drop.ts";

export interface Candidate {
  readonly choice: Choice;
  /** The closed form after the worst loss of a region. */
  readonly afterLoss: Estimate;
  /** The closed forms without conflicts. */
  readonly atBest: { readonly now: Estimate; readonly afterLoss: Estimate };
  readonly plan: Plan;
  readonly usesOrder: boolean;
  /** The region that the plan's scenario takes down, if any. */
  readonly region?: string;
}

/** Returns the sites whose clients count. */
export const sitesOf = ({ choice, region }: Candidate): readonly string[] =>
  remainingSites(Object.keys(choice.theory.bySite), region);

/** Without a `choice`, the replicas stay where the plans have them. May throw a `UsageError`. */
export async function candidatesOf(
  plans: readonly Plan[],
  kinds: readonly RankedKind[],
  goal: Goal,
  choice?: SiteChoice,
  progress?: Progress,
): Promise<Candidate[]> {
  const bySize = await Promise.all(plans.map(async (plan) => ({ plan, entrants: await entrantsOf(plan, kinds) })));
  if (choice) for (const { plan, entrants } of bySize) refuseTooMany(choice, plan, entrants.length);
  const all: Candidate[] = [];
  for (const { plan, entrants } of bySize) {
    const placed =
      choice && countOf(choice, plan) > 1
        ? await bestPlacements(plan, entrants, choice, goal, progress)
        : entrants.map((entrant) => everyRow(plan, entrant, goal, choice));
    all.push(...entrants.flatMap((entrant, index) => placed[index]!.map((each) => candidateOf(each, entrant))));
  }
  const alike = Map.groupBy(await fitting(all), (one) => JSON.stringify(one.choice));
  return Array.from(alike.values(), ([first]) => first!);
}

function everyRow(plan: Plan, entrant: Entrant, goal: Goal, choice?: SiteChoice): Plan[] {
  const regions = choice?.regions.length === plan.replicas ? choice.regions : regionsOf(plan);
  const orders = (choice ? ordersAt(plan, choice, regions) : [plan]).map((placed) => new Estimates(placed));
  const mix = plan.workload.options as Mix;
  return entrant.kinds.flatMap((readBy) =>
    withEachLeader({ ...fastestOrder(orders, entrant, readBy, mix, goal).plan, readBy }),
  );
}

async function entrantsOf(plan: Plan, wanted: readonly RankedKind[]): Promise<Entrant[]> {
  const entrants: Entrant[] = [];
  const lacking: string[] = [];
  // The order of the candidates breaks the last ties.
  for (const use of plan.protocols.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const protocol = await loadProtocol(use.url);
    if (protocol.closedForm === undefined)
      throw new UsageError(
        `--protocol ${use.spec}: rank cannot estimate its latency, because it defines no closedForm; measure it with run or sweep`,
      );
    const { readKinds } = capabilitiesOf(protocol);
    const kinds = wanted.filter(
      (kind) => readKinds.includes(kind) && accepts(protocol, use.options, plan.replicas, kind),
    );
    if (kinds.length > 0) entrants.push({ use, protocol, kinds });
    else lacking.push(use.name);
  }
  if (entrants.length === 0)
    throw new UsageError(`--read-by ${wanted.join(",")}: none of these protocols has such reads; use --read-by log`);
  for (const name of lacking) {
    const [set, reason] = [
      setOf(plan.typed.protocol, name),
      `--read-by ${wanted.join(",")}: ${name} has no such reads`,
    ];
    if (set === null) throw new UsageError(`${reason}; add log to --read-by, or leave it out of --protocol`);
    noticeLeftOut(set, name, reason);
  }
  return entrants;
}

export const withEachLeader = (plan: Plan): Plan[] =>
  plan.sites
    .slice(0, plan.replicas)
    .map((leader, initialLeader) => ({ ...plan, typed: { ...plan.typed, leader }, initialLeader }));

/**
 * Returns true if the closed form changes when the same replicas get other numbers, as that of a chain does. The replicas are put on
 * a line at unequal distances, with the client and the leader at its start, because a real topology may hide the change.
 */
function usesOrder({ protocol, use }: Entrant, replicas: number): boolean {
  const [first, second] = [0, 1].map((start) => {
    const places = Array.from({ length: replicas }, (_, id) => 2 ** ((id + replicas - start) % replicas) - 1);
    const oneWay = (from: number, to: number): number => Math.abs(places[from]! - places[to]!);
    const quorumTrip = (from: number, size: number): number =>
      2 * places.map((_, to) => oneWay(from, to)).sort((a, b) => a - b)[size - 1]!;
    const detour = (asked: number, answers: number): number => places[asked]! + places[answers]!;
    const self = places.indexOf(0);
    return JSON.stringify(
      protocol.closedForm!({ replicas, self, leader: self, oneWay, quorumTrip, detour }, use.options),
    );
  });
  return first !== second;
}

function candidateOf(given: Plan, entrant: Entrant): Candidate {
  const { use, protocol } = entrant;
  const { readBy, sites, initialLeader, typed, workload } = given;
  const plans = withEachLeader({ ...given, typed: { ...typed, "read-by": readBy }, protocols: [{ ...use, readBy }] });
  const theories = plans.map((each) => theoryOf(each, protocol));
  const areAlike = new Set(theories.map((theory) => JSON.stringify(theory))).size === 1;
  const plan = plans[initialLeader]!;
  const choice = {
    protocol: use.name,
    placement: regionsOf(given),
    leader: areAlike ? null : sites[initialLeader]!,
    readBy,
    theory: theories[initialLeader]!,
    toleratedFailures: use.toleratedFailures ?? null,
  };
  const [estimates, kind, mix] = [new Estimates(plan), readBy as RankedKind, workload.options as Mix];
  const calm = [entrant, initialLeader, kind, { ...mix, conflict: 0 }] as const;
  const atBest = { now: estimates.withAllUp(...calm), afterLoss: estimates.afterLoss(...calm) };
  return {
    choice,
    plan,
    afterLoss: estimates.afterLoss(entrant, initialLeader, kind, mix),
    atBest,
    usesOrder: usesOrder(entrant, plan.replicas),
  };
}
