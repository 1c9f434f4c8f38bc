/** Defines the values that commands derive from stored results, and the metrics of a service. Neither depends on a seed. */
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Ended } from "../support/command.ts";

/** Each release has run these commands in its own folder. */
export const commands = {
  "0.2.0": ["report run --out out", "compare run run"],
  "0.3.0": ["report run --out out", "report sweep-shards/1 sweep-shards/2 --out out", "check run/history.jsonl"],
  "0.4.0": [
    "report run --out out",
    "report run-partitions --out out",
    "report sweep-shards/1 sweep-shards/2 --out out",
    "compare sweep-shards/1 sweep-shards/2",
    "check run/history.jsonl",
    "check run-partitions/history.jsonl --model list-append",
  ],
};

/** Sentences and labels may change, and a time differs in each call. */
const stable = (key: string, value: unknown) =>
  key === "elapsedMs" || (typeof value === "string" && value.includes(" ")) ? undefined : value;

/** Returns the exit code, and either the lines of each CSV file that the command writes, or else its JSON. */
export const valuesOf = async (
  run: (words: string[], folder: string) => Promise<Ended>,
  release: string,
  words: string,
) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-values-"));
  try {
    cpSync(new URL(release, import.meta.url), folder, { recursive: true });
    const { code, stdout, stderr } = await run([...words.split(" "), "--json"], folder);
    if (stdout === "") throw new Error(`paxbench ${words}: ${stderr}`);
    const files = globSync("out/**/*.csv", { cwd: folder }).sort();
    if (files.length === 0) return { code, json: JSON.parse(JSON.stringify(JSON.parse(stdout), stable)) };
    const linesOf = (file: string) => readFileSync(join(folder, file), "utf8").trim().split("\n");
    return { code, tables: Object.fromEntries(files.map((file) => [file, linesOf(file)])) };
  } finally {
    rmSync(folder, { recursive: true });
  }
};

/** The flags of the services whose metrics each release has recorded. Version 0.2.0 had no service. */
export const services = {
  "0.3.0": ["-p raft --replicas 1"],
  "0.4.0": ["-p raft --replicas 1", "-p raft --replicas 1 --partitions 2"],
};

/** Returns the text of `/metrics` after one write. */
export const scrape = async (Service, flags: string): Promise<string> => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-metrics-"));
  const service = await Service.start(flags.split(" "), folder);
  try {
    await service.ask("PUT", "/v1/kv/key", "value");
    return await (await fetch(`${service.url}/metrics`)).text();
  } finally {
    await service.stop();
    rmSync(folder, { recursive: true });
  }
};

/** Returns the name and type of each metric, and the labels of our own series. Those of Node come and go. */
export const metricsIn = (text: string): string[] => text.match(/(?<=^# TYPE ).*|^paxbench_\w+\{.*\}/gm).sort();
