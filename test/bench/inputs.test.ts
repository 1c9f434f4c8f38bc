import { expect, test } from "vitest";
import { forFigures, identified } from "../../src/bench/inputs.ts";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { conditions } from "../../src/bench/result/conditions.ts";
import { run } from "../report/fixture.ts";

const trace = (file, digest?) =>
  run(0, { workload: { name: "trace", file }, nonDefault: { file }, digests: digest && { files: { file: digest } } });
const costs = (receive, digest?) =>
  run(0, { costs: { name: "mine", source: "", micros: { receive } }, digests: digest && { costs: digest } });
const plugin = (workload) => run(0, { workload: { name: "mine" }, digests: { workload } });
const machine = (source) => run(0, { workload: { name: "mine" }, stateMachine: { name: "mine", source } });
const topology = (name, distances) => run(0, { topology: name, distances });

test.each([
  ["a replaced trace", trace("/home/a/t", "1"), trace("/home/a/t", "2"), ["workload.file"]],
  ["a copied trace", trace("/home/a/t", "1"), trace("/home/b/u", "1"), []],
  ["an old and a new trace", trace("/home/a/t"), trace("/home/a/t", "1"), []],
  ["old traces in two folders", trace("/home/a/t"), trace("C:\\home\\t"), ["workload.file"]],
  ["edited costs", costs(1, "1"), costs(1, "2"), ["costs"]],
  ["old and edited costs", costs(1), costs(2, "2"), ["costs"]],
  ["old and equal costs", costs(1), costs(1, "2"), []],
  ["an edited workload", plugin("1"), plugin("2"), ["workload"]],
  ["an edited machine", machine("1"), machine("2"), ["workload"]],
  ["an edited topology", topology("a", "1"), topology("a", "2"), ["distances"]],
  ["a copied topology", topology("a", "1"), topology("b", "1"), []],
])("compare and reports agree on %s", (_, a, b, differences) => {
  const compared = compareResults(...identified([[a], [b]]));
  expect([compared.points.length, compared.differences.map(({ name }) => name)]).toEqual([1, differences]);
  const shown = forFigures([a, b].map((one) => ({ result: { runs: [one] } }))).flatMap(({ result }) => result.runs);
  expect(new Set(shown.map((one) => JSON.stringify(conditions(one)))).size).toBe(1 + differences.length);
  expect(JSON.stringify(shown)).not.toContain("home");
});

test("sweeps over a file that was replaced have different points", () => {
  const sweep = { vary: [{ key: "file", values: ["/home/t"] }] };
  const sources = ["a", "b"].map((digest) => ({
    result: { sweep, runs: [{ ...trace("/home/t", digest), varied: { file: "/home/t" } }] },
  }));
  expect(forFigures(sources).map(({ result }) => result.sweep.vary[0].values)).toEqual([["t (a)"], ["t (b)"]]);
});
