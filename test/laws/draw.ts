/** Draws simulated comparisons. The names come from the catalog, so a new protocol or scenario is drawn too. */
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { builtIn } from "../../src/bench/plan/draft/catalog.ts";
import { readTopology } from "../../src/bench/plan/draft/distances/topology-file.ts";
import { listPlugins, builtInPlugin, loadProtocol } from "../../src/hosts/plugins/modules.ts";
import { capabilitiesOf } from "../../src/sdk/core/capabilities.ts";
import { createRandom, type Random, shuffled } from "../../src/sdk/core/random.ts";
import { type Change, changed, type Command } from "./command.ts";

export const pick = <T>(random: Random, items: readonly T[]): T => items[random.below(items.length)]!;

const sometimes = (random: Random, share: number, values: () => Change): Change =>
  random.unit() < share ? values() : {};

export const protocols = listPlugins("protocol");

const modules = new Map(
  await Promise.all(
    protocols.map(async (name) => [name, await loadProtocol(builtInPlugin("protocol", name))] as const),
  ),
);

const topologies = new Map([...builtIn("topologies")].map(([name, file]) => [name, readTopology(file)]));

const scenarios = new Map([...builtIn("scenarios")].map(([name, file]) => [name, readFileSync(file, "utf8")]));

/** Returns the file of a built-in scenario, or "" if there is none. */
export const scenarioText = (name = ""): string => scenarios.get(name) ?? "";

/** One command in this many is an overload. */
const overloadEvery = 10;

/** An overload lasts this long, which harmless.yaml relies on. */
export const overloadDuration = "10s";

/** Slow CPUs or full cards make replies take about as long as `requestTimeout`, with a few hundred requests in all. */
function drawOverload(random: Random): Command {
  const cpus = { "--costs": "chain-osdi04", "--total-clients": pick(random, [90, 120, 180]) };
  const cards = { "--costs": "none", nicMbps: 1, valueBytes: "2KiB", "--total-clients": pick(random, [30, 45, 60]) };
  return changed(["run"], {
    "-p": shuffled(protocols, random).slice(0, 2).join(","),
    "--transport": "sim",
    "--topology": pick(random, ["lan", "even-2ms"]),
    "--replicas": pick(random, [3, 3, 4, 5]),
    "--conflict": pick(random, [0, 0.02, 0.3]),
    ...pick(random, [cpus, cpus, cards]),
    "--duration": overloadDuration,
    "--warmup": "4s",
    "--seed": 1 + random.below(1000),
  });
}

export function drawCommand(seed: number): Command {
  if (seed % overloadEvery === 3) return drawOverload(createRandom(seed, "overload"));
  const random = createRandom(seed, "command");
  const scenario = random.unit() < 0.35 ? pick(random, [...scenarios.keys()]) : undefined;
  const needs = /^needs: (.*)/m.exec(scenarioText(scenario))?.[1] ?? "";
  const able = protocols.filter((name) => !needs.includes("spares") || modules.get(name)!.changesMembers === true);
  const names = shuffled(able, random).slice(0, 2);
  const { place, roundTripMs } = drawPlace(random, needs);
  const reads = drawReads(random, names);
  const workload = drawWorkload(random);
  // A client whose requests need no round trip would send thousands of them in a second.
  const mayBeLocal = reads["--read-by"] !== undefined || workload["--workload"] === "one-key";
  return changed(["run"], {
    "-p": names.join(","),
    "--transport": "sim",
    ...place,
    ...workload,
    ...reads,
    ...drawMachine(random),
    ...drawOptions(random, names),
    ...drawLoad(random, roundTripMs, scenario, mayBeLocal),
    ...sometimes(random, scenario === undefined && place["--sites"] ? 0.1 : 0, () => ({
      "--scenario": `down@${pick(random, String(place["--sites"]).split(","))}`,
      // The warm-up grows to several seconds.
      "--rate": undefined,
      think: "100ms",
      "--duration": "2s",
    })),
    "--seed": 1 + random.below(1000),
    ...sometimes(random, place["--sites"] ? 0.3 : 0, () => drawShares(random, place)),
  });
}

/** Gives two or three sites up to three shares of the load each, in either flag. One of them may have no replica. */
function drawShares(random: Random, place: Change): Change {
  const apart = pick(random, topologies.get(String(place["--topology"]))!.sites);
  const sites = shuffled([...new Set([...String(place["--sites"]).split(","), apart])], random);
  const shares = sites.slice(0, pick(random, [2, 3])).flatMap((site) => Array<string>(1 + random.below(3)).fill(site));
  const flag = pick(random, ["--sites", "--topology"]);
  return { [flag]: `${place[flag]}@${shuffled(shares, random).join("+")}` };
}

/** `needs` is that line of the scenario's file. */
function drawPlace(random: Random, needs: string): { place: Change; roundTripMs: number } {
  const replicas = needs.includes("replicas") ? 5 : pick(random, [3, 3, 3, 4, 5]);
  const spares = Number(/spares: (\d+)/.exec(needs)?.[1] ?? 0);
  const fitting = [...topologies].filter(([, { sites }]) => sites.length >= (needs === "" ? 3 : replicas + spares));
  const [name, topology] = pick(random, fitting);
  const partitions = sometimes(random, 0.04, () => ({ "--partitions": 2 }));
  if (random.unit() < 0.15) {
    const roundTripMs = pick(random, [0.427, 2, 30, 150]);
    const even = roundTripMs < 1 ? "lan" : `even-${roundTripMs}ms`;
    return { place: { "--topology": even, "--replicas": replicas, ...partitions }, roundTripMs };
  }
  const sites = shuffled(topology.sites, random).slice(0, replicas + spares);
  if (random.unit() < 0.1) sites[1] = sites[2]!;
  const isChosen = topology.clients === undefined && random.unit() < 0.85;
  const count = topology.sites.length > 6 ? replicas : undefined;
  const place = {
    "--topology": name,
    ...(isChosen ? { "--sites": sites.join(",") } : { "--replicas": count }),
    ...sometimes(random, isChosen ? 0.2 : 0, () => ({ "--leader": pick(random, [sites[0]!, "best", "worst"]) })),
    ...partitions,
  };
  const trips = topology.rttMs.flat();
  return { place, roundTripMs: trips.reduce((sum, trip) => sum + trip) / trips.filter(Boolean).length };
}

/** Large stores would take longer to fill than to measure. */
const workloadOptions: Readonly<Record<string, (random: Random) => Change>> = {
  bank: () => ({ accounts: 10 }),
  conflict: (random) => ({ "--conflict": pick(random, [0, 0.02, 0.3, 1]), reads: pick(random, [undefined, 0.5, 0.9]) }),
  "one-key": (random) => ({ writes: pick(random, [0.1, 0.5, 1]) }),
  trace: () => ({ file: relative(".", fileURLToPath(new URL("trace.jsonl", import.meta.url))) }),
  ycsb: (random) => ({ mix: pick(random, ["a", "b", "d", "e", "f"]), records: 20 }),
};

function drawWorkload(random: Random): Change {
  const name = random.unit() < 0.35 ? "conflict" : pick(random, listPlugins("workload"));
  return { "--workload": name, ...workloadOptions[name]?.(random) };
}

function drawReads(random: Random, names: readonly string[]): Change {
  const kinds = names.flatMap((name) =>
    Object.entries(modules.get(name)!.reads ?? {}).flatMap(([kind, has]) => (has === true ? kind : [])),
  );
  const isNeeded = names.some((name) => capabilitiesOf(modules.get(name)!).defaultRead !== "log");
  return sometimes(random, isNeeded ? 0.7 : 0.3, () => ({ "--read-by": pick(random, ["log", "snapshot", ...kinds]) }));
}

const drawMachine = (random: Random): Change => ({
  ...sometimes(random, 0.25, () => ({
    "--durability": "fsync",
    diskSync: pick(random, [undefined, "1000us"]),
    syncBlocks: pick(random, [undefined, undefined, "true"]),
  })),
  ...sometimes(random, 0.05, () => ({ "--durability": "wal", diskSync: undefined, syncBlocks: undefined })),
  ...sometimes(random, 0.15, () => ({ nicMbps: pick(random, [100, 1000]) })),
  ...sometimes(random, 0.15, () => ({ "--costs": pick(random, ["none", "measured", "even", "ppm"]) })),
  ...sometimes(random, 0.08, () => ({ packetLoss: 0.01 })),
  ...sometimes(random, 0.1, () => ({ jitter: "100us" })),
});

/** Draws options of the harness, and turns one of the first protocol's switches. */
function drawOptions(random: Random, [first]: readonly string[]): Change {
  const switches = Object.entries(modules.get(first!)!.options).filter(([, one]) => typeof one.default === "boolean");
  return {
    ...sometimes(random, 0.15, () => ({ [pick(random, ["ask", `${first}.ask`])]: pick(random, ["leader", "own"]) })),
    ...sometimes(random, 0.05, () => ({ batch: 1 })),
    ...sometimes(random, switches.length > 0 ? 0.15 : 0, () => {
      const [name, option] = pick(random, switches);
      return { [`${first}.${name}`]: String(!option.default) };
    }),
  };
}

/** A run lasts about twenty round trips, or long enough to recover from a fault, and has some hundred requests. */
function drawLoad(random: Random, roundTripMs: number, scenario: string | undefined, mayBeLocal: boolean): Change {
  const durationMs = scenario === undefined ? Math.ceil(20 * roundTripMs) : 4000;
  const isPaced = mayBeLocal || durationMs > 50 * roundTripMs || random.unit() < 0.2;
  const pace = pick(random, [{ "--rate": Math.ceil(100_000 / durationMs) }, { think: `${durationMs / 20}ms` }]);
  return {
    "--scenario": scenario,
    "--clients": scenario === undefined ? pick(random, [1, 1, 2]) : 1,
    ...sometimes(random, 0.05, () => ({ "--clients": undefined, "--total-clients": 4 })),
    ...(isPaced && pace),
    "--duration": `${durationMs}ms`,
    "--warmup": `${Math.ceil(4 * roundTripMs)}ms`,
  };
}
