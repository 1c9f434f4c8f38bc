/** Explains a fast path of 100 % beside conflicts, which otherwise looks like a bug, or like a protocol's merit. */
import { quoted } from "../../sdk/text/shell.ts";
import type { NamedRuns, Said } from "./caveats.ts";
import type { RunResult } from "../result/result.ts";
import { plural, rangeText } from "../../sdk/core/lists.ts";

/** Returns true if the run's cluster is too small for the slow path, whatever the protocol's options. */
export const isTooSmallForSlowPath = ({ alwaysFast, replicas }: RunResult): boolean =>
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
