/** The options of the harness itself that `--set` can change. */
import { arrivalKinds, type ArrivalKind } from "../../../cluster/client/arrivals.ts";
import type { Ask } from "../../../cluster/client/route.ts";
import { defaultTransactions } from "../../../cluster/client/transactions/settings.ts";
import { maxPacketLoss } from "../../../cluster/network/packet-loss.ts";
import { connectionKinds, type Connections } from "../../../hosts/runtime/node/settings.ts";
import { millisecond, second } from "../../../sdk/core/ids.ts";
import {
  flag,
  milliseconds,
  number,
  oneOf,
  parseDuration,
  share,
  wholeNumber,
  type Option,
  type Options,
} from "../../../sdk/core/option.ts";
import { parseNumber, parseWhole, spelled } from "../../../sdk/core/spelling.ts";
import { splits, withoutAuto } from "../../../cluster/engine/split.ts";

export interface HarnessOptions {
  readonly batch: number;
  readonly requestTimeout: number;
  /** The plan's timeouts are already scaled. */
  readonly timeoutScale: number;
  /** In ms. */
  readonly think: number;
  /** In ms. */
  readonly shift: number;
  readonly ask: Ask;
  readonly arrivals: ArrivalKind;
  readonly outstanding: number;
  readonly packetLoss: number;
  /** 0 means unlimited. */
  readonly nicMbps: number;
  readonly jitter: number;
  readonly diskSync: number;
  readonly syncBlocks: boolean;
  readonly cores: number;
  /** 0 means 1. */
  readonly generators: number;
  readonly tuning: boolean;
  readonly transactions: boolean;
  /** These three are in ms; see `TransactionSettings`. */
  readonly epsilon: number;
  readonly staleness: number;
  readonly versions: number;
  readonly split: (typeof splits)[number];
  readonly connections: Connections;
}

/** Declares a time in ms that may have a fraction. Users type it with a unit, or as a number of ms. */
const time = (value: number, max: number, doc: string): Option<number> => ({
  default: value,
  doc,
  allowed: `a time such as 500us or 5ms, at most ${max / 1000}s`,
  parse(text) {
    const micros = parseDuration(text) ?? parseDuration(`${text} ms`);
    return micros !== undefined && micros <= max * millisecond ? micros / millisecond : undefined;
  },
});

/** Declares a time in whole µs. Users type it with a unit, or as a number of µs. */
const microseconds = (value: number, min: number, max: number, doc: string): Option<number> => ({
  default: value,
  doc,
  allowed: `a time such as 500us or 5ms, or a whole number of µs, from ${min}us to ${max / second}s`,
  parse: (text) => parseWhole(String(parseDuration(text) ?? text), min, max),
});

export type TimeUnit = "ms" | "µs";

/** The unit of each option that is a time, in which a bare number is read and results store it. */
export const timeUnits = {
  requestTimeout: "ms",
  think: "ms",
  shift: "ms",
  jitter: "µs",
  diskSync: "µs",
  epsilon: "ms",
  staleness: "ms",
  versions: "ms",
} as const satisfies Partial<Record<keyof HarnessOptions, TimeUnit>>;

const shareUpTo = (max: number, doc: string): Option<number> => ({
  ...share(0, doc),
  allowed: `a number in 0..${max}`,
  parse(text) {
    const value = share(0, doc).parse(text);
    return value !== undefined && value <= max ? value : undefined;
  },
});

export const cardMbps = { least: 0.1, most: 1_000_000 };

export const maxOutstanding = 10_000;
export const maxGenerators = 8;

/** What each of them needs to have an effect is in imply/option-needs.ts. */
export const harnessOptions: Options<HarnessOptions> = {
  batch: wholeNumber(
    1024,
    1,
    65_536,
    "maximum number of requests that are batched into one command; 1 turns batching off",
  ),
  requestTimeout: milliseconds(
    2000,
    1,
    600_000,
    "a client tries the next replica after this time without a reply, or after four times the slowest recent reply at its site if that is longer",
  ),
  timeoutScale: number(1, 0.01, 100, "multiplies the timeouts and heartbeats of all protocols, and requestTimeout"),
  think: time(
    0,
    60_000,
    "without --rate: mean of a client's pause before its next request, which is exponentially distributed",
  ),
  shift: time(0, 3_600_000, "without --rate: the sites take turns, and the clients of each are active for this long"),
  ask: oneOf(
    "nearest",
    ["nearest", "leader", "own"],
    'the replica that clients ask first: the nearest, or the current leader. With "own" they ask the nearest, and never switch to another. --set PROTOCOL.ask=VALUE sets it for one protocol',
  ),
  arrivals: oneOf(
    "poisson",
    arrivalKinds,
    'with --rate: the gaps between requests are random ("poisson") or all the same',
  ),
  outstanding: wholeNumber(
    64,
    1,
    maxOutstanding,
    "with --rate: how many requests of a client may wait for a reply before further ones are dropped; the default is raised if a failover needs more",
  ),
  packetLoss: shareUpTo(
    maxPacketLoss,
    "in the simulator, or with a topology: this fraction of packets between sites is lost, and resent after about a round trip",
  ),
  nicMbps: {
    default: 0,
    doc: "in the simulator: bandwidth of each replica's network card in Mbit/s, which all its connections share in each direction; 0 means unlimited",
    allowed: `a number of Mbit/s in ${cardMbps.least}..${cardMbps.most}, or 0`,
    parse(text) {
      const mbps = parseNumber(text);
      return mbps !== undefined && (mbps === 0 || (mbps >= cardMbps.least && mbps <= cardMbps.most)) ? mbps : undefined;
    },
  },
  jitter: microseconds(
    0,
    0,
    10 * second,
    "in the simulator: each message gets a random extra delay of up to this many µs",
  ),
  diskSync: microseconds(
    200,
    1,
    10 * second,
    "in the simulator, with --durability fsync: how long a sync to disk takes, in µs",
  ),
  syncBlocks: flag(
    false,
    "in the simulator, with --durability fsync or the step slowDisk: a replica does nothing else while its disk syncs, like the main loop of etcd",
  ),
  cores: wholeNumber(
    0,
    0,
    1024,
    "in the simulator, with --costs: number of cores that replicas, clients and checks share; with 0, each replica has its own core and clients need no CPU time",
  ),
  generators: wholeNumber(
    0,
    0,
    maxGenerators,
    "outside the simulator: number of load generators, each with its own copy of the workload; 0 means 1",
  ),
  tuning: flag(
    true,
    'outside the simulator: tune V8, the allocator and the scheduler for the nodes; "false" keeps their defaults',
  ),
  transactions: flag(false, "use two-phase commit even if a sample of the workload has no transaction across ranges"),
  epsilon: time(
    0,
    10_000,
    "maximum error of a clock; each write waits until that uncertainty has passed (commit wait)",
  ),
  staleness: time(0, 3_600_000, "with --read-by snapshot: reads see the state as it was this long ago"),
  versions: time(
    defaultTransactions.versions / millisecond,
    3_600_000,
    "with --read-by snapshot: how long replicas keep an overwritten value, in ms",
  ),
  split: {
    ...oneOf(
      "always",
      splits,
      'whether leaderless protocols batch requests on contended keys apart from the others, which saves the others a round trip. The value "never" uses less CPU time in a LAN with equal delays and shared connections. --set PROTOCOL.split=VALUE sets it for one protocol',
    ),
    // A sweep resumes with the flags that began it.
    parse: (text) => spelled(withoutAuto(text), splits),
  },
  connections: oneOf(
    "shared",
    connectionKinds,
    "whether the clients of a load generator share one TCP connection to each replica, or each has its own; implies --transport tcp",
  ),
};
