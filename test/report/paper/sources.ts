/** Results that strain a paper's layout: many series, many panels, long and odd names, and every caveat. */
import { resultOf, run, sourceOf } from "../fixture.ts";

export const oddTitles = [
  String.raw`[a] 50% & $x_1^2$ #1 {b} \relax ~ <c> | "q" --x`,
  "(Größe) Łódź µ α→β 日本 😀",
  "A protocol with a name that is far too long for any legend of a figure in a column",
  "W".repeat(60),
];

const doubtful = {
  checks: { ...run(0).checks, ledger: false },
  warnings: [{ rule: "machine", detail: "" }],
  limit: { by: "generator", detail: "" },
  faults: {
    injected: { crash: 1 },
    excluded: {},
    recoveredAfterMs: 250,
    events: [{ atMs: 1000, fault: { type: "crash", replica: 0 } }],
  },
};

export const oddRun = sourceOf({
  ...resultOf(...oddTitles.map((title, id) => run(id, { title, siteCount: 13, ...doubtful }))),
  incomplete: true,
});

/** Returns a sweep of `protocols` protocols over the cross product of `vary`. */
export const sweepOf = (protocols, vary) => {
  const points = Object.entries(vary).reduce(
    (all, [key, values]) => all.flatMap((point) => values.map((value) => ({ ...point, [key]: value }))),
    [{}],
  );
  const runs = points.flatMap((varied, point) =>
    Array.from({ length: protocols }, (_, id) =>
      run(id, {
        title: `Protocol ${id}`,
        varied,
        seed: varied.seed ?? 1,
        baseMs: 40 + point,
        toleratedFailures: id ? 2 : 1,
      }),
    ),
  );
  const axes = Object.entries(vary).map(([key, values]) => ({ key, values }));
  return sourceOf({ ...resultOf(...runs), sweep: { vary: axes } }, []);
};
