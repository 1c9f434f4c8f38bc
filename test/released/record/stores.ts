/**
 * Lets a checkout write the stores of `store-scripts.ts`, and keeps their journals with what the clients were told.
 *
 *   node test/released/record/stores.ts CHECKOUT FOLDER NAME...
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { RecordBatch } from "../../../src/hosts/storage/format.ts";
import { seedOf } from "../../../src/hosts/storage/header.ts";
import { until } from "../../support/cluster.ts";
import { journalsIn } from "../restore.ts";
import { assignPorts, serve } from "../stores.ts";
import { scripts } from "./store-scripts.ts";

const [checkout, parent] = process.argv.slice(2, 4).map((path) => resolve(path));
const launcher = join(checkout, "bin/run.js");

/** Starts the node whose folder has this name, and returns a function that kills it. */
const start = (folder: string, node: string) => {
  const [, command, id] = /(replica|manager|load)-(\d+)/.exec(node);
  const partition = /partition-(\d+)/.exec(node)?.[1];
  const words = [command, "--cluster", "cluster.yaml", "--id", id, ...(partition ? ["--partition", partition] : [])];
  const child = spawn(process.execPath, [launcher, ...words], { cwd: folder, stdio: "ignore" });
  return () => (child.kill("SIGKILL"), once(child, "exit"));
};

const recordService = async (folder: string, { write, withEtcd = false, flags = [] }) => {
  const { Service } = await import(pathToFileURL(join(checkout, "test/support/service.ts")).href);
  const { service, send } = await serve(Service, folder, withEtcd, flags);
  const told = [];
  const keep = async (...request) => {
    told.push({ request, response: await send(request) });
    return told.at(-1).response;
  };
  try {
    await write({ service, send: (...request) => send(request), keep });
    await sleep(1500);
  } finally {
    await service.stop();
  }
  writeFileSync(join(folder, "told.jsonl"), told.map((each) => `${JSON.stringify(each)}\n`).join(""));
};

const recordRun = async (folder: string, { nodes, run }) => {
  await assignPorts(folder);
  const kills = [...nodes, "load-0"].map((node) => start(folder, node));
  try {
    await sleep(5000);
    const words = `run --cluster cluster.yaml --history --warmup 0s --out out ${run}`.split(" ");
    execFileSync(process.execPath, [launcher, ...words], { cwd: folder });
    await sleep(1500);
  } finally {
    await Promise.all(kills.map((kill) => kill()));
  }
  cpSync(join(folder, "out/history.jsonl"), join(folder, "history.jsonl"));
  rmSync(join(folder, "out"), { recursive: true });
};

/**
 * A node compacts only a long journal as it starts, so each is padded with copies of its last mark of a start. The nodes
 * start one at a time, so that no move or transaction can go on.
 */
const compact = async (folder: string): Promise<void> => {
  for (const { file, bytes, incarnations } of (await journalsIn(folder)).journals) {
    const padding = new RecordBatch(seedOf(bytes), bytes.length);
    while (padding.length < 2 ** 22) padding.addOpened(incarnations - 1, []);
    appendFileSync(file, padding.bytes);
    const kill = start(folder, file.slice(folder.length));
    await until(() => statSync(file).size < padding.length);
    await sleep(300);
    await kill();
  }
};

const pack = (folder: string, form: string): void => {
  for (const name of globSync("**/{journal,identity}", { cwd: join(folder, "data") })) {
    const [bytes, file] = [readFileSync(join(folder, "data", name)), join(folder, form, name)];
    mkdirSync(dirname(file), { recursive: true });
    if (name.endsWith("journal")) writeFileSync(`${file}.gz`, gzipSync(bytes));
    else writeFileSync(file, bytes);
  }
};

for (const name of process.argv.slice(4)) {
  const [script, folder] = [scripts[name], join(parent, name)];
  mkdirSync(folder);
  writeFileSync(join(folder, "cluster.yaml"), `${JSON.stringify({ name, ...script.cluster })}\n`);
  script.prepare?.(folder);
  await (script.run === undefined ? recordService : recordRun)(folder, script);
  pack(folder, "plain");
  await compact(folder);
  pack(folder, "compacted");
  rmSync(join(folder, "data"), { recursive: true });
  console.log(name);
}
