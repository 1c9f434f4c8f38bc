/** Says which of a run's clients a load generator holds, and where they are. */
import type { LoadPlan } from "../../../cluster/client/load-host.ts";
import { sitesWith } from "../../../cluster/network/round-trips.ts";
import { nearestTo, sitesOf, type RunSettings } from "./settings.ts";

export function placeOf(generator: number, settings: RunSettings): Pick<LoadPlan, "sites" | "nearest" | "share"> {
  const { loadSites, clientsPerSite } = settings;
  if (loadSites === undefined)
    return { sites: [...Array(sitesOf(settings)).keys()], nearest: (site) => nearestTo(site, settings) };
  const sites = sitesWith(loadSites);
  const holders = Map.groupBy(loadSites, ({ site }) => site);
  // Clients go to the sites in turn, and those of a site go to its generators in turn. Each site begins with another one.
  const share = [...Array(sites.length * clientsPerSite).keys()].filter((client) => {
    const [place, round] = [client % sites.length, Math.floor(client / sites.length)];
    const loads = holders.get(sites[place]!)!;
    return loads[(place + round) % loads.length]!.load === generator;
  });
  return { sites, nearest: (site) => holders.get(site)![0]!.nearest, share };
}
