/** Defines a case of the conformance suite, and what must hold at the end of each of its fixed runs. */
import { RecordedHistory } from "../../check/recorded-history.ts";
import { statusLines } from "../../check/status-text.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { millisecond, second, type Micros } from "../../sdk/core/ids.ts";
import type { Fault, Step } from "../../cluster/faults/scenario.ts";
import type { SimulationOutcome } from "../../hosts/sim/simulation.ts";
import type { SimulationHooks } from "../../hosts/sim/world.ts";
import { historyFindings, type Subject } from "../fuzz/run-case.ts";
import { simulateProtocol, type TestRun } from "./simulation.ts";
import { plural } from "../../sdk/core/lists.ts";
import { afterDrain, causeOfSilence } from "../../check/violation.ts";

export interface ConformanceCase {
  readonly name: string;
  /** Throws an `Error` that says what is wrong and how to replay it. The outcome is deterministic. */
  readonly run: () => Promise<void>;
  /** A long case is divided, so that each part stays within a test runner's time limit. This is the name of the whole. */
  readonly partOf?: string;
}

export const failureText = (name: string, lines: readonly string[], replay: string): string =>
  [name, ...lines.map((line) => line.replaceAll(/^/gm, "  ")), `  replay: ${replay}`].join("\n");

/** A case passes if `failures` yields nothing. */
export interface Case {
  readonly name: string;
  readonly failures: () => Iterable<string>;
  /** This is true if its replay needs `--seeds`. */
  readonly usesSeeds?: boolean;
}

export interface Tested extends Subject {
  /** These are the protocol's options as the user typed them. */
  readonly set: Readonly<Record<string, string>>;
  /** This is the smallest cluster that the protocol accepts, with at least three replicas if possible. */
  readonly replicas: number;
  /** The hook of that name, which only a plug-in has. */
  readonly neededCommand?: (() => void) | undefined;
}

/**
 * This is half a round trip. No correct cluster of several replicas answers sooner, and a broken one that answers at
 * once would make millions of commands.
 */
export const shortestTurn: Micros = 10 * millisecond;

/** The limit of messages between replicas in one run. Correct protocols send at most a tenth of it. */
export const maxMessages = 1_000_000;

/** Ends a run early if its replicas keep answering each other, because it would take minutes. */
export const bounded = (): SimulationHooks => {
  let sent = 0;
  return {
    sent: () => void sent++,
    progress(elapsed) {
      if (sent > maxMessages)
        throw new Error(`liveness: replicas sent each other ${sent} messages in ${elapsed / second} s, and still do`);
    },
  };
};

/** Schedules count in this unit, so that they leave time for elections. It is at least a second, because links may be slow. */
export const timeoutOf = ({ protocol, options }: Pick<Subject, "protocol" | "options">): Micros => {
  const detection = protocol.failureDetection?.(options) ?? "none";
  return detection === "none" ? second : Math.max(second, detection.silenceMs[0] * millisecond);
};

export const stepsAt = (at: Micros, ...faults: readonly Fault[]): Step[] =>
  faults.map((fault) => ({ at: Math.round(at), fault }));

/** Returns a share of the items, evenly spread, and the words for it in a case's name. */
export const sampleOf = <T>(all: readonly T[], share: number): [some: T[], count: string] => {
  const some = all.filter((_, index) => Math.ceil((index + 1) * share) > Math.ceil(index * share));
  return [some, some.length === all.length ? `all ${all.length}` : `${some.length} of ${all.length}`];
};

/** Simulates a run that must end without a violation and without an open request. Yields what went wrong. */
export function* checkedRun(
  tested: Tested,
  { steps, ...run }: TestRun & { readonly steps?: readonly Step[] },
  hooks: SimulationHooks = {},
): Generator<string, SimulationOutcome> {
  const { protocol, replicas, set: options, neededCommand } = tested;
  const scenario = steps === undefined ? null : { name: "conformance", steps };
  // Only the history shows what the reads of registers have returned.
  const history = capabilitiesOf(protocol).registers && run.mixed !== undefined ? new RecordedHistory() : null;
  const outcome = simulateProtocol(
    protocol,
    { replicas, options, shortestTurn, scenario, ...run },
    { ...bounded(), neededCommand, ...hooks, ...(history && { history }) },
  );
  const { violations, failed, unknown, recorder, executedCommands, statuses } = outcome;
  for (const { check, detail } of violations) yield `${check}: ${detail}`;
  if (history !== null) {
    const { findings } = historyFindings(tested, history, undefined, { seed: 1, readBy: run.readBy });
    for (const { kind, detail } of findings) yield `${kind}: ${detail}`;
  }
  const open = failed + unknown;
  if (open > 0) {
    yield [
      `liveness: ${plural(open, "request")} still had no reply ${afterDrain(neededCommand !== undefined)}`,
      ...causeOfSilence(outcome.examined),
      ...statusLines(statuses),
    ].join("\n");
  }
  if (run.measured !== false && recorder.counts.completed === 0) yield "liveness: no request was answered";
  if (outcome.gone.length > 0) yield `these members are down at the end: ${outcome.gone.join(", ")}`;
  if (new Set(executedCommands.filter((count) => count !== null)).size > 1)
    yield `the replicas executed different numbers of commands: ${executedCommands.map((count) => count ?? "down").join(", ")}`;
  return outcome;
}

/** Returns the failures of the first run that has any, below the words that describe that run. */
export const firstFailing = (runs: Iterable<readonly [what: string, failures: Iterable<string>]>): string[] => {
  for (const [what, [...failures]] of runs) if (failures.length > 0) return [`${what}:`, ...failures];
  return [];
};
