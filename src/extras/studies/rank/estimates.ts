/** Evaluates the closed forms of one placement, with all regions up and after the loss of each. */
import type { ClosedForm, Distances } from "../../../sdk/core/closed-form.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { clientTrip, distancesFrom, type Spread } from "../../../cluster/network/closed-forms.ts";
import { clientSites, type Topology } from "../../../cluster/network/topology.ts";
import { spreadOf, type Plan } from "../../../bench/plan/planned.ts";
import { regionOf } from "../../../bench/plan/draft/regions.ts";
import type { SystemUnderTest } from "../../../bench/plan/draft/system-under-test.ts";
import { atSite, type Mix } from "./latency.ts";
import { type RankedKind, remainingSites, toleratesRegionLoss } from "./row.ts";
import { type Estimate, stopped } from "./target.ts";

export interface Entrant {
  readonly use: SystemUnderTest;
  readonly protocol: Protocol;
  readonly kinds: readonly RankedKind[];
}

/** A closed form knows no failures, so a lost replica is put this many ms away from everything. */
const lostMs = 1e12;
const none = -1;

type Forms = readonly { readonly trip: number; readonly form: ClosedForm }[];

export const regionsOf = ({ sites, replicas }: Plan): string[] =>
  sites.slice(0, replicas).map((site) => regionOf(site, sites));

export class Estimates {
  readonly plan: Plan;
  readonly #regions: readonly string[];
  /** These are by lost region and leader. Protocols share the distances, and kinds of read share the closed forms. */
  readonly #views = new Map<string, readonly { readonly trip: number; readonly distances: Distances }[]>();
  readonly #forms = new Map<Entrant, Forms[]>();
  readonly #topologies: Topology[] = [];

  constructor(plan: Plan) {
    this.plan = plan;
    this.#regions = regionsOf(plan);
  }

  withAllUp(entrant: Entrant, leader: number, readBy: RankedKind, mix: Mix): Estimate {
    return estimateOf(this.#formsOf(entrant, none, leader), readBy, mix);
  }

  /** Returns the highest of each figure after the loss of any region, and with any successor of the leader. */
  afterLoss(entrant: Entrant, leader: number, readBy: RankedKind, mix: Mix): Estimate {
    const all = [...this.#afterEachLoss(entrant, leader, readBy, mix)];
    const highest = (name: keyof Estimate): number => Math.max(...all.map((one) => one[name]));
    return all.length === 0 ? stopped : { mean: highest("mean"), slowest: highest("slowest"), p99: highest("p99") };
  }

  /** Yields nothing if a loss stops the cluster. */
  *#afterEachLoss(entrant: Entrant, leader: number, readBy: RankedKind, mix: Mix): Generator<Estimate> {
    const placement = this.#regions;
    if (!toleratesRegionLoss({ placement, toleratedFailures: entrant.use.toleratedFailures ?? null })) return;
    for (const lost of new Set(placement)) {
      const leaders =
        placement[leader] === lost ? placement.keys().filter((each) => placement[each] !== lost) : [leader];
      for (const each of leaders) {
        const estimate = estimateOf(this.#formsOf(entrant, placement.indexOf(lost), each), readBy, mix);
        // A protocol that waits for all replicas removes the lost one, and is then about as fast as before.
        yield estimate.mean < lostMs / 1e5 ? estimate : this.withAllUp(entrant, leader, readBy, mix);
      }
    }
  }

  /** `lost` is the first replica of the lost region. */
  #formsOf(entrant: Entrant, lost: number, leader: number): Forms {
    const { use, protocol } = entrant;
    const index = (lost + 1) * this.#regions.length + leader;
    return (this.#forms.getOrInsert(entrant, [])[index] ??= this.#viewsOf(spreadOf(this.plan, use), lost, leader).map(
      ({ trip, distances }) => ({ trip, form: protocol.closedForm!(distances, use.options) }),
    ));
  }

  #viewsOf(whole: Spread, lost: number, leader: number) {
    return this.#views.getOrInsertComputed(`${whole.ask} ${lost} ${leader}`, () => {
      const topology =
        lost === none ? whole.topology : (this.#topologies[lost] ??= this.#without(this.#regions[lost]!, whole));
      const spread = { ...whole, topology, leader };
      const viewFrom = (site: number) => ({ trip: clientTrip(spread, site), distances: distancesFrom(spread, site) });
      return clientSites(topology, spread.replicas).map(viewFrom);
    });
  }

  /** The clients get sites of their own, because those of the lost region may be the only ones. */
  #without(lost: string, { topology, replicas }: Spread): Topology {
    const { sites, rttMs } = topology;
    const names = clientSites(topology, replicas).map((site) => sites[site]!);
    const rows = [...this.#regions.keys(), ...remainingSites(names, lost).map((name) => sites.indexOf(name))];
    const isLost = (index: number): boolean => this.#regions[index] === lost;
    return {
      name: topology.name,
      sites: rows.map((row) => sites[row]!),
      clients: [...rows.keys()].slice(replicas),
      rttMs: rows.map((a, from) =>
        rows.map((b, to) => (isLost(from) || isLost(to) ? lostMs : a === b ? 0 : rttMs[a]![b]!)),
      ),
    };
  }
}

function estimateOf(sites: Forms, readBy: RankedKind, mix: Mix): Estimate {
  let [mean, slowest, p99] = [0, 0, 0];
  for (const { form, trip } of sites) {
    const site = atSite(form, trip, readBy, mix);
    mean += site.mean / sites.length;
    slowest = Math.max(slowest, site.mean);
    p99 = Math.max(p99, site.p99);
  }
  return { mean, slowest, p99 };
}
