/** Gives names to what a running cluster has measured of itself, for its result and for its topology file. */
import { type RoundTrips, sitesWith } from "../../cluster/network/round-trips.ts";
import { nearestMajority, type Topology } from "../../cluster/network/topology.ts";
import type { Plan } from "../plan/planned.ts";
import { farMs } from "../analysis/lead.ts";
import type { MeasuredDistances } from "../result/prediction.ts";

export const topologyFile = "topology.json";

/** This is added to a round trip to break a tie. It is large enough to survive rounding to whole µs. */
const tieBreakMs = 0.01;

export class MeasuredSites {
  readonly distances: MeasuredDistances;
  /** The sites with a member, and those with clients. */
  readonly members: readonly string[];
  readonly clients: readonly string[];
  readonly #roundTrips: RoundTrips;
  readonly #plan: Plan;

  constructor(plan: Plan, roundTrips: RoundTrips) {
    const { rttMs, loads, members } = roundTrips;
    const sites = [...plan.sites];
    for (const { load, site, nearest } of loads ?? []) {
      const asksSeveral = loads!.some((other) => other.load === load && other.site !== site);
      let name = asksSeveral ? `load-${load}-to-${nearest[0]}` : `load-${load}`;
      while (sites.includes(name)) name += "'";
      sites[site] ??= name;
    }
    this.#plan = plan;
    this.#roundTrips = roundTrips;
    this.members = members.map((site) => sites[site]!);
    this.distances = {
      sites,
      rttMs: rttMs.map((row) => row.map((ms) => ms && Number(ms.toFixed(3)))),
      ...(members.some((member, at) => member !== at) && { members: this.members }),
    };
    this.clients = loads === null ? sites.slice(0, plan.replicas) : sitesWith(loads).map((site) => sites[site]!);
  }

  /** This is false if the clients are spread over the sites, wherever their generators are. */
  get areClientsPlaced(): boolean {
    return this.#roundTrips.loads !== null;
  }

  /** Says which round trips a simulation would need that were not measured. It is null if there are none. */
  get gap(): string | null {
    const [silent] = this.#roundTrips.silentLoads;
    if (silent !== undefined)
      return `load ${silent} answered no probe. Clients therefore asked all replicas instead of the nearest, so the latencies may be too high`;
    const hasGap = this.#used.some((a) => this.members.some((b) => this.#between(a, b) === null));
    return hasGap ? "the simulation needs all round trips" : null;
  }

  /** This is false in a LAN, where CPUs and disks decide the latency. */
  get isWide(): boolean {
    return this.clients.some((a) => this.members.some((b) => (this.#between(a, b) ?? 0) > farMs));
  }

  /** See `SiteResult.floorMs`. */
  floorMsAt(site: string): number | null {
    const sites = this.#used;
    if (!this.isWide || this.gap !== null || !sites.includes(site)) return null;
    const topology: Topology = { name: "", sites, rttMs: sites.map((a) => sites.map((b) => this.#between(a, b) ?? 0)) };
    return nearestMajority(topology, this.members.length, sites.indexOf(site)) / 1000;
  }

  /**
   * Returns the content of a file for `--topology`, with one row of round trips on a line. Spares are left out, because
   * a run puts a member at each site for replicas.
   */
  get file(): string {
    const { members, clients } = this;
    const sites = this.#used;
    const rttMs = sites.map((a) => sites.map((b) => this.#simulated(a, b)));
    const fields = {
      name: this.#plan.cluster!.config.name.slice(0, 100),
      source: "measured between the nodes of a cluster",
      sites,
      ...(members.join() !== clients.join() && { replicas: members, clients }),
    };
    const lines = Object.entries(fields).map(([key, value]) => `  "${key}": ${JSON.stringify(value)},\n`);
    return `{\n${lines.join("")}  "rttMs": [\n${rttMs.map((row) => `    ${JSON.stringify(row)}`).join(",\n")}\n  ]\n}\n`;
  }

  get #used(): string[] {
    return [...new Set([...this.members, ...this.clients])];
  }

  /** Simulated clients ask the nearest member, so no other may be as near to a generator's site as the one that it has asked. */
  #simulated(a: string, b: string): number | null {
    const { sites, rttMs } = this.distances;
    const [to, from] = [sites.indexOf(a), sites.indexOf(b)].sort((x, y) => x - y) as [number, number];
    const ms = this.#between(a, b);
    const asked = this.#roundTrips.loads?.find(({ site }) => site === from)?.nearest[0] ?? from;
    if (ms === null || asked === from || asked === to || !this.#roundTrips.members.includes(to)) return ms;
    return Math.max(ms, Number((rttMs[from]![asked]! + tieBreakMs).toFixed(3)));
  }

  #between(a: string, b: string): number | null {
    const { sites, rttMs } = this.distances;
    return rttMs[sites.indexOf(a)]![sites.indexOf(b)]!;
  }
}
