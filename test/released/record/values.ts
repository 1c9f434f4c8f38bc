/**
 * Runs a release on the results in its folder, and stores the values that it derives, and the metrics of its service.
 *
 *   node test/released/record/values.ts CHECKOUT
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { commands, metricsIn, scrape, services, valuesOf } from "../values.ts";
import { runNode } from "../../support/command.ts";

const checkout = resolve(process.argv[2]);
const { version } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));

const record = async (file: string, all: readonly string[], run: (words: string) => Promise<unknown>) => {
  const recorded = {};
  for (const words of all) recorded[words] = await run(words);
  writeFileSync(new URL(`../${version}/${file}`, import.meta.url), `${JSON.stringify(recorded, null, 1)}\n`);
};

const runReleased = (words: string[], folder: string) => runNode([join(checkout, "bin/run.js"), ...words], folder);
await record("values.json", commands[version], (words) => valuesOf(runReleased, version, words));
if (version in services) {
  const { Service } = await import(pathToFileURL(join(checkout, "test/support/service.ts")).href);
  await record("metrics.json", services[version], async (flags) => metricsIn(await scrape(Service, flags)));
}
