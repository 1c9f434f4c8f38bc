/** Resolves `--topology` and `--sites` to the sites, delays and number of replicas of a run. */
import { existsSync } from "node:fs";
import { UsageError } from "../../../sdk/core/errors.ts";
import { maxReplicas } from "../../../sdk/core/ids.ts";
import { inputLimits } from "../../../sdk/core/limits.ts";
import { excerpt, parseWhole, spelled } from "../../../sdk/core/spelling.ts";
import { evenTopology, type Topology } from "../../../cluster/network/topology.ts";
import { builtIn, evenRttOf, fileOf } from "./catalog.ts";
import { noHints, type Hints } from "./distances/hints.ts";
import { someOf } from "./distances/measured.ts";
import { matrixOf, moreShares, readTopology, type TopologyFile } from "./distances/topology-file.ts";
import { lan } from "../state/flags.ts";
import { sitesOf } from "./regions.ts";
import { replicaNamed } from "./replica-name.ts";
import { builtInWith, chosenSites, cloudOf, otherFlagHint, similarSite, siteList, splitSites } from "./sites.ts";
import { interleaved } from "../../../cluster/network/shares.ts";
import { distinct } from "../../../sdk/core/lists.ts";

/** The round trip between two machines in one data centre: the mean of the LAN model in A. Charapko's ppm. */
const lanRttMs = 0.427;
/** The links of `lan` have no limit. Beside links that have one, this stands for that, because JSON has no infinity. */
const lanMbps = 1_000_000;

/** A made-up topology has five sites, and grows if it needs more. */
const evenFile = (spec: string, rttMs: number, count: number): TopologyFile => {
  if (!(rttMs >= 0.002 && rttMs <= inputLimits.roundTripMs))
    throw new UsageError(`--topology ${spec}: allowed: a round trip of 0.002 to ${inputLimits.roundTripMs} ms`).about(
      "topology",
    );
  const even = evenTopology(Math.max(5, count), rttMs);
  return {
    name: even.name,
    source: `made up: any two of five sites ${rttMs} ms apart; even-Nms takes any number`,
    sites: even.sites.map((name, site) => "ABCDE"[site] ?? name),
    rttMs: even.rttMs.map((row) => [...row]),
  };
};

/** A run's topology, and how many of its first sites have a replica that is no spare. */
export interface Placement {
  readonly topology: Topology;
  readonly replicas: number;
}

/** Returns the built-in names, with `lan` first. */
export const topologyNames = (): string[] => [lan, "even-20ms", ...builtIn("topologies").keys()];

/** Loads a built-in topology other than `lan` by name, or a file. An even one has at least `count` sites. May throw a `UsageError`. */
export const loadTopology = (spec: string, hints: Hints = noHints, count = 0): TopologyFile => {
  const evenRttMs = evenRttOf(spec);
  if (evenRttMs !== undefined) return evenFile(spec, evenRttMs, count);
  const isUnknown = !existsSync(spec) && spelled(spec, topologyNames()) === undefined;
  const refusal = (meant: string): UsageError =>
    new UsageError(`--topology ${spec}: no such name or file (did you mean ${meant}?); see paxbench list topologies`);
  if (isUnknown && evenRttOf(`even-${spec}`) !== undefined) throw refusal(`even-${spec}`);
  if (isUnknown && siteList(spec).some((name) => builtInWith([name]) !== undefined)) throw refusal(`--sites ${spec}`);
  return readTopology(fileOf("--topology", spec, builtIn("topologies"), [lan, "even-20ms", "even-Nms"]), hints);
};

/** Returns whether `spec` is a built-in topology that has none of the sites that `--sites` names. */
export const lacksSites = (spec: string, typed: string): boolean => {
  if (!builtIn("topologies").has(spec) && evenRttOf(spec) === undefined) return spec === lan;
  const { sites } = loadTopology(spec);
  return siteList(splitSites(typed)[0]).every(
    (name) => !sites.some((site) => site.toLowerCase() === name.toLowerCase()),
  );
};

/** Splits `NAME@A+A+B`, which means that only the sites A and B have clients, and A two shares of the load. */
export const splitAtClients = (spec: string): readonly [file: string, clients?: string | undefined] => {
  const [, file = spec, named] = (existsSync(spec) ? null : /^(.+)@([^/]*)$/.exec(spec)) ?? [];
  return [file, named];
};

/** Works like `loadTopology`, but also takes `NAME@A+B`. */
export const withClients = (spec: string, hints: Hints, count = 0): TopologyFile => {
  const [file, named] = splitAtClients(spec);
  if (named === undefined) return loadTopology(spec, hints, count);
  if (file.toLowerCase() === lan)
    throw new UsageError(`--topology ${spec}: ${lan} has no sites of its own; name another topology before the @`);
  return withClientsAt(named, loadTopology(file, hints, count), `--topology ${spec}`);
};

/** `named` is the list after an @ in `flag`. It replaces the topology's own clients. */
const withClientsAt = (named: string, topology: TopologyFile, flag: string): TopologyFile => {
  const { name, sites } = topology;
  const clients = siteList(named, sites).map((text) => {
    const site = replicaNamed(text, sites);
    if (site !== undefined) return sites[site]!;
    throw new UsageError(
      `${flag}: no site "${text}"${similarSite(text, sites)}; allowed: ${someOf(sites, 30)}; ${moreShares}`,
    );
  });
  return { ...topology, name: `${name}@${named}`, clients };
};

/**
 * Returns the topology in which `--sites` names the sites, with the clients that either flag names, and the site of each replica.
 * Without `spec` the sites are cloud regions. May throw a `UsageError`.
 */
export const sitesIn = (
  typed: string,
  spec: string | undefined,
  hints: Hints,
): { readonly file: TopologyFile; readonly sites: string[] } => {
  const file = spec === undefined ? cloudOf(typed) : withClients(spec, hints);
  const sites = chosenSites(typed, file);
  const [, named] = splitSites(typed, file.sites);
  if (named === undefined) return { file, sites };
  if (spec !== undefined && splitAtClients(spec)[1] !== undefined)
    throw new UsageError(
      `--sites ${typed}: --topology ${spec} names the sites of the clients too; allowed: an @ in one of the two flags`,
    ).about("sites", "topology");
  return { file: withClientsAt(named, file, `--sites ${typed}`), sites };
};

/**
 * Places the replicas at the first sites of a topology. If their number is not `given`, there is one per replica site of
 * the file, or 3 for `lan`. Spares take the sites after those of the replicas. May throw a `UsageError`.
 */
export const topologyFor = (spec: string, given: number | null, spares = 0, hints: Hints = noHints): Placement => {
  if (spec.toLowerCase() === lan) {
    const replicas = given ?? 3;
    return { topology: { ...evenTopology(replicas + spares, lanRttMs), name: lan }, replicas };
  }
  const file = withClients(spec, hints, (given ?? 1) + spares);
  const { name, sites, replicas: replicaSites = sites } = file;
  const replicas = given ?? Math.max(1, replicaSites.length - spares);
  const all = replicas + spares;
  if (all > maxReplicas)
    throw new UsageError(
      `--topology ${spec}: ${all} sites for replicas; allowed: ${maxReplicas}: choose them with --sites, or their number with --replicas`,
    ).about("topology", "replicas");
  if (all > replicaSites.length) {
    throw new UsageError(
      `--replicas ${replicas}${spares > 0 ? ` --spares ${spares}` : ""}: topology ${name} has ${replicaSites.length} sites for them, and a replica has one of its own`,
    ).about("replicas", "spares", "topology");
  }
  return { topology: restricted(file, replicaSites.slice(0, all)), replicas };
};

/**
 * Places a replica at each site that `--sites` names, and spares at the last of them. Without `spec` the sites are
 * cloud regions. May throw a `UsageError`.
 */
export const topologyAt = (
  typed: string,
  spec: string | undefined,
  given: number | null,
  spares: number,
  hints: Hints,
): Placement => {
  const refuse = (why: string, ...lifting: string[]): never => {
    throw new UsageError(`--sites ${typed}: ${why}`).about("sites", ...lifting);
  };
  if (spec?.toLowerCase() === lan)
    refuse(
      `topology ${lan} has no sites of its own; allowed with another topology, or with none for cloud regions`,
      "topology",
    );
  const { file, sites } = sitesIn(typed, spec, hints);
  const replicas = sites.length - spares;
  const count = `${sites.length} ${sites.length === 1 ? "site" : "sites"}`;
  const withSpares = spares > 0 ? ` and --spares ${spares}` : "";
  if (sites.length > maxReplicas) refuse(`${count}; allowed: at most ${maxReplicas}`);
  if (given !== null && given !== replicas)
    refuse(
      `${count} for --replicas ${given}${withSpares}; allowed: ${given + spares} sites, or no --replicas`,
      "replicas",
      "spares",
    );
  // A user who names one region most likely expects a whole cluster in it.
  if (given === null && replicas < 2)
    refuse(
      spares > 0
        ? `${count}${withSpares}, but each spare takes one of the sites; allowed: ${spares + 2} sites or more`
        : `one site gets one replica${parseWhole(typed) === undefined ? "" : otherFlagHint([typed])}; name two sites or more, or use --topology ${lan} for one data centre`,
      "spares",
    );
  return { topology: restricted(file, sites), replicas };
};

/**
 * Keeps the sites with a replica, followed by those that have only clients. Throws a `UsageError` if two sites that
 * exchange messages have no delay, or if there are too many shares.
 */
export const restricted = (
  { name, sites, clients, rttMs, mbps, nicMbps }: TopologyFile,
  withReplica: readonly string[],
): Topology => {
  if (clients !== undefined && clients.length > inputLimits.sites)
    throw new UsageError(
      `topology ${excerpt(name)}: its clients have ${clients.length} shares; allowed: at most ${inputLimits.sites}`,
    );
  const used = [...withReplica, ...distinct(clients ?? []).filter((site) => !withReplica.includes(site))];
  const rows = used.map((site) => sites.indexOf(site));
  const among = (matrix: readonly (readonly number[])[], inRegion: number): number[][] =>
    rows.map((a, from) => rows.map((b, to) => (a === b && from !== to ? inRegion : matrix[a]![b]!)));
  const delays = among(rttMs, lanRttMs);
  refuseGaps(name, used, withReplica.length, delays);
  return {
    name,
    sites: [...sitesOf(withReplica), ...used.slice(withReplica.length)],
    // Clients send nothing to each other, so a gap between them is filled with the path through the first replica.
    rttMs: delays.map((row) => row.map((ms, to) => (Number.isNaN(ms) ? row[0]! + delays[0]![to]! : ms))),
    ...(clients === undefined ? {} : { clients: interleaved(clients).map((site) => used.indexOf(site)) }),
    ...(mbps === undefined ? {} : { mbps: among(matrixOf(mbps, sites.length), lanMbps) }),
    ...(nicMbps === undefined ? {} : { nicMbps }),
  };
};

/** Names the site with the most gaps, because leaving it out helps most. The first `replicas` sites have a replica. */
const refuseGaps = (name: string, used: readonly string[], replicas: number, delays: readonly number[][]): void => {
  const gaps = delays.map((row, from) =>
    used.filter((_, to) => Number.isNaN(row[to]) && Math.min(from, to) < replicas),
  );
  const most = Math.max(...gaps.map(({ length }) => length));
  if (most === 0) return;
  const worst = gaps.findLastIndex(({ length }) => length === most);
  const [site, [first, ...others]] = [used[worst]!, gaps[worst]!];
  const more = others.length === 0 ? "" : ` (nor between ${site} and ${someOf(others, 3)})`;
  throw new UsageError(
    `topology ${name}: no delay between ${first!} and ${site}${more}; add a delay in either direction, or use ${worst < replicas ? "--sites" : "clients"} without ${site}`,
  );
};
