/** Describes one site's service over time, for the result of a run with a scenario. */
import { longStall, type Recorder, type SiteStall, timelineWindow } from "../../cluster/measure/recorder.ts";
import type { RunResult, SiteResult } from "../result/result.ts";
import type { Outcome } from "./outcome.ts";

export const timelineAt = (
  site: number,
  { siteTimelines, repeatTimelines }: Recorder,
  whole: RunResult["timeline"],
) => {
  const [own, repeats] = [siteTimelines?.get(site), repeatTimelines.get(site)];
  const completed = whole.completed.map((_, window) => own?.completed[window] ?? 0);
  const meansWithout = (part?: typeof repeats) =>
    completed.map((all, window) => {
      const replies = all - (part?.completed[window] ?? 0);
      if (replies === 0) return null;
      return Number(((own!.latencySums[window]! - (part?.latencySums[window] ?? 0)) / replies / 1000).toPrecision(3));
    });
  return {
    windowMs: whole.windowMs,
    completed,
    meanMs: meansWithout(),
    ...(repeats && { meanMsWithoutTimeouts: meansWithout(repeats) }),
  };
};

export const stallsAt = (
  site: number,
  { recorder, measured }: Pick<Outcome, "recorder" | "measured">,
): NonNullable<SiteResult["stalls"]> =>
  (recorder.siteStalls.has(site) ? recorder.longSiteStalls : [{ site, from: 0, to: measured }])
    .filter((stall) => stall.site === site)
    .flatMap((stall) => silentPartsOf(stall, recorder.siteTimelines?.get(site)?.completed ?? []))
    .map(({ from, to }) => ({ fromMs: from / 1000, toMs: to / 1000 }));

/** A stall is that of one load generator, so this removes the windows in which another got replies at the site. */
function silentPartsOf({ from, to }: SiteStall, completed: readonly number[]) {
  const parts = [{ from, to }];
  for (let window = Math.floor(from / timelineWindow) + 1; (window + 1) * timelineWindow <= to; window++) {
    if (!completed[window]) continue;
    parts.at(-1)!.to = window * timelineWindow;
    parts.push({ from: (window + 1) * timelineWindow, to });
  }
  return parts.filter((part) => part.to - part.from >= longStall);
}
