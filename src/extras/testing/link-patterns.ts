/** Runs a protocol under every pattern of broken links that leaves a quorum fully linked. */
import type { Evidence } from "../../check/violation.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { majorityOf, millisecond, type ReplicaId } from "../../sdk/core/ids.ts";
import { parseOptions } from "../../sdk/core/option.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import type { Fault } from "../../cluster/faults/scenario.ts";
import { evenTopology } from "../../cluster/network/topology.ts";
import type { SimulationHooks } from "../../hosts/sim/world.ts";
import { timeoutOf } from "./case.ts";
import { simulateProtocol, type AnyProtocol } from "./simulation.ts";

/** The pairs of replicas whose link works, in both directions. All other links are cut. */
export type LinkPattern = readonly (readonly [ReplicaId, ReplicaId])[];

/** Returns all patterns in which some `linked` replicas all reach each other: 636 for three of five. */
export const linkPatterns = (replicas: number, linked = majorityOf(replicas)): LinkPattern[] => {
  const ids = Array.from({ length: replicas }, (_, id) => id);
  const links = ids.flatMap((a) => ids.slice(a + 1).map((b) => [a, b] as const));
  const quorums = subsetsOf(ids).filter(({ length }) => length === linked);
  const needed = quorums.map((quorum) => links.filter((link) => link.every((end) => quorum.includes(end))));
  return subsetsOf(links).filter((pattern) => needed.some((some) => some.every((link) => pattern.includes(link))));
};

const subsetsOf = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: 2 ** items.length }, (_, mask) => items.filter((_, bit) => (mask >> bit) & 1));

export interface PatternRun {
  readonly replicas: number;
  /** The protocol's options, as after `--set`. */
  readonly options?: Readonly<Record<string, string>>;
  /** Half of the requests are reads of this kind. Without it all are writes, and 30 % of them conflict. */
  readonly readBy?: ReadKind | undefined;
  readonly seed?: number;
}

export interface Service {
  /** `interrupted` means that there were replies, but also a whole timeout without any. */
  readonly state: "serves" | "interrupted" | "stopped";
  readonly replies: number;
  readonly violations: readonly string[];
}

/** These are counted in the protocol's timeouts. */
const [settling, observed] = [8, 6];

/** This is `serviceUnder` with the violations as the checkers report them. */
export const outcomeUnder = (
  protocol: AnyProtocol,
  patterns: readonly LinkPattern[],
  { replicas, options = {}, readBy, seed = 1 }: PatternRun,
  hooks: SimulationHooks = {},
): Omit<Service, "violations"> & Pick<Evidence, "violations"> => {
  const values = parseOptions<object>(protocol.name, protocol.options, new Map(Object.entries(options)));
  const timeout = timeoutOf({ protocol, options: values });
  const steps = patterns.flatMap((pairs, index) =>
    faultsBetween(patterns[index - 1], pairs).map((fault) => ({
      at: (index - patterns.length) * settling * timeout,
      fault,
    })),
  );
  const { recorder, violations } = simulateProtocol(
    protocol,
    {
      replicas,
      options,
      seed,
      // Long links keep the number of requests small.
      topology: evenTopology(replicas, 100),
      shortestTurn: 50 * millisecond,
      clientsPerSite: 1,
      requestTimeout: 0.7 * timeout,
      warmup: (1 + patterns.length * settling) * timeout,
      duration: observed * timeout,
      ...(readBy !== undefined && {
        readBy,
        mixed: { reads: "0.5", registers: String(capabilitiesOf(protocol).registers) },
      }),
      scenario: { name: "links", steps },
    },
    hooks,
  );
  const { completed, longestStall } = recorder.counts;
  return {
    state: completed === 0 ? "stopped" : longestStall > timeout ? "interrupted" : "serves",
    replies: completed,
    violations,
  };
};

/** Applies the patterns one after the other, and returns how the cluster serves once it has adapted to the last. */
export const serviceUnder = (
  protocol: AnyProtocol,
  patterns: readonly LinkPattern[],
  run: PatternRun,
  hooks: SimulationHooks = {},
): Service => {
  const { violations, ...service } = outcomeUnder(protocol, patterns, run, hooks);
  return { ...service, violations: violations.map(({ check, detail }) => `${check}: ${detail}`) };
};

/** Links that are cut in both patterns stay cut, so no replica hears of them in between. */
const faultsBetween = (before: LinkPattern | undefined, pairs: LinkPattern): Fault[] => [
  ...pairs
    .filter(([a, b]) => before?.some(([x, y]) => x === a && y === b) === false)
    .flatMap(([a, b]): Fault[] => [
      { type: "heal", from: a, to: b },
      { type: "heal", from: b, to: a },
    ]),
  { type: "only", pairs },
];

/** Returns the pattern as a step of a scenario file writes it. */
export const patternText = (pattern: LinkPattern): string => `only: ${JSON.stringify(pattern).replaceAll(",", ", ")}`;
