/**
 * Up to 2.0.0, `NAME@A+A+B` gave A and B the same load. Those releases stored each site with clients once, beside the name as it
 * was typed. This module removes the repetitions from such a name, so that it says what ran, and so does the replay command.
 */
import { distinct } from "../../../sdk/core/lists.ts";
import { parseWhole, spelled } from "../../../sdk/core/spelling.ts";
import type { RunResult, Varied } from "../../result/result.ts";
import type { Plan } from "../planned.ts";
import { siteList } from "../draft/sites.ts";
import { hasShares } from "../../../cluster/network/shares.ts";

type Rename = (text: string) => string;

/** Returns null unless the name has more entries than the stored `clients`. The results of 0.3.0 do not store those. */
function renaming(name: string, clients: readonly string[] | undefined): Rename | null {
  const [suffix, list] = /@([^/@]*)$/.exec(name) ?? [];
  if (suffix === undefined) return null;
  const typed = siteList(list!, clients);
  const named = typed.map((text) => spelled(text, clients ?? typed) ?? text);
  const once = typed.filter((_, at) => named.indexOf(named[at]!) === at);
  const sites = clients ?? once;
  // A file may have an @ in its own name.
  if (typed.length <= sites.length || named.some((text) => !sites.includes(text) && parseWhole(text) === undefined))
    return null;
  // A site that was typed by name and by number is still there twice.
  const kept = `@${(once.length === sites.length ? once : sites).join("+")}`;
  return (text) => text.replace(suffix, () => kept);
}

const renamedIn = (varied: Varied, rename: Rename): Varied =>
  typeof varied["topology"] === "string" ? { ...varied, topology: rename(varied["topology"]) } : varied;

export function runAsLoaded<Run extends Pick<RunResult, "topology" | "clientSites" | "replay" | "varied">>(
  run: Run,
): Run {
  const { topology, clientSites, replay, varied } = run;
  const rename = topology === null ? null : renaming(topology, clientSites);
  if (rename === null) return run;
  return {
    ...run,
    topology: rename(topology!),
    replay: rename(replay),
    ...(varied && { varied: renamedIn(varied, rename) }),
  };
}

type Axes = readonly { readonly key: string; readonly values: readonly (string | number)[] }[];

/** Renames the runs of a result, and the values of its sweep with them. */
export function resultAsLoaded<
  Result extends {
    readonly sweep?: { readonly vary: Axes };
    readonly runs: readonly Parameters<typeof runAsLoaded>[0][];
  },
>(result: Result): Result {
  const { sweep, runs: stored } = result;
  const runs = stored.map(runAsLoaded);
  const renamed = (value: string | number) =>
    runs[stored.findIndex(({ varied }) => varied?.["topology"] === value)]?.varied!["topology"] ?? value;
  const vary = sweep?.vary.map((axis) =>
    axis.key === "topology" ? { ...axis, values: distinct(axis.values.map(renamed)) } : axis,
  );
  return { ...result, runs, ...(sweep && { sweep: { ...sweep, vary } }) };
}

export function pointAsLoaded<Point extends { readonly varied: Varied; readonly plan: Plan }>(point: Point): Point {
  const { varied, plan } = point;
  const { topology, typed } = plan;
  const clients = topology?.clients?.map((site) => topology.sites[site]!);
  const rename = clients && renaming(topology!.name, clients);
  if (!rename) return point;
  return {
    ...point,
    varied: renamedIn(varied, rename),
    plan: {
      ...plan,
      topology: { ...topology, name: rename(topology!.name) },
      typed: { ...typed, topology: rename(typed.topology!) },
    },
  };
}

/** Removes each site that is already in its list after an @. A sweep's word may have several such lists. */
const withoutRepetitions = (word: string): string =>
  word.replaceAll(/(?<=@)[^/@]*(?=,|$)/g, (list) =>
    list
      .split(/(?=[,+])/)
      .filter((piece, at, all) => all.findIndex((other) => nameIn(other) === nameIn(piece)) === at)
      .join(""),
  );

const nameIn = (piece: string): string => piece.replace(/^[,+]/, "").trim().toLowerCase();

/** Returns the words of a stored command. Its `plans` are read only if a topology in it repeats a site. */
export function wordsAsLoaded(words: readonly string[], plans: () => readonly Plan[]): string[] {
  const once = words.map((word, at) =>
    words[at - 1] === "--topology" || word.includes("topology=") ? withoutRepetitions(word) : word,
  );
  const isKept = once.join() === words.join() || plans().some(({ topology }) => hasShares(topology?.clients));
  return isKept ? [...words] : once;
}
