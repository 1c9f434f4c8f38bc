/**
 * Runs a release and stores what programs may rely on: its exports, JSON keys and CSV columns.
 *
 *   node test/released/record/interface.ts CHECKOUT FOLDER
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { exportsOf } from "../exports.ts";
import { examples, outputsOf } from "../outputs.ts";

const [checkout, folder] = process.argv.slice(2).map((path) => resolve(path));
const { version } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));

/** Each list of names stands on one line. */
const write = (name: string, content: object): void => {
  const text = JSON.stringify(content, null, 1).replaceAll(/\[\n[^]*?\n *\]/g, (list) => list.replaceAll(/\n */g, ""));
  writeFileSync(join(folder, name), `${text}\n`);
};

write("exports.json", await exportsOf(checkout));

const recorded = {};
for (const [name, example] of Object.entries(examples)) {
  if ((example.since ?? "0").localeCompare(version, "en", { numeric: true }) > 0) continue;
  const outputs = await outputsOf(join(checkout, "bin/run.js"), example);
  for (const [file, shape] of Object.entries(outputs))
    if (file !== "stdout" && isDeepStrictEqual(shape, outputs["stdout"])) outputs[file] = "as stdout";
  recorded[name] = outputs;
  console.log(name);
}
write("outputs.json", recorded);
