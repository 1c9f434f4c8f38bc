/** The points of a plan's `longer` keep their rule when a sweep is resumed or refined. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { SweepFolder } from "../../../src/bench/sweep/folder.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planPoints } from "../../../src/bench/sweep/refine.ts";
import { folderWith, saved } from "../../support/saved.ts";

const text = `name: mine
measure: worstSite.response.p99
run: { protocol: raft, transport: sim }
vary: { conflict: [0, 1] }
longer: [{ at: {}, duration: 60s }]`;

const swept = (typed = {}) => {
  const flags = { ...runDefaults, protocol: [], set: [], ...typed };
  return planSweep({ flags, typed: new Set(Object.keys(typed)), vary: [], plan: saved(text) }, ".");
};

/** Returns the first plan of the sweep that results if `again` is given the folder of `stored`. */
const resumed = async (stored, again) => {
  const out = join(folderWith(), "out");
  await SweepFolder.create(out, stored, [], ".");
  return (await SweepFolder.create(out, again, [], ".")).plan.points[0].plan;
};

test("a stored sweep keeps its rule, and one whose longer was exact keeps its whole length", async () => {
  const sweep = await swept();
  expect((await resumed(sweep, sweep)).doubt.usual).toBe(10e6);
  const points = sweep.points.map((point) => ({ ...point, plan: { ...point.plan, doubt: undefined } }));
  const { duration, doubt, enough } = await resumed({ ...sweep, points }, sweep);
  expect([duration, doubt, enough]).toEqual([60e6, undefined, undefined]);
});

test("a typed duration does not resume runs that may have ended sooner", async () => {
  await expect(resumed(await swept(), await swept({ duration: "60s" }))).rejects.toThrow("another sweep");
});

test("a point that --refine adds has the rule of the others", async () => {
  const sweep = await swept();
  const [added] = await planPoints(sweep, "conflict", [{ conflict: 0.5 }], ".");
  expect(added.plan.doubt).toMatchObject({ usual: 10e6, measure: "worstSite.response.p99" });
});
