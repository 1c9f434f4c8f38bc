/** Events a second of CPU in new processes. In one that has run other protocols, no run is a first one, and calls are slower. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { second } from "../../src/sdk/core/ids.ts";
import { topologyFor } from "../../src/bench/plan/draft/topology.ts";
import { median } from "../../src/bench/result/interval.ts";
import type { Minutes, Taken } from "./simulated-minutes.ts";

export interface Subject {
  /** The folder of the paxbench that simulates. */
  readonly clone: string;
  /** The URL of the protocol's module. */
  readonly protocol: string;
}

/** Millions. */
export interface Rates {
  readonly first: number;
  readonly warm: number;
}

export const minute = {
  ...topologyFor("epaxos5-aws-2020", null),
  clientsPerSite: 10,
  conflict: 0.02,
  warmup: 0,
  duration: 60 * second,
  batch: 64,
};

/** Runs of a process, and how many of them V8 takes to compile the code. */
const [runs, cold] = [9, 4];

const nextMessage = (child: ChildProcess): Promise<unknown> =>
  new Promise((resolve, reject) => {
    child.once("message", resolve).once("error", reject);
    child.once("close", (code) => reject(new Error(`a simulation ended with exit code ${code}`)));
  });

/** Nothing where util-linux' `taskset` is missing. */
const onOneCore = (): string[] => {
  if (spawnSync("taskset", ["--version"]).status !== 0) return [];
  return ["taskset", "-c", /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))![1]!];
};

/** Of each. Several run at once on one core, so that they meet the same machine. */
export const ratesOf = async (subjects: readonly Subject[]): Promise<Rates[]> => {
  const children = subjects.map(({ clone, protocol }) => {
    const [program, ...args] = [
      ...(subjects.length > 1 ? onOneCore() : []),
      process.execPath,
      `--import=${pathToFileURL(join(clone, "bin/register.js")).href}`,
      join(import.meta.dirname, "simulated-minutes.ts"),
      JSON.stringify({ protocol, settings: minute, runs } satisfies Minutes),
    ];
    return spawn(program, args, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  });
  await Promise.all(children.map(nextMessage));
  for (const child of children) child.send("begin");
  return ((await Promise.all(children.map(nextMessage))) as Taken[][]).map((taken) => {
    const rates = taken.map(({ events, cpu }) => events / cpu);
    return { first: rates[0]!, warm: median(rates.slice(cold)) };
  });
};
