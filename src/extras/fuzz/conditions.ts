/** The draws that simulations and walks share: the protocol's options, the kind of read, batches, and the mix of operations. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { OptionValue } from "../../sdk/core/option.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import { accepts } from "../../hosts/plugins/modules.ts";
import { machineIn } from "../../cluster/machines/user/workload.ts";
import { quorumOf } from "../walk/tolerance.ts";
import { mixOf } from "./mix.ts";
import type { Subject } from "./run-case.ts";
import type { Conditions } from "./schema.ts";
import type { Split } from "../../cluster/engine/split.ts";

export type { Conditions };

/** Says how far a kind of run departs from the defaults. Each field is the probability of what its comment says. */
export interface Variety {
  /** The run draws values for the protocol's options. */
  readonly options: number;
  /** A drawn option avoids its default. */
  readonly tries: number;
  /** A value stays although the protocol tolerates fewer failures with it, which leaves less room for faults. */
  readonly largerQuorums: number;
  /** The workload's operations are varied. */
  readonly mix: number;
  /** Otherwise most operations are so long that a leader must send a few of them in several messages. */
  readonly longValues?: number;
  /** Reads are of the protocol's usual kind, rather than of any that it has. */
  readonly usualReads: number;
}

/** Runs with and without tables each get a rule that keeps batches whole. The other sizes always split. */
const splitByBatch = new Map<number | undefined, Split>([
  [4, "alternate"],
  [256, "never"],
]);

interface Size {
  readonly replicas: number;
  readonly spares?: number | undefined;
}

/** `readBy` is the kind of read that the user asked for, if any. */
export const conditionsOf = (
  subject: Subject,
  size: Size,
  readBy: ReadKind | undefined,
  random: Random,
  variety: Variety,
): Conditions & { readonly options: NonNullable<Conditions["options"]> } => {
  const { registers, multicast, byzantine, commutative } = capabilitiesOf(subject.protocol);
  const mix =
    machineIn(subject.workload) === undefined ? mixOf(random, variety.mix, registers, variety.longValues) : undefined;
  const hasTables = (mix?.puts ?? 0) > 0;
  const batches = hasTables ? [6, 16, 256] : [undefined, undefined, undefined, 2, 4, 16];
  const batch = batches[random.below(batches.length)];
  // The engine builds no table from the writes of clients that read beside the log.
  const drawnRead = hasTables && random.below(4) > 0 ? "log" : readKindOf(subject, size.replicas, random, variety);
  const kind = readBy ?? drawnRead;
  // To the protocol, a run with snapshot reads has only commands.
  return {
    options: optionsOf(subject, size, kind === "snapshot" ? "log" : kind, random, variety),
    readBy: kind,
    batch,
    ...(commutative && { split: splitByBatch.get(batch) }),
    mix,
    ...(multicast && !byzantine && { unicast: unicastOf(random, hasTables) }),
  };
};

/** Only requests to one replica share commands, so tables need many of them. */
const unicastOf = (random: Random, hasTables: boolean): number | undefined =>
  (hasTables ? [undefined, 0.7, 0.9, 1] : [undefined, undefined, 0.2, 0.5])[random.below(4)];

const readKindOf = ({ protocol, options }: Subject, replicas: number, random: Random, variety: Variety): ReadKind => {
  if (random.unit() < variety.usualReads) return capabilitiesOf(protocol).defaultRead;
  const kinds = capabilitiesOf(protocol).readKinds.filter(
    (kind) => kind === "log" || accepts(protocol, options, replicas, kind),
  );
  return kinds[random.below(kinds.length)]!;
};

/** Draws from each option's `tries`, unless the user has set it. A value that the protocol refuses is left out. */
const optionsOf = (
  { protocol, options, typed = [] }: Subject,
  { replicas, spares = 0 }: Size,
  readBy: ReadKind,
  random: Random,
  variety: Variety,
): Record<string, OptionValue> => {
  const drawn: Record<string, OptionValue> = {};
  const members = replicas - spares;
  if (random.unit() >= variety.options) return drawn;
  for (const [name, { tries = [], default: usual }] of Object.entries(protocol.options)) {
    if (tries.length === 0) continue;
    const values = random.unit() < variety.tries ? tries : [usual, ...tries];
    const value = values[random.below(values.length)]!;
    if (typed.includes(name) || value === usual) continue;
    const before = { ...options, ...drawn };
    const after = { ...before, [name]: value };
    if (!accepts(protocol, after, replicas, readBy)) continue;
    const raisesQuorum = quorumOf(protocol, after, members) > quorumOf(protocol, before, members);
    if (!raisesQuorum || random.unit() < variety.largerQuorums) drawn[name] = value;
  }
  return drawn;
};

/** Returns the options with which a run creates its workload. */
export const workloadOptionsIn = ({ workloadOptions }: Subject, { transactions }: Conditions): object => ({
  ...workloadOptions,
  ...transactions?.workloadOptions,
});
