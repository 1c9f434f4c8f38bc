/**
 * What the simulator takes, counted and not timed: `npm run bench -- instructions [PROTOCOL…]`, some minutes a
 * protocol. Machine instructions an event and an operation, under `valgrind --tool=callgrind` (Debian: valgrind). Two
 * counts of the same code were 3 % apart, for when V8 compiles and collects is not the same each time, where times
 * differ by a third. They are no times: where code waits for memory, the clock knows more.
 */
import { execFile, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { second } from "../../src/sdk/core/ids.ts";
import { topologyFor } from "../../src/bench/plan/draft/topology.ts";
import { loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { protocolSets } from "../../src/hosts/plugins/protocol-sets.ts";
import { simulateProtocol } from "../../src/extras/testing/simulation.ts";

/** Virtual seconds of two runs: what one takes more than the other has no start, and little compilation, in it. */
const [shorter, longer] = [20, 60];

interface Counted {
  readonly instructions: number;
  readonly events: number;
  readonly operations: number;
}

const simulate = async (name: string, seconds: number): Promise<Omit<Counted, "instructions">> => {
  const { topology, replicas } = topologyFor("epaxos5-aws-2020", null);
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const { events, recorder } = simulateProtocol(protocol, {
    topology,
    replicas,
    clientsPerSite: 10,
    conflict: 0.02,
    warmup: 0,
    duration: seconds * second,
    batch: 64,
  });
  return { events, operations: recorder.counts.completed };
};

/**
 * Compiled by the thread that runs, and with a young generation of one size: so that Node does nearly the same each
 * time.
 */
const nodeOptions = ["--single-threaded", "--min-semi-space-size=16", "--max-semi-space-size=16"];

const count = async (name: string, seconds: number): Promise<Counted> => {
  const counting = [
    "--tool=callgrind",
    "--callgrind-out-file=/dev/null",
    "--smc-check=all-non-file",
    process.execPath,
    ...nodeOptions,
  ];
  const run = [fileURLToPath(import.meta.url), "--simulate", name, String(seconds)];
  const { stdout, stderr } = await promisify(execFile)("valgrind", [...counting, ...run]);
  return {
    ...(JSON.parse(stdout) as Omit<Counted, "instructions">),
    instructions: Number(/Collected : (\d+)/.exec(stderr)![1]),
  };
};

const [first, ...rest] = process.argv.slice(2);
if (spawnSync("valgrind", ["--version"]).error !== undefined) {
  console.error("no valgrind on the path: it counts the instructions (Debian: apt-get install valgrind)");
  process.exit(2);
}
if (first === "--simulate") {
  console.log(JSON.stringify(await simulate(rest[0]!, Number(rest[1]))));
} else {
  const names = first === undefined ? protocolSets.get("all")! : [first, ...rest];
  for (const name of names) resolvePlugin("protocol", name, "."); // a wrong name is told at once
  console.log("simulated, 5 sites, 50 clients: instructions an event and an operation");
  for (const name of names) {
    const [less, more] = await Promise.all([count(name, shorter), count(name, longer)]);
    const instructions = more.instructions - less.instructions;
    const each = [more.events - less.events, more.operations - less.operations].map((many) =>
      Math.round(instructions / many).toLocaleString("en-US"),
    );
    console.log(`${name.padEnd(12)}${each.map((cell) => cell.padStart(10)).join("")}`);
  }
}
