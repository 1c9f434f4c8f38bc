/** The notes on what a protocol does that can decide a comparison, or that looks like a bug. */
import { hasFreeMessages, loadKeys, type NamedRuns } from "../../bench/analysis/caveats.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { plural, rangeText } from "../../sdk/core/lists.ts";
import { quoted } from "../../sdk/text/shell.ts";
import { isBaseline } from "../verdict.ts";
import { list } from "../findings/words.ts";
import { titlesIn, titlesOf } from "./scope.ts";
import type { Found, Said, Subject } from "./note.ts";

/** The answer of a sweep has no fast path, unless it varies conflicts that cost nothing. A single protocol explains its own figure. */
export function fastPathNotes({ series, runs, isSweep, isCompared }: Subject): Found[] {
  const isFree = (run: RunResult): boolean =>
    isTooSmallForSlowPath(run) && !run.alwaysFast!.unless.options && variesConflicts(run);
  const levelOf = (run: RunResult) => (isCompared && (!isSweep || isFree(run)) ? "remark" : "detail");
  const advises = !isSweep || runs.some(variesConflicts);
  return (["remark", "detail"] as const).flatMap((level) =>
    alwaysFastNotes(series, (run) => levelOf(run) === level, advises).map((said) => ({ ...said, level })),
  );
}

/** Conflicts depend on the workload, on how many requests are under way, and on how long those take between the sites. */
const variesConflicts = ({ varied = {}, workload }: RunResult): boolean =>
  [...Object.keys(workload), "workload", "replicas", "sites", "topology", ...loadKeys].some((key) =>
    Object.hasOwn(varied, key),
  );

/** Returns true if the run's cluster is too small for the slow path, whatever the protocol's options. */
const isTooSmallForSlowPath = ({ alwaysFast, replicas }: RunResult): boolean =>
  replicas < (alwaysFast?.unless.replicas ?? 0);

/** Returns one note for each reason why series could not leave their fast path. */
export function alwaysFastNotes(
  series: readonly NamedRuns[],
  applies: (run: RunResult) => boolean,
  advises: boolean,
): Said[] {
  const found = series.flatMap(({ name, runs }) => {
    const explained = runs.filter((run) => run.alwaysFast !== undefined && applies(run));
    return [...Map.groupBy(explained, ({ alwaysFast }) => alwaysFast!.because).values()]
      .filter(isAllFast)
      .map(([run]) => ({ name, run: run! }));
  });
  return [...Map.groupBy(found, ({ run }) => run.alwaysFast!.because)].map(([because, own]) => {
    const names = own.map(({ name }) => name);
    if (series.some(({ name, runs }) => names.includes(name) && runs.some(usedSlowPath)))
      return { text: `${names.join(", ")}: some runs were always on the fast path, because ${because}` };
    const runs = own.map(({ run }) => run);
    const fact = `${names.join(", ")}: always on the fast path`;
    const remedy = advises ? `to see the slow path, use ${remedyFor(runs)}` : undefined;
    if (runs[0]!.simulated || !runs.every(isTooSmallForSlowPath))
      return { text: `${fact}, because ${because}`, remedy };
    const more = `, because ${because.replace(/^with \d+ replicas /, "")}`;
    return { text: `${fact} with ${rangeText(runs.map(({ replicas }) => replicas))} replicas`, more, remedy };
  });
}

/** Returns the same in a few words, to follow the figure of one series, or null if it needs no explanation. */
export function fastPathRemark(runs: readonly RunResult[]): [fact: string, remedy: string] | null {
  const [run] = runs;
  if (run?.alwaysFast === undefined || !isAllFast(runs)) return null;
  const { replicas, options } = run.alwaysFast.unless;
  if (options !== undefined) return ["always so with these options", `try ${remedyFor([run])}`];
  return [`always so with ${plural(run.replicas, "replica")}`, `try --replicas ${replicas}`];
}

/** In a live run, a late reply can send a rare command to the slow path. From this share on, the output still shows 100.0 %. */
const nearlyAll = 0.9995;

export const usedSlowPath = ({ paths }: RunResult): boolean => !!paths?.slow && paths.fastRate < nearlyAll;

/** Faults can force the slow path on any protocol. A workload without a conflict rate may have conflicts too. */
const isAllFast = (runs: readonly RunResult[]): boolean =>
  runs.every((run) => run.paths && !usedSlowPath(run)) && runs.some(({ conflictRate }) => conflictRate?.measured !== 0);

function remedyFor(runs: readonly RunResult[]): string {
  const { replicas, options = {} } = runs[0]!.alwaysFast!.unless;
  const settings = runs.flatMap(({ protocol }) =>
    Object.entries(options).map(([option, value]) => `--set ${quoted(`${protocol}.${option}=${value}`)}`),
  );
  if (settings.length > 0 && !runs.some(isTooSmallForSlowPath)) return settings.join(" ");
  const cluster = `--replicas ${replicas}`;
  return settings.length === 0 ? cluster : `${settings.join(" ")} with ${cluster}`;
}

/** The built-in protocols whose replicas have a journal and a fast path sync its commit before they announce it. */
const syncsCommit = ({ environment, disks, options, paths, multicast, plugin }: RunResult): boolean =>
  environment.durability === "fsync" &&
  disks !== undefined &&
  (Object.hasOwn(options, "fastCommit") ? options["fastCommit"] === "durable" : !!paths && !multicast && !plugin);

/** That sync can decide a comparison with protocols that do not have it. */
export function secondSync(runs: readonly RunResult[]): string[] {
  const own = runs.filter(syncsCommit);
  if (own.length === 0 || runs.every(({ protocol }) => own.some((run) => run.protocol === protocol))) return [];
  const reason = "so that a restarted replica cannot forget a commit and block the others";
  return Array.from(
    Map.groupBy(own, ({ options }) => Object.hasOwn(options, "fastCommit")),
    ([isOptional, some]) =>
      isOptional
        ? `In paxbench's ${titlesOf(some)}, a write syncs twice, ${reason}. With --set fastCommit=told, it syncs once, as in the protocol's paper.`
        : `In paxbench's ${titlesOf(some)}, a write also syncs its commit, ${reason}. The paper has no such sync.`,
  );
}

const asksAll = ({ options }: RunResult): boolean => options["thrifty"] === false;

const hasFastQuorum = ({ paths, multicast }: RunResult): boolean => Boolean(paths) && !multicast;

/** Returns one note if leaders that could ask only a quorum meet a protocol with a fast path, and messages cost time. */
export function quorumNote(series: readonly NamedRuns[]): string[] {
  const runs = series.flatMap((one) => one.runs).filter((run) => !hasFreeMessages(run));
  const leaders = runs.filter(({ options }) => Object.hasOwn(options, "thrifty"));
  return leaders.length > 0 && leaders.every(asksAll) && runs.some(hasFastQuorum)
    ? ["leaders ask all followers, not a quorum (thrifty=false)"]
    : [];
}

/** Returns one note if such a leader ran out of CPU time, because its additional messages can then decide who wins. */
export function costlyQuorums(series: readonly NamedRuns[]): Said[] {
  // The quorum of two replicas is both of them, and a sweep over the option shows its effect itself.
  const runs = series
    .flatMap((one) => one.runs)
    .filter(({ replicas, varied = {} }) => replicas > 2 && !Object.hasOwn(varied, "thrifty"));
  const full = titlesIn(runs, (run) => asksAll(run) && run.limit?.by === "replica");
  // A plug-in does not declare whom it asks.
  const thrifty = titlesIn(runs, (run) => hasFastQuorum(run) && !run.plugin && !asksAll(run));
  if (full.length === 0 || thrifty.length === 0) return [];
  return [
    {
      text: `${list(full)} ${full.length > 1 ? "ask" : "asks"} all followers and ${list(thrifty)} only a quorum, which can decide the comparison because a replica's CPU is the limit`,
      remedy: "with --set thrifty=true, a leader also asks only a quorum",
    },
  ];
}

/** Returns the notes on the series whose nodes `exec:` has started. */
export function execNotes(series: readonly NamedRuns[]): string[] {
  const own = series.filter(({ runs }) => runs.some(({ exec }) => exec));
  if (own.length === 0) return [];
  const names = own.map(({ name }) => name).join(", ");
  const guesses = own.some(({ runs }) => runs.some(({ scenario }) => scenario !== null));
  return [
    `nodes of ${names} pay for JSON and pipes, so their CPU-bound throughput and their bytes do not compare with a built-in protocol's`,
    ...(guesses ? [`the leader of ${names} is a guess: the node that sends clearly the most messages`] : []),
  ];
}

export const externalNotes = ({ runs }: Subject): string[] =>
  titlesIn(runs, ({ external, exec }) => external && !exec).map(
    (title) => `${title} is measured and checked only from its clients`,
  );

export const baselineNotes = ({ runs }: Subject): string[] =>
  titlesIn(runs, isBaseline).map((title) => `${title} is a baseline that orders no commands, so it is not ranked`);
