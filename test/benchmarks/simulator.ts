/**
 * What the simulator takes: `npm run bench -- simulator [PROTOCOL…]`, by default each. CPU time of the process, so that
 * what else the machine does stays out; an event is whatever happens at one virtual moment: a message that is
 * delivered, decoded and handled, a request, a reply, a timer. Every checker is on. Medians of interleaved rounds. A
 * process' first run takes several times as long as its tenth: new processes measure both. Messages are told apart by a CPU
 * profile: how many a second there are in the time that they take, from the queue to the end of their step.
 */
import { Session } from "node:inspector/promises";
import { resolve } from "node:path";
import { second, type Micros } from "../../src/sdk/core/ids.ts";
import { evenTopology, type Topology } from "../../src/cluster/network/topology.ts";
import type { Protocol } from "../../src/sdk/core/protocol.ts";
import { loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { protocolSets } from "../../src/hosts/plugins/protocol-sets.ts";
import { median } from "../../src/bench/result/interval.ts";
import { EventQueue, type Actor } from "../../src/hosts/sim/event-queue.ts";
import { simulateProtocol } from "../../src/extras/testing/simulation.ts";
import { spreadText } from "../support/rounds.ts";
import { minute, ratesOf, type Rates } from "../support/simulator-rates.ts";

const rounds = 5;
/** Runs of a minute until V8 has compiled the code, and has made as much room for what is young as it will. */
const warmUps = 8;

interface Taken {
  /** CPU, µs. */
  readonly cpu: number;
  readonly events: number;
  readonly messages: number;
  /** Requests that were answered. */
  readonly operations: number;
}

const { topology, replicas } = minute;

const cpuOf = (work: () => void): number => {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
};

const run = (protocol: Protocol, clientsPerSite: number, duration: Micros, over = topology): Taken => {
  let events = 0;
  let messages = 0;
  let operations = 0;
  const cpu = cpuOf(() => {
    const outcome = simulateProtocol(protocol, { ...minute, topology: over, clientsPerSite, duration });
    if (outcome.violations.length > 0) throw new Error(outcome.violations[0]!.detail);
    events = outcome.events;
    messages = outcome.recorder.counts.messages;
    operations = outcome.recorder.counts.completed;
  });
  return { cpu, events, messages, operations };
};

const each = (taken: readonly Taken[], what: "events" | "operations" = "events"): number =>
  median(taken.map((one) => one.cpu / one[what]));

const line = (name: string, taken: readonly Taken[]): void => {
  const { events, messages } = taken[0]!;
  const rate = (1 / each(taken)).toFixed(2);
  const ms = (median(taken.map(({ cpu }) => cpu)) / 1000).toFixed(0);
  const share = ((100 * messages) / events).toFixed(0);
  console.log(
    `${name.padEnd(44)} ${ms.padStart(6)} ms  ${rate.padStart(5)} M events/s  ${String(events).padStart(8)} events, ${share} % messages`,
  );
};

/** The settings of each row in turn, round after round, so that a drift of the machine hits them all. */
const interleaved = <T>(rows: readonly T[], measure: (row: T) => Taken): Taken[][] => {
  const taken = rows.map((): Taken[] => []);
  for (let round = 0; round < rounds; round++) for (const [i, row] of rows.entries()) taken[i]!.push(measure(row));
  return taken;
};

const grows = (
  what: string,
  values: readonly number[],
  by: "events" | "operations",
  measure: (value: number) => Taken,
): void => {
  const taken = interleaved(values, measure);
  for (const [i, value] of values.entries()) line(`${what} ${value.toLocaleString("en-US")}`, taken[i]!);
  const ratios = taken.map((row) => (each(row, by) / each(taken[0]!, by)).toFixed(2));
  console.log(`  ${by.slice(0, -1)} for ${by.slice(0, -1)}, to the first: ${ratios.join(", ")}\n`);
};

/**
 * The hold model: each event that happens schedules one, so that as many stay pending. Measured once all that were
 * first there have happened.
 */
const hold = (pending: number): Taken => {
  const queue = new EventQueue();
  const events = 2_000_000;
  let draw = 1;
  const later = (): Micros => (draw = (Math.imul(draw, 1_664_525) + 1_013_904_223) >>> 0) % 200_000;
  const actor: Actor = { handle: () => queue.push(queue.now + later(), actor, 0) };
  for (let i = 0; i < pending; i++) queue.push(later(), actor, 0);
  for (let i = 0; i < 2 * pending; i++) queue.run();
  const cpu = cpuOf(() => {
    for (let i = 0; i < events; i++) queue.run();
  });
  return { cpu, events, messages: 0, operations: events };
};

console.log("the event queue alone");
grows("pending", [100, 10_000, 1_000_000], "events", hold);

const names = process.argv.length > 2 ? process.argv.slice(2) : protocolSets.get("all")!;
const urls = names.map((name) => resolvePlugin("protocol", name, "."));
const protocols = await Promise.all(urls.map(loadProtocol));

const clone = resolve(import.meta.dirname, "../..");
const rates = urls.map((): Rates[] => []);
for (let round = 0; round < rounds; round++)
  for (const [i, protocol] of urls.entries()) rates[i]!.push(...(await ratesOf([{ clone, protocol }])));
console.log(`5 sites of ${topology.name}, 50 clients, 60 s: M events/s, smallest to largest`);
console.table(
  Object.fromEntries(
    protocols.map(({ name }, i) => [
      name,
      {
        warm: spreadText(rates[i]!, 2, ({ warm }) => warm),
        "first run": spreadText(rates[i]!, 2, ({ first }) => first),
        "warm over first": spreadText(rates[i]!, 1, ({ warm, first }) => warm / first),
      },
    ]),
  ),
);

const runMinute = (protocol: Protocol): Taken => run(protocol, minute.clientsPerSite, minute.duration);
for (let i = 1; i < warmUps; i++) protocols.forEach(runMinute);
const counted = protocols.map(runMinute);

/**
 * Share of the time of these runs in which a message was taken in. What belongs to no event, as the queue and garbage
 * collection, is left to all alike.
 */
const shareOfMessages = async (work: () => void): Promise<number> => {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.setSamplingInterval", { interval: 200 });
  await session.post("Profiler.start");
  work();
  const {
    profile: { nodes, samples = [] },
  } = await session.post("Profiler.stop");
  session.disconnect();
  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)));
  const frames = new Map(nodes.map(({ id, callFrame }) => [id, callFrame]));
  const isWithin = (sample: number, file: string, names: readonly string[]): boolean => {
    for (let id: number | undefined = sample; id !== undefined; id = parents.get(id)) {
      const { url, functionName } = frames.get(id)!;
      if (url.endsWith(file) && names.includes(functionName)) return true;
    }
    return false;
  };
  const messages = samples.filter((sample) => isWithin(sample, "/engine/engine.ts", ["receive"])).length;
  const others = samples.filter(
    (sample) =>
      isWithin(sample, "/engine/engine.ts", ["request", "propose", "timer"]) ||
      isWithin(sample, "/sim/simulated-client.ts", ["handle"]),
  ).length;
  return messages / (messages + others);
};

for (const [i, protocol] of protocols.entries()) {
  const share = await shareOfMessages(() => {
    for (let round = 0; round < rounds; round++) runMinute(protocol);
  });
  const { events, messages } = counted[i]!;
  const rate = (messages / events / share) * median(rates[i]!.map(({ warm }) => warm));
  console.log(
    `${protocol.name.padEnd(11)} messages take ${(100 * share).toFixed(0)} % of that: ${rate.toFixed(2)} M messages/s`,
  );
}

/** Clients at all sites, replicas at the first of them. */
const populated = (sites: number): Topology => ({
  ...evenTopology(sites, 100),
  clients: Array.from({ length: sites }, (_, site) => site),
});

for (const protocol of protocols) {
  console.log(`\n${protocol.name}: cost as the run grows`);
  grows("50 clients, seconds", [15, 60, 120], "events", (seconds) => run(protocol, 10, seconds * second));
  // As long for many as for few: in a second each of them does so little that what is measured is how they are made.
  grows("clients", [50, 500, 5000], "operations", (clients) => run(protocol, clients / replicas, 5 * second));
  grows("500 clients, sites", [5, 20, 100], "operations", (sites) =>
    run(protocol, 500 / sites, 20 * second, populated(sites)),
  );
}
