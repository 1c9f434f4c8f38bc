/** Says which series stopped serving, and which did not. */
import { type Outage, outageIn } from "../../bench/result/outage.ts";
import { distinct } from "../../sdk/core/lists.ts";
import type { Note } from "../series/notes.ts";
import { duration } from "../text.ts";
import { affected, type Point, runsAt, seriesAt, where, withPanels } from "./points.ts";
import { hasStopped } from "./rank.ts";
import type { Sentence } from "./sentences.ts";
import { list, phrase } from "./words.ts";

function extentOf(outage: Outage | null): string | null {
  if (outage === null) return null;
  if (outage.isPartial) return "at least one healthy site while the fault lasted";
  return outage.recovered ? "until the fault ended" : "until the run ended";
}

export function outages(points: readonly Point[]): Note[] {
  const extents = distinct(runsAt(points).flatMap((run) => extentOf(outageIn(run)) ?? []));
  return extents.map((extent) => {
    const { runs, locations } = affected(points, (run) => extentOf(outageIn(run)) === extent)!;
    const longest = duration(Math.max(...runs.map(({ run }) => outageIn(run)!.ms)));
    const text = `Stopped serving ${extent}, for ${runs.length > 1 ? "up to " : ""}${longest}: ${locations}`;
    return { level: "doubt", kind: "outage", text };
  });
}

/** If some series stopped serving, it matters more who did not than who is the fastest. */
export function survivors(points: readonly Point[]): Sentence[] {
  const all = seriesAt(points);
  const names = all.flatMap(([name, own]) => (own.length < points.length || own.some(hasStopped) ? [] : name));
  const { length: stopped } = all.filter(([, own]) => own.some(hasStopped));
  if (all.length < 2 || (names.length === 0 && stopped < all.length)) return [];
  const runs = all.flatMap(([name, own]) => (names.includes(name) ? own.flatMap((one) => one.runs) : []));
  const wait = Math.max(...runs.map(({ longestWaitMs }) => longestWaitMs ?? NaN));
  const who = names.length > 0 ? `Only ${list(names)}` : "No protocol";
  const worst = runs.some(({ repeat }) => repeat > 0) ? " in the worst run" : "";
  const waits = wait > 0 ? `, with waits of up to ${duration(wait)}${worst}` : "";
  const place = phrase(where(points, points), points.length > 1 ? withPanels(points) : "");
  return [{ text: `${phrase(who, "went on serving", place)}${waits}.`, exact: "" }];
}
