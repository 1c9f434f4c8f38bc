/** A case of version 1 keeps the owners that its settings had. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { storedCase } from "../../src/cli/fuzz/stored-case.ts";
import { builtInPlugin } from "../../src/hosts/plugins/modules.ts";
import { folderWith } from "../support/saved.ts";

const plugin = (kind: "protocol" | "workload", base: string, option: string) => `
import { number } from "paxbench";
import base from "${builtInPlugin(kind, base)}";
export default { ...base, name: "mine", options: { ...base.options, ${option}: number(1, 0, 99, "its own") } };`;

const files = {
  "mine.mjs": plugin("protocol", "epaxos", "registers"),
  "load.mjs": plugin("workload", "conflict", "lead"),
};
const [mine, load] = ["FOLDER/mine.mjs", "FOLDER/load.mjs"];
const failures = new URL("../released/failures/", import.meta.url).pathname;
const file = readdirSync(failures, { recursive: true, encoding: "utf8" }).find((name) => name.endsWith(".json"));
const saved = JSON.parse(readFileSync(join(failures, file), "utf8"));

test.each([
  [1, { protocol: "raft", workload: load, options: { lead: "elected" } }, "lead=3", ["lead=3", "raft.lead=elected"]],
  [1, { protocol: mine, workload: "mixed" }, "registers=2", ["mine.registers=2"]],
  [1, { protocol: "tempo=raft", workload: "mixed" }, "tempo.keep=5", ["my-tempo.keep=5"]],
  [2, { protocol: mine, workload: "mixed" }, "registers=2", ["registers=2"]],
])("version %d, row %#", async (version, head, setting, expected) => {
  const text = JSON.stringify({ ...saved, ...head, schema: `paxbench.fuzz-case/${version}`, set: [setting] });
  const { set } = await storedCase(
    join(folderWith({ "case.json": text.replace("FOLDER", folderWith(files)) }), "case.json"),
    { set: [] },
  );
  expect(set).toEqual(expected);
});
