/** Resolves `--sites`, which names the sites of a topology that get a replica, and after an @ those that get clients. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { excerpt, parseWhole, spelled } from "../../../sdk/core/spelling.ts";
import { didYouMean } from "../../../sdk/text/did-you-mean.ts";
import { ageOf } from "../../result/topology-age.ts";
import { builtIn, evenRttOf } from "./catalog.ts";
import { someOf } from "./distances/measured.ts";
import { readTopology, type TopologyFile } from "./distances/topology-file.ts";
import { replicaNamed } from "./replica-name.ts";

/** The newest round trips of each cloud, in which regions are looked up if no topology is named. */
const clouds = { AWS: "aws-33", GCP: "fantoch-gcp-20", Azure: "azure-2026" };

export const cloudWith = (topology: string): string | undefined =>
  Object.entries(clouds).find(([, name]) => name === topology)?.[0];

const loadBuiltIn = (name: string): TopologyFile => readTopology(builtIn("topologies").get(name)!);

export const cloudRegions = (count: number): string[] => loadBuiltIn(clouds.GCP).sites.slice(0, count);

/** Splits a list of sites at commas, and at plus signs, which `--vary` needs. The names in `sites` may contain both. */
export const siteList = (typed: string, sites: readonly string[] = []): string[] => {
  const pieces = typed.split(/(?=[,+])/);
  const longest = Math.max(1, ...sites.map((site) => site.split(/[,+]/).length));
  const names: string[] = /^[,+]/.test(typed) ? [""] : [];
  while (pieces.length > 0) {
    const nameOf = (count: number): string => pieces.slice(0, count).join("").replace(/^[,+]/, "").trim();
    let count = Math.min(longest, pieces.length);
    while (count > 1 && spelled(nameOf(count), sites) === undefined) count--;
    names.push(nameOf(count));
    pieces.splice(0, count);
  }
  return names;
};

/** Splits `A,B,C@A+A+B` into the sites of the replicas and those of the clients. The names in `sites` may contain an @. */
export const splitSites = (typed: string, sites: readonly string[] = []): readonly [string, string?] => {
  const at = typed.lastIndexOf("@");
  const isInName = spelled(siteList(typed, sites).findLast((name) => name.includes("@")) ?? "", sites) !== undefined;
  return at < 0 || isInName ? [typed] : [typed.slice(0, at), typed.slice(at + 1)];
};

/** Returns a built-in topology that has all of these sites, preferably a cloud's. */
export const builtInWith = (names: readonly string[]): string | undefined =>
  [...Object.values(clouds), ...builtIn("topologies").keys()].find((topology) => {
    const { sites } = loadBuiltIn(topology);
    return names.every((name) => sites.includes(name) || sites.includes(name.toLowerCase()));
  });

/** Suggests a site for a typo. Any single character is one edit away from any other, so it gets no suggestion. */
export const similarSite = (typed: string, sites: readonly string[]): string =>
  typed.length > 1 ? didYouMean(typed, sites) : "";

/** A cloud's regions have similar names. One with another number, or several other letters, may just be newer than the table. */
const similarRegion = (typed: string, regions: readonly string[]): string => {
  const number = typed.replaceAll(/\D/g, "");
  const candidates = regions.filter((region) => number === "" || region.replaceAll(/\D/g, "") === number);
  return didYouMean(typed, candidates, 1);
};

const refusal = (typed: string, why: string): UsageError =>
  new UsageError(`--sites ${excerpt(typed, 200)}: ${why}`).about("sites");

/** Returns the built-in topology of the cloud whose regions are named. May throw a `UsageError`. */
export const cloudOf = (typed: string): TopologyFile => {
  const names = typed.split("@").flatMap((list) => siteList(list));
  // AWS's us-east-1 and GCP's us-east1 differ only in a hyphen, so the exact spelling decides before the lenient one.
  const [best, other] = Object.entries(clouds)
    .map(([cloud, table]) => {
      const topology = loadBuiltIn(table);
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
      `${exact[0]!} is a region of ${cloud} and ${stranger} one of ${other!.cloud}${hint}; use regions of one cloud, or your own round trips with --topology FILE`,
    );
  }
  if (similar.length === 0)
    throw refusal(
      typed,
      `these are not regions of AWS, GCP or Azure${otherFlagHint(names)}; use regions such as us-east-1 (see paxbench list topologies), or add --topology NAME|FILE`,
    );
  // Without a topology, the user has no list that a number could refer to.
  const number = names.find((each) => parseWhole(each) !== undefined);
  if (number !== undefined) throw refusal(typed, `${number} is no region; sites have numbers only with --topology`);
  return topology;
};

/** Returns the sites of the replicas as the topology spells them, in the order in which they were typed. May throw a `UsageError`. */
export const chosenSites = (typed: string, { name, sites }: TopologyFile): string[] => {
  const [list] = splitSites(typed, sites);
  const names = siteList(list, sites);
  if (new Set(names).size < names.length && /^[^,]+\+[^,]+(?:,[^,]+\+[^,]+)+$/.test(list))
    throw refusal(typed, "these are several placements; give one, as in A,A,B, or use sweep for several");
  return names.map((each) => {
    const site = replicaNamed(each, sites);
    if (site !== undefined) return sites[site]!;
    const table = name.split("@", 1)[0]!;
    const isBuiltIn = builtIn("topologies").has(table) || evenRttOf(table) !== undefined;
    const isCloud = cloudWith(table) !== undefined;
    const hint = (isBuiltIn ? otherFlagHint(names) : "") || (isCloud ? similarRegion : similarSite)(each, sites);
    const year = ageOf(table)?.year;
    const allowed = isCloud
      ? `the regions that paxbench list ${table} shows, ${year ? `which were measured in ${year}, ` : ""}or your own round trips with --topology FILE`
      : someOf(sites, 30);
    throw refusal(typed, `topology ${name} has no site "${excerpt(each)}"${hint}; allowed: ${allowed}`);
  });
};

/** Suggests a flag if the names are a count, or the sites of a built-in topology. */
export const otherFlagHint = (names: readonly string[]): string => {
  if (names.length === 1 && parseWhole(names[0]!) !== undefined) return ` (did you mean --replicas ${names[0]!}?)`;
  const topology = builtInWith(names);
  return topology === undefined ? "" : ` (did you mean --topology ${topology}?)`;
};
