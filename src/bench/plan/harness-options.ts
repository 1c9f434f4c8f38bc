/** The options of the harness itself that `--set` can change. */
import { arrivalKinds, type ArrivalKind } from "../../cluster/client/arrivals.ts";
import { defaultTransactions } from "../../cluster/client/transactions/settings.ts";
import { maxPacketLoss } from "../../cluster/network/packet-loss.ts";
import { millisecond, second } from "../../sdk/core/ids.ts";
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
} from "../../sdk/core/option.ts";
import { parseWhole } from "../../sdk/core/spelling.ts";
import { splits } from "../../cluster/engine/split.ts";

export interface HarnessOptions {
  readonly batch: number;
  readonly requestTimeout: number;
  /** The plan's timeouts are already scaled. */
  readonly timeoutScale: number;
  /** In ms. */
  readonly think: number;
  /** In ms. */
  readonly shift: number;
  readonly ask: "nearest" | "leader";
  readonly arrivals: ArrivalKind;
  readonly outstanding: number;
  readonly packetLoss: number;
  readonly jitter: number;
  readonly diskSync: number;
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

export const closedLoopOptions = ["think", "shift"];

export const maxOutstanding = 10_000;
export const maxGenerators = 8;

export const harnessOptions: Options<HarnessOptions> = {
  batch: wholeNumber(1024, 1, 65_536, "maximum requests per command; those that arrive together share one"),
  requestTimeout: milliseconds(2000, 1, 600_000, "a client tries the next replica after this time without a reply"),
  timeoutScale: number(1, 0.01, 100, "multiplies the timeouts and heartbeats of all protocols, and requestTimeout"),
  think: time(0, 60_000, "without --rate: each client pauses before its next request, exponentially with this mean"),
  shift: time(0, 3_600_000, "without --rate: the load moves; each site's clients are active in turn for this long"),
  ask: oneOf(
    "nearest",
    ["nearest", "leader"],
    "the replica that clients ask first: the nearest, or the current leader; NAME.ask sets it for one protocol",
  ),
  arrivals: oneOf("poisson", arrivalKinds, "with --rate: the gaps between requests are exponential or constant"),
  outstanding: wholeNumber(
    64,
    1,
    maxOutstanding,
    "with --rate: maximum open requests per client; further ones are dropped; unless set, it rises to cover a failover",
  ),
  packetLoss: shareUpTo(
    maxPacketLoss,
    "sim, or with a topology: this share of packets between sites is lost, and resent after about a round trip",
  ),
  jitter: microseconds(0, 0, 10 * second, "sim: each message is late by up to this much, uniformly, µs"),
  diskSync: microseconds(200, 1, 10 * second, "sim, with --durability fsync: time to make records durable, µs"),
  cores: wholeNumber(
    0,
    0,
    1024,
    "sim, with --costs: cores that replicas, clients and checker share; 0: each replica has one of its own, clients are free",
  ),
  generators: wholeNumber(
    0,
    0,
    maxGenerators,
    "inproc, tcp: load generators, each with its own copy of the workload; 0 means 1",
  ),
  tuning: flag(true, "live runs: nodes get V8, allocator and scheduler settings that suit them; off uses the defaults"),
  transactions: flag(false, "use two-phase commit even if a sample of the workload has no transaction across ranges"),
  epsilon: time(0, 10_000, "clocks are within this of the true time, and each write waits out that uncertainty"),
  staleness: time(0, 3_600_000, "with --read-by snapshot: reads see the state of this long ago"),
  versions: time(
    defaultTransactions.versions / millisecond,
    3_600_000,
    "with --read-by snapshot: how long replicas keep an overwritten value",
  ),
  split: oneOf(
    "always",
    splits,
    "leaderless protocols get separate commands for hot keys; never saves CPU time in an even LAN; auto means always; NAME.split sets it for one protocol",
  ),
};
