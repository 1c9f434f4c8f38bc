/** The regions among which `rank` may place replicas, and the topology of each placement. */
import type { Topology } from "../../../cluster/network/topology.ts";
import { evenRttOf } from "./catalog.ts";
import { hintsOf } from "./distances/hints.ts";
import { lan, type RunFlags } from "../state/flags.ts";
import { restricted, sitesIn, splitAtClients, withClients } from "./topology.ts";

export interface SiteChoice {
  readonly name: string;
  /** These are in the order in which they were given. One that is there twice may get two replicas. */
  readonly regions: readonly string[];
  /** The region of each share of the load, sorted by name, so that the order in which they were given changes no run. */
  readonly clients: readonly string[];
  /** Returns the round trip in ms, or NaN if the topology has a gap. */
  roundTrip(a: string, b: string): number;
  /** Throws a `UsageError` if the placement has a gap. */
  topologyAt(placement: readonly string[]): Topology;
  /** Returns the flags with which `run` gets that topology. */
  flagsAt(placement: readonly string[]): Pick<RunFlags, "topology" | "sites">;
}

/**
 * Each region has one share of the load, unless the flags say where the clients are. Returns undefined for a made-up topology,
 * which has as many sites as replicas. May throw a `UsageError`.
 */
export function siteChoiceOf(flags: RunFlags): SiteChoice | undefined {
  const { topology: spec, sites: typed } = flags;
  if (spec !== undefined && (spec.toLowerCase() === lan || (typed === undefined && evenRttOf(spec) !== undefined)))
    return undefined;
  const hints = hintsOf(flags);
  const { file, sites: named } =
    typed === undefined ? { file: withClients(spec!, hints), sites: undefined } : sitesIn(typed, spec, hints);
  const regions = named ?? file.replicas ?? file.sites;
  const clients = [...(file.clients ?? new Set(regions))].sort();
  const rows = new Map(file.sites.map((site, row) => [site, row]));
  const listOf = (sites: readonly string[], separator: string): string =>
    sites.map((site) => (/[/,+@]/.test(site) ? rows.get(site) : site)).join(separator);
  const withSuffix = `${splitAtClients(spec ?? file.name)[0]}@${listOf(clients, "+")}`;
  const isWithClients = (placement: readonly string[]): boolean =>
    file.clients === undefined &&
    placement.length === clients.length &&
    clients.every((site) => placement.includes(site));
  return {
    name: file.name,
    regions,
    clients,
    roundTrip(a, b) {
      const [from, to] = [rows.get(a)!, rows.get(b)!];
      return from === to ? 0 : (file.rttMs[from]![to]! + file.rttMs[to]![from]!) / 2;
    },
    topologyAt: (placement) => restricted(isWithClients(placement) ? file : { ...file, clients }, placement),
    flagsAt: (placement) => ({ topology: isWithClients(placement) ? spec : withSuffix, sites: listOf(placement, ",") }),
  };
}
