/**
 * Completes a seed's case in the mode `time`: adds conditions that suit the protocol to the cluster and faults of
 * `caseOf`.
 */
import { millisecond, second, type Micros } from "../../sdk/core/ids.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import type { Interruption } from "../../hosts/sim/interruption.ts";
import { caseOf, type CaseLimits, type FuzzCase } from "./case.ts";
import { conditionsOf } from "./conditions.ts";
import { gatewayFaultCount, gatewaysReadBy, withGateways } from "./gateways/case.ts";
import { addedStepsOf, partitioned } from "./moves.ts";
import { narrowed } from "./narrow.ts";
import { hasPartitions } from "./partitions.ts";
import type { Subject } from "./run-case.ts";
import { drawsService, serviceConditionsOf } from "./service-load.ts";
import { steadyCaseOf } from "./steady.ts";
import { maxMisdeeds, withMisdeeds } from "./traitors.ts";
import { hasTransactions, withTransactions } from "./transactions.ts";

const variety = { options: 2 / 3, tries: 0.2, largerQuorums: 0.6, mix: 0.5, usualReads: 0.4 };

/** The misdeeds of traitors have the last indexes among the faults, except for those that the modes `narrow` and `gateways` add. */
export const timedCaseOf = (subject: Subject, seed: number, limits: CaseLimits): FuzzCase => {
  if (limits.mode === "progress") return steadyCaseOf(subject, seed, limits);
  if (limits.mode === "narrow") {
    const hasSlowReplica = limits.faults?.includes(faultCountOf(seed, limits) - 1) !== false;
    return narrowed(subject, timedCaseOf(subject, seed, { ...limits, mode: "time" }), hasSlowReplica);
  }
  if (limits.mode === "gateways") {
    const inTime = underGateways(seed, limits);
    const [given, first] = [timedCaseOf(subject, seed, inTime), faultCountOf(seed, inTime)];
    const readable = gatewaysReadBy(given.readBy) ? given : timedCaseOf(subject, seed, { ...inTime, readBy: "log" });
    return withGateways(readable, (index) => limits.faults?.includes(first + index) !== false);
  }
  const drawn = withoutTraitors(subject, seed, { ...limits, traitors: 0 });
  const count = faultCountOf(seed, { ...limits, traitors: 0 });
  return (limits.traitors ?? 0) === 0 ? drawn : withMisdeeds(subject, drawn, count, limits);
};

/** Most runs with gateways have shared nodes, because only those can hold two copies of a range. */
const underGateways = (seed: number, limits: CaseLimits): CaseLimits => ({
  ...limits,
  mode: "time",
  spread: limits.spread ?? seed % 5 === 0,
});

const serviceRandomOf = (seed: number): Random => createRandom(seed, "fuzz service");

/** Returns whether the seed's runs in time have the service, unless limits or the protocol rule it out. */
export const hasService = (seed: number): boolean => drawsService(serviceRandomOf(seed));

const withoutTraitors = (subject: Subject, seed: number, limits: CaseLimits): FuzzCase => {
  const drawn = caseOf(seed, limits);
  const conditions = conditionsOf(subject, drawn, limits.readBy, createRandom(seed, "conditions"), variety);
  const random = createRandom(seed, "fuzz load");
  const isCrowded = (conditions.mix?.puts ?? 0) > 0;
  const crowd = 4 + random.below(2);
  const gather = (isCrowded ? 250 + random.below(250) : random.below(60)) * millisecond;
  const pauses = pausesOf(random);
  const shift = random.below(8) === 0 ? 2 * second + random.below(2 * second) : undefined;
  const whole = caseOf(seed, { ...limits, faults: undefined });
  // The interruption has the index after the drawn faults, so that `--faults` and shrinking can leave it out.
  const isLeftOut = limits.faults?.includes(whole.faults.length) === false;
  const plain = {
    ...drawn,
    ...conditions,
    ...serviceConditionsOf(subject.protocol, serviceRandomOf(seed), limits.service),
    clients: limits.clients ?? (isCrowded ? crowd : drawn.clients),
    gather: conditions.batch === undefined ? undefined : gather,
    pauses,
    shift,
    interruption: isLeftOut ? undefined : interruptionOf(whole),
  };
  const ofOneGroup = hasTransactions(limits) ? transacting(subject, plain, limits) : plain;
  if (!hasPartitions(limits)) return ofOneGroup;
  // The steps that partitions add have the next indexes.
  const first = faultCountOf(seed, { ...limits, partitions: 1 });
  const added = addedStepsOf(whole, limits).filter((_, index) => limits.faults?.includes(first + index) !== false);
  return partitioned(subject, ofOneGroup, added, limits);
};

/** The deaths of clients have the index after all other faults but misdeeds. */
const transacting = (subject: Subject, given: FuzzCase, limits: CaseLimits): FuzzCase => {
  const drawn = withTransactions(subject, given, limits, createRandom(given.seed, "fuzz transactions"));
  const hasDeaths = hasPartitions(limits) && limits.faults?.includes(faultCountOf(given.seed, limits) - 1) !== false;
  return { ...given, ...drawn, ...(!hasDeaths && { transactions: { ...drawn.transactions!, deaths: 0 } }) };
};

/** Returns the number of faults that a seed draws. `CaseLimits.faults` refers to them by index. */
export const faultCountOf = (seed: number, limits: CaseLimits): number => {
  if (limits.mode === "progress") return 1;
  if (limits.mode === "gateways") return gatewayFaultCount + faultCountOf(seed, underGateways(seed, limits));
  if (limits.mode === "narrow") return 1 + faultCountOf(seed, { ...limits, mode: "time" });
  const whole = caseOf(seed, { ...limits, faults: undefined });
  const others = [interruptionOf(whole) !== undefined, hasTransactions(limits) && hasPartitions(limits)];
  const misdeeds = (limits.traitors ?? 0) === 0 ? 0 : maxMisdeeds;
  return whole.faults.length + addedStepsOf(whole, limits).length + others.filter(Boolean).length + misdeeds;
};

const pausesOf = (random: Random): FuzzCase["pauses"] => {
  const from: Micros = second + random.below(4 * second);
  const to = from + second + random.below(4 * second);
  return random.below(4) === 0 ? [[from, to]] : undefined;
};

const interruptionOf = ({ seed, duration, steps }: FuzzCase): Interruption | undefined => {
  const random = createRandom(seed, "fuzz interruption");
  const interruption: Interruption = {
    from: (500 + random.below(1000)) * millisecond,
    // The victim is back before everything is healed, which is a second before the end.
    until: duration - 2 * second,
    nth: 2 + random.below(3),
    victim: random.below(2) === 0 ? "sender" : "receiver",
    down: (5 + random.below(300)) * millisecond,
  };
  // A replica that has lost its disk may need all the others.
  const losesDisks = steps.some(({ fault }) => fault.type === "wipe");
  return random.below(2) === 0 && !losesDisks ? interruption : undefined;
};
