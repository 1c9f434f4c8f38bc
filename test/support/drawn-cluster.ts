/** Draws simulated clusters and loads, on which tests try to refute what a result says about capacity. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { flagsOf } from "./flags.ts";

/** Each factor multiplies what was drawn. */
export interface Change {
  readonly load?: number;
  readonly costs?: number;
  readonly bandwidth?: number;
}

export const drawnCluster = (seed: number) => {
  const random = createRandom(seed, "cluster");
  const oneOf = <T>(...values: T[]): T => values[random.below(values.length)];
  const between = (low: number, high: number) => Number((low * (high / low) ** random.unit()).toPrecision(2));

  const protocol = oneOf("raft", "multipaxos", "omnipaxos", "epaxos", "atlas", "mencius", "chain");
  const sites = ["A", "B", "C", "D", "E"].slice(0, oneOf(3, 5, 5));
  // Each site is at some distance from a hub.
  const radiusMs = between(0.5, 10);
  const spokes = sites.map(() => between(radiusMs / 4, radiusMs));
  const rttMs = spokes.map((a, from) => spokes.map((b, to) => (from === to ? 0 : Number((a + b).toFixed(2)))));
  const mbps = oneOf(0, 0, 0, between(2, 20));
  const valueBytes = mbps > 0 ? 500 : 16;
  const work = {
    receive: between(100, 400),
    send: between(2, 60),
    request: between(30, 300),
    execute: between(1, 40),
    turn: oneOf(0, 0, between(10, 500)),
  };
  const inputs = oneOf(0, 0, 0, 1);
  const options = [`valueBytes=${valueBytes}`, `ask=${oneOf("nearest", "nearest", "nearest", "leader")}`];
  const conflict = String(oneOf(0, 0.02, 0.3));
  const clients = Math.round(between(3, 64));
  const rate = oneOf(0, 0, between(1000, 15_000));
  const thinkMs = rate > 0 ? 0 : oneOf(0, between(1, 30), between(1, 30));

  const folder = mkdtempSync(join(tmpdir(), "paxbench-drawn-"));
  const written = (name: string, content: object): string => {
    const file = join(folder, `${name}.json`);
    writeFileSync(file, JSON.stringify({ name: "drawn", source: `seed ${seed}`, ...content }));
    return file;
  };

  const unloaded = ({ costs = 1, bandwidth = 1 }: Change = {}): RunFlags => {
    const scaled = Object.fromEntries(Object.entries(work).map(([kind, micros]) => [kind, micros * costs]));
    return flagsOf({
      protocol: [protocol],
      seed: String(seed),
      conflict,
      set: options,
      topology: written(`topology-${bandwidth}`, { sites, rttMs, ...(mbps > 0 && { mbps: mbps * bandwidth }) }),
      costs: written(`costs-${costs}`, { costs: { ...scaled, inputs } }),
    });
  };

  const loaded = ({ load = 1, ...change }: Change = {}): RunFlags => {
    // A run must last for many of a client's cycles, also if all requests queue at one replica or link.
    const serviceMs =
      Math.max(work.receive * (inputs === 1 ? sites.length : 1), mbps && (8 * valueBytes) / mbps) / 1000;
    const cycleMs = 3 * radiusMs + thinkMs + clients * load * sites.length * serviceMs;
    return {
      ...unloaded(change),
      warmup: `${Math.ceil(100 + 3 * cycleMs)}ms`,
      duration: `${Math.ceil(Math.max(200, 8 * cycleMs, rate && 500_000 / rate / load))}ms`,
      ...(rate > 0
        ? { clients: "1", rate: String(rate * load), set: [...options, `outstanding=${clients * load}`] }
        : { clients: String(clients * load), set: [...options, `think=${thinkMs}ms`] }),
    };
  };

  // A test that fails does not get to `remove`, so the commands that it prints still find their files.
  return { unloaded, loaded, remove: () => rmSync(folder, { recursive: true }) };
};
