/** Resolves `--sites`, which names the sites of a topology that get a replica. */
import { UsageError } from "../../sdk/core/errors.ts";
import { excerpt, parseList, parseWhole, spelled } from "../../sdk/core/spelling.ts";
import { didYouMean } from "../../sdk/text/did-you-mean.ts";
import { builtIn } from "./catalog.ts";
import { someOf } from "./distances/measured.ts";
import { readTopology, type TopologyFile } from "./distances/topology-file.ts";

/** The built-in topologies in which regions are looked up if no topology is named. */
const clouds = { AWS: "fantoch-aws-19-2020-06-05", GCP: "fantoch-gcp-20" };

const loadBuiltIn = (name: string): TopologyFile => readTopology(builtIn("topologies").get(name)!);

export const cloudRegions = (count: number): string[] => loadBuiltIn(clouds.GCP).sites.slice(0, count);

/** Splits a list of sites at commas, and at plus signs, which `--vary` needs. `sites` may have plus signs in their names. */
export const siteList = (typed: string, sites: readonly string[] = []): string[] =>
  parseList(typed).flatMap((part) =>
    spelled(part, sites) === undefined ? part.split("+").map((name) => name.trim()) : [part],
  );

/** Returns a built-in topology that has all of these sites, preferably a cloud's. */
export const builtInWith = (names: readonly string[]): string | undefined =>
  [...Object.values(clouds), ...builtIn("topologies").keys()].find((topology) => {
    const { sites } = loadBuiltIn(topology);
    return names.every((name) => sites.includes(name));
  });

/** Suggests a site for a typo. Any single character is one edit away from any other, so it gets no suggestion. */
export const similarSite = (typed: string, sites: readonly string[]): string =>
  typed.length > 1 ? didYouMean(typed, sites) : "";

const refusal = (typed: string, why: string): UsageError =>
  new UsageError(`--sites ${excerpt(typed, 200)}: ${why}`).about("sites");

/** Returns the built-in topology of the cloud whose regions are named. May throw a `UsageError`. */
export const cloudOf = (typed: string): TopologyFile => {
  const [list, clients] = typed.split("@");
  const names = siteList(list!);
  // AWS's us-east-1 and GCP's us-east1 differ only in a hyphen, so the exact spelling decides before the lenient one.
  const [best, other] = Object.entries(clouds)
    .map(([cloud, name]) => {
      const topology = loadBuiltIn(name);
      const exact = names.filter((each) => topology.sites.includes(each.toLowerCase()));
      const similar = names.filter((each) => didYouMean(each, topology.sites) !== "");
      return { cloud, topology, exact, similar };
    })
    .sort((a, b) => b.exact.length - a.exact.length || b.similar.length - a.similar.length);
  const { cloud, topology, exact, similar } = best!;
  const [stranger] = other!.exact;
  if (stranger !== undefined) {
    const hint = spelled(stranger, topology.sites) === undefined ? "" : didYouMean(stranger, topology.sites);
    throw refusal(
      typed,
      `${exact[0]!} is a region of ${cloud} and ${stranger} one of ${other!.cloud}${hint}; allowed: regions of one cloud, or your own round trips with --topology FILE`,
    );
  }
  if (similar.length === 0)
    throw refusal(
      typed,
      `these are not regions of ${Object.keys(clouds).join(" or ")}${otherFlagHint(names)}; allowed: regions such as us-east-1,eu-west-1,ap-northeast-1, or the sites of --topology NAME|FILE`,
    );
  if (clients !== undefined)
    throw refusal(typed, `only replicas are placed here; allowed: --topology ${topology.name}@${clients} for clients`);
  return topology;
};

/** Returns the named sites as the topology spells them, in the order in which they were typed. May throw a `UsageError`. */
export const chosenSites = (typed: string, { name, sites }: TopologyFile): string[] => {
  const names = siteList(typed, sites);
  if (new Set(names).size < names.length && /^[^,]+\+[^,]+(?:,[^,]+\+[^,]+)+$/.test(typed))
    throw refusal(typed, "these are several placements; allowed: one, as in A,A,B, or several with sweep");
  return names.map((each) => {
    const site = spelled(each, sites);
    if (site !== undefined) return site;
    if (each.includes("@"))
      throw refusal(typed, "only replicas are placed here; allowed: --topology NAME@A+B for clients");
    const hint = (builtIn("topologies").has(name) ? otherFlagHint(names) : "") || similarSite(each, sites);
    const own = Object.values(clouds).includes(name) ? ", or your own round trips with --topology FILE" : "";
    throw refusal(typed, `topology ${name} has no site "${excerpt(each)}"${hint}; allowed: ${someOf(sites, 30)}${own}`);
  });
};

/** Suggests a flag if the names are a count, or the sites of a built-in topology. */
const otherFlagHint = (names: readonly string[]): string => {
  if (names.length === 1 && parseWhole(names[0]!) !== undefined) return ` (did you mean --replicas ${names[0]!}?)`;
  const topology = builtInWith(names);
  return topology === undefined ? "" : ` (did you mean --topology ${topology}?)`;
};
