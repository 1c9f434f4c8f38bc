/** Lists the choices of a ranking, each with its closed form and the plan that simulates it. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import { regionOf } from "../../../bench/plan/regions.ts";
import { accepts, loadProtocol } from "../../../hosts/plugins/modules.ts";
import { type Mix, theoryOf } from "./latency.ts";
import { bestPlacements, type Entrant, type Search } from "./placements.ts";
import type { Choice, Latency, RankedKind } from "./row.ts";
import type { Order } from "./target.ts";

export interface Candidate {
  readonly choice: Choice;
  /** The closed form without conflicts. */
  readonly atBest: Latency;
  readonly plan: Plan;
}

/** May throw a `UsageError`. */
export async function candidatesOf(
  plan: Plan,
  kinds: readonly RankedKind[],
  orders: readonly Order[],
  search?: Search,
): Promise<Candidate[]> {
  const entrants = await entrantsOf(plan, kinds);
  const plans = search
    ? await bestPlacements(plan, entrants, search, orders)
    : entrants.map((entrant) => entrant.kinds.flatMap((readBy) => withEachLeader({ ...plan, readBy })));
  const all = entrants.flatMap((entrant, index) => plans[index]!.map((each) => candidateOf(each, entrant)));
  return Array.from(Map.groupBy(all, ({ choice }) => JSON.stringify(choice)).values(), ([first]) => first!);
}

async function entrantsOf(plan: Plan, wanted: readonly RankedKind[]): Promise<Entrant[]> {
  const entrants: Entrant[] = [];
  for (const use of plan.protocols) {
    const protocol = await loadProtocol(use.url);
    if (protocol.closedForm === undefined)
      throw new UsageError(`--protocol ${use.spec}: it defines no closedForm; allowed: protocols that define one`);
    const { readKinds } = capabilitiesOf(protocol);
    const kinds = wanted.filter(
      (kind) => readKinds.includes(kind) && accepts(protocol, use.options, plan.replicas, kind),
    );
    if (kinds.length > 0) entrants.push({ use, protocol, kinds });
  }
  if (entrants.length === 0)
    throw new UsageError(
      `--read-by ${wanted.join(",")}: none of these protocols has such reads; allowed with all: log`,
    );
  return entrants;
}

export const withEachLeader = (plan: Plan): Plan[] =>
  plan.sites
    .slice(0, plan.replicas)
    .map((leader, initialLeader) => ({ ...plan, typed: { ...plan.typed, leader }, initialLeader }));

function candidateOf(given: Plan, { use, protocol }: Entrant): Candidate {
  const { readBy, sites, replicas, initialLeader, typed, workload } = given;
  const plans = withEachLeader({ ...given, typed: { ...typed, "read-by": readBy }, protocols: [{ ...use, readBy }] });
  const theories = plans.map((each) => theoryOf(each, protocol));
  const areAlike = new Set(theories.map((theory) => JSON.stringify(theory))).size === 1;
  const plan = plans[initialLeader]!;
  const choice = {
    protocol: use.name,
    placement: sites.slice(0, replicas).map((site) => regionOf(site, sites)),
    leader: areAlike ? null : sites[initialLeader]!,
    readBy,
    theory: theories[initialLeader]!,
    toleratedFailures: use.toleratedFailures ?? null,
  };
  return { choice, plan, atBest: theoryOf(plan, protocol, { ...(workload.options as Mix), conflict: 0 }) };
}
