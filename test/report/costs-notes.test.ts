import { expect, test } from "vitest";
import { costsUsed } from "../../src/bench/plan/draft/cost-file.ts";
import { loadCosts } from "../../src/bench/plan/draft/load-costs.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { askedFor } from "../../src/bench/plan/migrations/upgrade.ts";
import { origin } from "../../src/report/paper/caption.ts";
import { costs, virtualTime } from "../../src/report/series/simulated.ts";
import { flagsOf } from "../support/flags.ts";
import { saved } from "../support/saved.ts";
import { run } from "./fixture.ts";

const runsWith = (line: string) => {
  const file = loadCosts(saved(`name: x\nsource: y\ncosts: {}\nprotocols: { raft: { turn: 1 } }\n${line}`));
  return [{ name: "raft" }, { name: "other", aliasOf: "raft" }, { name: "atlas" }].map((protocol) =>
    Object.assign(run(0), { title: protocol.name, simulated: true, costs: costsUsed(file, protocol, "none") }),
  );
};

test.each([
  ["", "x"],
  ["borrowed: no", "x"],
  ["borrowed: true", "x (of another implementation)"],
  ["calibration: {}", "x (estimated from other protocols for atlas)"],
])("terminal and report say whose the costs of a file with %j are", (line, name) => {
  const runs = runsWith(line);
  expect(virtualTime(runs).slice(1)).toEqual([`CPU cost model ${name}: y`]);
  expect(costs(runs)).toEqual([`CPU cost model ${name}`]);
  expect(origin(runs)[0].includes("another implementation")).toBe(line === "borrowed: true");
});

test("a layer is charged its base's costs unless it has its own, and they count as not measured", async () => {
  const protocol = ["omnipaxos", "curp", "mine=curp", "atlas"];
  const { costs: file, protocols } = await planOf(flagsOf({ protocol, topology: "lan", costs: "measured" }), ".");
  const [base, layer, alias, other] = protocols.map((each) => costsUsed(file, each, "none"));
  expect(layer).toEqual({ ...base, unmeasured: true });
  expect(alias).toEqual(layer);
  expect(other.micros).not.toEqual(base.micros);
  const own = { ...file, protocols: { ...file.protocols, curp: file.protocols.raft } };
  expect(costsUsed(own, protocols[1], "none")).toEqual(costsUsed(file, { name: "raft" }, "none"));
});

test("an older sweep, whose costs have no mark, is the same experiment with the same costs", async () => {
  const plan = await planOf(flagsOf({ transport: "sim", topology: "lan", costs: "ppm" }), ".");
  const { borrowed: _, ...costs } = plan.costs;
  expect(askedFor({ ...plan, costs })).toBe(askedFor(plan));
  const marked = runsWith("borrowed: true");
  expect(virtualTime([...runsWith(""), ...marked])).toEqual(virtualTime(marked));
});
