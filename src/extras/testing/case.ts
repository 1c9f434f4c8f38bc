/** Defines a case of the conformance suite, and what must hold at the end of each of its fixed runs. */
import { RecordedHistory } from "../../check/recorded-history.ts";
import { statusLines } from "../../check/status-text.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { firstReplicas, millisecond, second, type Micros } from "../../sdk/core/ids.ts";
import type { Fault, Step } from "../../cluster/faults/scenario.ts";
import { Coverage, type HarnessState } from "../../hosts/sim/coverage.ts";
import type { SimulationOutcome } from "../../hosts/sim/simulation.ts";
import type { SimulationHooks } from "../../hosts/sim/world.ts";
import { findingOf, historyFindings, type Finding, type Subject } from "../fuzz/run-case.ts";
import { simulateProtocol, type TestRun } from "./simulation.ts";
import { plural } from "../../sdk/core/lists.ts";
import { afterDrain, causeOfSilence, type CheckName } from "../../check/violation.ts";

/** A search runs many seeds, which do not depend on each other. Any other case runs as a whole. */
export interface SuiteCase {
  readonly name: string;
  /** A search has the seeds from 1 to this one. */
  readonly seeds?: number;
  /** A test runner gets the search in parts of so many seeds, to stay within its time limit. */
  readonly seedsPerPart?: number;
  /** Throws an `Error` that says what is wrong and how to replay it. A search runs only the seeds from `first` to `last`. */
  readonly run: (first: number, last: number) => Promise<void>;
}

/** A case throws this if a check of safety has failed. */
export class Unsafe extends Error {}

/** Replicas that end in different states are not among these, because one of them may only lag. */
const ofSafety = new Set<string>([
  "linearizable",
  "serializable",
  "reads",
  "ledger",
  "exactlyOnce",
  "durable",
  "agreement",
  "leaders",
  "invariants",
] satisfies CheckName[]);

/** Returns the error of a case that has failed with these findings. */
export const errorFor = (findings: readonly { readonly kind: string }[], text: string): Error =>
  findings.some(({ kind }) => ofSafety.has(kind)) ? new Unsafe(text) : new Error(text);

export const failureText = (name: string, lines: readonly string[], replay: string): string =>
  [name, ...lines.map((line) => line.replaceAll(/^/gm, "  ")), `  replay: ${replay}`].join("\n");

/** A checker's finding, or a line of the case itself. */
export type Complaint = Finding | string;

/** A fixed case passes if `failures` yields nothing. */
export interface Case {
  readonly name: string;
  readonly failures: () => Iterable<Complaint>;
}

/** Hears what the cases do besides passing or failing. */
export interface Listener {
  readonly onRemark: (remark: string) => void;
  /** A run or a walk begins. */
  readonly onRun: () => void;
  /** A search has found a failure, and begins to make it small. */
  readonly onShrink: () => void;
  /** A replica has installed the snapshot of another. */
  readonly onInstall: () => void;
}

export const reportInstalls = (reached: ReadonlyMap<string, number>, listener: Listener | undefined): void => {
  if (reached.has("snapshot installed" satisfies HarnessState)) listener?.onInstall();
};

export interface Tested extends Subject {
  /** These are the protocol's options as the user typed them. */
  readonly set: Readonly<Record<string, string>>;
  /** This is the smallest cluster that the protocol accepts, with at least three replicas if possible. */
  readonly replicas: number;
  /** The hook of that name, which only a plug-in has. */
  readonly neededCommand?: (() => void) | undefined;
  readonly listener?: Listener;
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

/** Calls `simulate` with the hooks of a fixed run, and tells the listener about it. */
export const observed = <T>(
  { replicas, neededCommand, listener }: Tested,
  simulate: (hooks: SimulationHooks) => T,
): T => {
  const coverage = new Coverage(firstReplicas(replicas));
  listener?.onRun();
  const outcome = simulate({ ...bounded(), neededCommand, coverage });
  reportInstalls(coverage.counts, listener);
  return outcome;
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
): Generator<Complaint, SimulationOutcome> {
  const { protocol, replicas, set: options, neededCommand } = tested;
  const scenario = steps === undefined ? null : { name: "conformance", steps };
  // Only the history shows what the reads of registers have returned.
  const history = capabilitiesOf(protocol).registers && run.mixed !== undefined ? new RecordedHistory() : null;
  const outcome = observed(tested, (usual) =>
    simulateProtocol(
      protocol,
      { replicas, options, shortestTurn, scenario, ...run },
      { ...usual, ...hooks, ...(history && { history }) },
    ),
  );
  const { violations, failed, unknown, recorder, executedCommands, statuses } = outcome;
  yield* violations.map(findingOf);
  if (history !== null) yield* historyFindings(tested, history, undefined, { seed: 1, readBy: run.readBy }).findings;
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
export const firstFailing = (runs: Iterable<readonly [what: string, failures: Iterable<Complaint>]>): Complaint[] => {
  for (const [what, [...failures]] of runs) if (failures.length > 0) return [`${what}:`, ...failures];
  return [];
};
