/** Commands that the releases have, and the JSON keys and CSV columns in what they print and write. */
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { clusterOf, written } from "../support/cluster.ts";
import { runNode, type Ended } from "../support/command.ts";
import { hearsay } from "../support/hearsay.ts";

export interface Example {
  /** The words after `paxbench`, without `--json`. The command writes below `out`. */
  readonly words: string;
  /** The first release that has the command and its flags, if that is not 0.2.0. */
  readonly since?: string;
}

const sim = "--transport sim --clients 1 --warmup 0s";

export const examples: Readonly<Record<string, Example>> = {
  run: {
    words: `run -p epaxos,raft ${sim} --duration 1s --rate 50 --topology even-20ms --costs even --workload mixed --scenario crash.json --durability fsync --history --threshold response.p99<10s --out out`,
  },
  "live run": { words: "run -p epaxos --clients 1 --warmup 0s --duration 300ms --out out" },
  "run with new members": {
    words: `run -p raft ${sim} --duration 1s --spares 1 --scenario replace.json --workload mixed --read-by index --out out`,
    since: "0.3.0",
  },
  "run that fails": {
    words:
      "run -p ./hearsay.mjs --transport sim --clients 1 --warmup auto:100ms --duration 50ms --workload mixed --history --out out",
  },
  "run with a replica that catches up": {
    words: `run -p raft ${sim} --duration 3s --rate 50 --workload ycsb --set mix=f --set records=10 --scenario away.json --durability fsync --out out`,
  },
  "run with partitions": {
    words: `run -p raft ${sim} --duration 500ms --rate 100 --partitions 2 --workload list-append --read-by snapshot --scenario move.json --history --out out`,
    since: "0.4.0",
  },
  "run with a traitor": {
    words: `run -p pbft ${sim} --duration 500ms --rate 50 --replicas 4 --costs even --scenario lie.json --out out`,
    since: "0.4.0",
  },
  sweep: { words: `sweep -p epaxos,raft ${sim} --duration 100ms --vary conflict=0,1 --repeat 2 --out out` },
  "sweep shard": {
    words: `sweep -p raft ${sim} --duration 50ms --vary conflict=0,1 --shard 1/2 --out out`,
    since: "0.3.0",
  },
  saturate: { words: `saturate -p raft ${sim} --duration 100ms --costs even --from 8000 --out out` },
  report: { words: "report run sweep --out out" },
  compare: { words: "compare both.json run" },
  check: { words: "check stale.jsonl" },
  "check of transactions": { words: "check lost.jsonl --model list-append", since: "0.4.0" },
  list: { words: "list" },
  fuzz: { words: "fuzz -p ./hearsay.mjs --seeds 1 --duration 2s --commands 5" },
  "fuzz shard": {
    words: "fuzz -p ./hearsay.mjs --seeds 2 --mode steps --shard 1/2 --out out",
    since: "0.3.0",
  },
  test: { words: "test -p raft --only codec" },
  rank: { words: "rank -p raft --topology even-20ms --clients 1 --duration 200ms", since: "0.3.0" },
  "list of figures": { words: "reproduce" },
  reproduce: { words: "reproduce epaxos-execution --out out" },
  calibrate: {
    words: "calibrate -p raft --transport inproc --clients 1,4 --duration 300ms --warmup 200ms --out costs.yaml",
  },
  members: { words: "members --cluster cluster.yaml", since: "0.3.0" },
};

/** The keys of the objects at each path of a JSON value, or the columns of a CSV file at the path `columns`. */
export type Shape = Record<string, string[]>;

/** The keys of these objects are data, such as the faults that a seed drew. */
const dataKeys = /(?:^\.faults|\.stretches\[\]\.faults|\.byType|\.course)$/;

const addKeys = (shape: Shape, path: string, value: unknown): void => {
  if (Array.isArray(value)) for (const each of value) addKeys(shape, `${path}[]`, each);
  else if (typeof value === "object" && value !== null) {
    for (const [name, each] of Object.entries(value)) {
      const key = dataKeys.test(path) ? "*" : name;
      const keys = (shape[path || "."] ??= []);
      if (!keys.includes(key)) keys.push(key);
      addKeys(shape, `${path}.${key}`, each);
    }
  }
};

const addText = (shape: Shape, name: string, text: string): Shape => {
  if (name.endsWith(".csv")) shape["columns"] = parse(text)[0];
  else
    for (const line of name.endsWith(".jsonl") ? text.trim().split("\n") : [text]) addKeys(shape, "", JSON.parse(line));
  return shape;
};

const event = (process: number, type: string, f: string, value: unknown) =>
  JSON.stringify({ process, type, f, ...(f !== "txn" && { key: "k" }), value });

const writeInputs = async (folder: string): Promise<void> => {
  cpSync(new URL("0.2.0/run", import.meta.url), join(folder, "run"), { recursive: true });
  cpSync(join(folder, "run"), join(folder, "sweep"), { recursive: true });
  const result = JSON.parse(readFileSync(join(folder, "run/result.json"), "utf8"));
  const both = [result.runs[0], { ...result.runs[0], protocol: "other", title: "Other" }];
  const files = {
    "hearsay.mjs": hearsay,
    "both.json": JSON.stringify({ ...result, runs: both }),
    "sweep/result.json": JSON.stringify({
      ...result,
      sweep: { vary: [{ key: "clients", values: [1, 2] }] },
      runs: [1, 2].flatMap((clients) => both.map((run) => ({ ...run, clientsPerSite: clients, varied: { clients } }))),
    }),
    "crash.json": '{"name": "crash", "steps": [{"at": "200ms", "crash": 1}, {"at": "400ms", "restart": 1}]}',
    "away.json": '{"name": "away", "steps": [{"at": "200ms", "crash": 1}, {"at": "1500ms", "restart": 1}]}',
    "replace.json": '{"name": "replace", "steps": [{"at": "200ms", "replace": {"old": 2, "new": 3}}]}',
    "move.json": '{"name": "move", "steps": [{"at": "200ms", "move": {"range": 1, "to": 0}}]}',
    "lie.json": '{"name": "lie", "steps": [{"at": "200ms", "lie": 1}]}',
    "lost.jsonl": [
      event(0, "invoke", "txn", [["append", "k", 1]]),
      event(0, "ok", "txn", [["append", "k", 1]]),
      event(1, "invoke", "txn", [["r", "k", null]]),
      event(1, "ok", "txn", [["r", "k", []]]),
    ].join("\n"),
    "stale.jsonl": [
      event(0, "invoke", "write", "a"),
      event(0, "ok", "write", "a"),
      event(1, "invoke", "read", null),
      event(1, "ok", "read", null),
    ].join("\n"),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
};

const foundNoListener = ({ code, stderr }: Ended): boolean => code === 2 && stderr.includes("ECONNREFUSED");

/** Runs the command beside a cluster of one replica, again and again until the replica is up. */
const runWithCluster = async (launcher: string, args: readonly string[], folder: string) => {
  written(folder, "cluster.yaml", await clusterOf(1, 1));
  let isOver = false;
  const replica = runNode([launcher, "replica", "--cluster", "cluster.yaml", "--id", "0"], folder, () => isOver);
  let ended = await runNode(args, folder);
  for (let tries = 1; foundNoListener(ended) && tries < 10; tries++) ended = await runNode(args, folder);
  isOver = true;
  await replica;
  return ended;
};

/** Runs an example with the paxbench of `launcher`. Returns the shapes of `stdout` and of each JSON and CSV file. */
export const outputsOf = async (
  launcher: string,
  { words }: Example,
  run = (words: string[], folder: string) => runNode([launcher, ...words], folder),
): Promise<Record<string, Shape>> => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-outputs-"));
  try {
    await writeInputs(folder);
    const args = [...words.split(" "), "--json"];
    const { code, stdout, stderr } = await (words.includes("--cluster")
      ? runWithCluster(launcher, [launcher, ...args], folder)
      : run(args, folder));
    // The shard ends before its clients start. Versions up to 0.5.0 took such a run for a success.
    const isSilent = code === 3 && words === examples["sweep shard"]!.words;
    if (code !== 0 && code !== 1 && !isSilent) throw new Error(`paxbench ${words}: exit code ${code}: ${stderr}`);
    const outputs: Record<string, Shape> = { stdout: addText({}, "stdout", stdout) };
    // The specifications of figures have Vega-Lite's keys, and the names of fuzz cases depend on the seeds that fail.
    const files = globSync("**/*.{json,jsonl,csv}", { cwd: join(folder, "out"), exclude: ["plots", "hearsay-*"] });
    for (const file of files.sort())
      addText(
        (outputs[file.replace(/\d+(?=\.json$)/, "N")] ??= {}),
        file,
        readFileSync(join(folder, "out", file), "utf8"),
      );
    return outputs;
  } finally {
    rmSync(folder, { recursive: true });
  }
};
