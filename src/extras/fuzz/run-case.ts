/** Runs one case of the mode `time` in the simulator, and collects what the checkers find. */
import { checkHistory, guaranteeOf } from "../../check/check-history.ts";
import { RecordedHistory } from "../../check/recorded-history.ts";
import type { Anomaly } from "../../check/serializability/anomaly.ts";
import type { TransactionModel } from "../../check/serializability/models.ts";
import { readTransactions } from "../../check/serializability/reader.ts";
import { anomalyText } from "../../check/serializability/text.ts";
import { changeText, statusLines } from "../../check/status-text.ts";
import type { CheckName, Circumstances, Violation } from "../../check/violation.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { firstReplicas, millisecond, second } from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import { isTreachery, type FaultCounts, type Step } from "../../cluster/faults/scenario.ts";
import { withoutNoOp } from "../../cluster/group/checks.ts";
import { Layout } from "../../cluster/group/layout.ts";
import { Coverage } from "../../hosts/sim/coverage.ts";
import { FloodError } from "../../hosts/sim/floods.ts";
import { simulate, type SimulationOutcome } from "../../hosts/sim/simulation.ts";
import type { Trace } from "../../hosts/sim/trace.ts";
import type { SimulationHooks } from "../../hosts/sim/world.ts";
import { outlastsLoss, quorumOf } from "../walk/tolerance.ts";
import { fewestOf, type FuzzCase } from "./case.ts";
import { workloadOptionsIn, type Conditions } from "./conditions.ts";
import { checkerOf } from "../../cluster/machines/user/history.ts";
import { machineIn } from "../../cluster/machines/user/workload.ts";
import { stateMachineOf, withMistakeFirst } from "./machine.ts";
import { managerOf } from "./partitions.ts";
import { ProgressChecker } from "./progress-checker.ts";
import { ServiceHistory } from "./service-checker.ts";
import { steadyWorkload } from "./steady.ts";
import { transactionSettingsOf } from "./transactions.ts";
import type { WalkCase } from "./schema.ts";
import { workloadIn } from "./workload.ts";
import { plural } from "../../sdk/core/lists.ts";
import { afterDrain, causeOfSilence } from "../../check/violation.ts";

/**
 * A checker's report. `liveness` means that requests stayed open although all faults were healed, `exception` that the
 * run threw, and `hang` that a step did not return. `machine` is a mistake of a user's state machine. `progress` is
 * a lack of it while the load went on.
 */
export interface Finding extends Circumstances {
  readonly kind: CheckName | "exception" | "hang" | "machine" | "progress";
  readonly detail: string;
}

export interface CaseOutcome {
  readonly findings: readonly Finding[];
  /** Findings that do not fail the run; see `Subject.lenient`. */
  readonly remarks?: readonly Finding[];
  readonly commands: number;
  /**
   * These two count faults by kind: those injected, and those skipped because the protocol's fault model excludes them.
   */
  readonly faults: FaultCounts;
  readonly excluded: FaultCounts;
  /** The number of histories on which the checker gave up without a verdict. */
  readonly undecided: number;
  /** How often the run reached each rare state. */
  readonly reached: ReadonlyMap<string, number>;
  /** The number of walks in the mode `short`. */
  readonly shortWalks?: number;
  /** This is true for a walk in which no command was decided, and no request got a reply. */
  readonly isIdle?: boolean;
  /** The number of different replicas that were elected in a walk. */
  readonly leaders?: number;
  /** This is set in the modes `steps` and `short`. */
  readonly walk?: WalkCase;
}

export interface Subject {
  readonly protocol: Protocol;
  readonly options: object;
  /** The names of the options that the user has set. Values are drawn only for the others. */
  readonly typed?: readonly string[] | undefined;
  readonly workload: Workload;
  readonly workloadOptions: object;
  /** If this is true, a lack of progress with limited bandwidth or a steady load is only a remark; see remarks.ts. */
  readonly lenient?: boolean;
  /** If this is true, replicas that agree only after one more command get a remark. The built-in protocols must not need one. */
  readonly isPlugin?: boolean;
  /** Wraps a run's workload after all variations, to record or replay its operations. */
  readonly intercept?: (workload: Workload) => Workload;
}

export const noOpRemark: Finding = { kind: "converged", detail: withoutNoOp.join("; ") };

/** Limits each client's rate, so that a broken protocol which answers at once does not produce millions of commands. */
const shortestTurn = 20 * millisecond;
const turnBesideGateways = 400 * millisecond;

/**
 * The checker gives up after a number of turns, not after a time, so that a seed has the same verdict on every machine.
 */
const maxCheckerTurns = 20_000;
const maxSequentialTurns = 200;
const memory = 256 * 2 ** 20;

/** Returns whether the case is one of the modes `narrow` and `progress`. */
export const isStressed = ({ mbps, steady }: FuzzCase): boolean => mbps !== undefined || steady !== undefined;

/** Runs a case without gateways. The same arguments always give the same outcome. */
export const runCase = (subject: Subject, fuzzCase: FuzzCase, hooks: SimulationHooks = {}): CaseOutcome => {
  const run = prepareCase(subject, fuzzCase, hooks);
  try {
    return run.outcomeOf(simulate(run.settings, run.hooks));
  } catch (error) {
    return run.failureOf(error);
  }
};

const networkOf = ({ rttMs, mbps, nicMbps, jitter, packetLoss, course, revision }: FuzzCase) => ({
  topology: {
    name: "fuzz",
    sites: rttMs.map((_, site) => `S${site}`),
    rttMs,
    ...(mbps !== undefined && { mbps: rttMs.map((row) => row.map(() => mbps)) }),
  },
  nicMbps,
  jitter,
  packetLoss,
  course,
  revision,
});

/** Returns what the simulator needs for a case, and the functions that check its result or its exception. */
export const prepareCase = (given: Subject, fuzzCase: FuzzCase, hooks: SimulationHooks) => {
  const { steady, gateways } = fuzzCase;
  const subject = steady === undefined ? given : { ...given, workload: steadyWorkload(steady), workloadOptions: {} };
  const { replicas, spares = 0, clients, commands, sync, duration, seed, readBy } = fuzzCase;
  const { batch = 1, split, gather, pauses, shift = 0, interruption, service, partitioning } = fuzzCase;
  const { protocol } = subject;
  const options = { ...subject.options, ...fuzzCase.options };
  const coverage = new Coverage(firstReplicas(replicas - spares));
  const drawn = toleratedIn(fuzzCase, protocol, options);
  const steps =
    readBy === "lease" ? drawn.map((step) => withinDrift(step, capabilitiesOf(protocol).drift(options))) : drawn;
  const serviceHistory = (service ?? gateways) === undefined ? null : new ServiceHistory(coverage, readBy, seed);
  const history = serviceHistory ?? new RecordedHistory();
  const settings = {
    protocol,
    protocolOptions: options,
    stateMachine: serviceHistory?.createMachine ?? stateMachineOf(subject),
    partitioning,
    manager: managerOf(subject, fuzzCase),
    workload: workloadIn(subject, fuzzCase, seed, coverage, serviceHistory?.etcd.model),
    workloadOptions: workloadOptionsIn(subject, fuzzCase),
    ...transactionSettingsOf(fuzzCase, seed),
    replicas,
    spares,
    initialLeader: 0,
    clientsPerSite: clients,
    ask: fuzzCase.ask ?? ("nearest" as const),
    readBy,
    openLoop: null,
    commands,
    seed,
    warmup: 0,
    untilSteady: false,
    duration,
    // A client that waits for a fault to pass also holds up those that want its locks.
    requestTimeout: fuzzCase.transactions === undefined ? 2 * second : second / 2,
    think: 0,
    shortestTurn: steady?.interval ?? (gateways === undefined ? shortestTurn : turnBesideGateways),
    ...networkOf(fuzzCase),
    sync,
    syncBlocks: fuzzCase.syncBlocks,
    compacts: true as const,
    batch,
    split,
    unicast: fuzzCase.unicast,
    gather,
    pauses,
    shift,
    interruption,
    scenario: { name: "fuzz", steps },
    measured: steady !== undefined,
    afterCatchUp: second,
    costs: null,
    machine: null,
  };
  const checker = steady && new ProgressChecker(protocol, options, { ...fuzzCase, steady });
  const isLenient = subject.lenient === true && isStressed(fuzzCase);
  const atEnd: Finding[] = [];
  const neededCommand = subject.isPlugin === true ? () => void atEnd.push(noOpRemark) : undefined;
  /** Separates the remarks. Findings of the kinds in `delays` may mean no more than that the cluster was too slow. */
  const classified = (all: readonly Finding[], delays: readonly Finding["kind"][]) => {
    const remarks = isLenient ? all.filter(({ kind }) => delays.includes(kind)) : [];
    const failures = all.filter((finding) => !remarks.includes(finding));
    return { findings: withMistakeFirst(subject, history, failures, seed), remarks: [...remarks, ...atEnd] };
  };
  const outcomeOf = (outcome: SimulationOutcome): CaseOutcome => {
    const { violations, failed, unknown, settledAfter, faults, excluded, statuses, stalledGroup, moves } = outcome;
    countAbsentReads(history, coverage);
    const { findings, undecided } = historyFindings(subject, history, hooks.trace, fuzzCase);
    const open = failed + unknown;
    // A membership change may need a replica that stays down, so it must finish only if none does.
    const wantsMembers = spares > 0 && steps.at(-1)?.fault.type === "heal";
    const move = moves.find(({ to }) => to === Infinity);
    const layout = new Layout(settings);
    const [change] = outcome.openChanges ?? [];
    const unchanged = change && `${changeText(change)} had not completed`;
    const unanswered = `${plural(open, "request")} still had no reply${unchanged ? `, and ${unchanged}` : ""}`;
    const late =
      open > 0
        ? layout.inGroup({ detail: unanswered }, stalledGroup).detail
        : move !== undefined
          ? `the move of range ${move.range} to partition ${move.target} had not completed`
          : wantsMembers && settledAfter === null
            ? (unchanged ?? "some member had not caught up with the change of members")
            : null;
    const liveness: Finding[] =
      late === null
        ? []
        : [
            {
              kind: "liveness",
              detail: [
                `${late} ${afterDrain(subject.isPlugin === true)}`,
                ...causeOfSilence(outcome.examined),
                ...(open === 0 && layout.manager !== null ? [] : statusLines(statuses)),
              ].join("\n"),
              ...(outcome.wasDeciding && outcome.examined.exactlyOnce !== 0 && { wasDeciding: true }),
              ...(change && statuses.includes(null) && { lacksMembers: true }),
            },
          ];
    const violated = violations.map(findingOf);
    const progress = (checker?.check(outcome, history.operations) ?? []).map((detail): Finding => ({
      kind: "progress",
      detail,
    }));
    const lag = hasLaggard(outcome) ? (["converged", "durable"] as const) : [];
    return {
      ...classified([...violated, ...findings, ...progress, ...liveness], ["progress", "liveness", ...lag]),
      commands: history.operations.length + (serviceHistory?.requests ?? 0),
      faults,
      excluded,
      undecided: isLenient ? 0 : undecided,
      reached: coverage.counts,
    };
  };
  const failureOf = (error: unknown): CaseOutcome => {
    const detail = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    // A flood that is only a remark must not hide what went wrong before it.
    const findings: Finding[] =
      error instanceof FloodError && isStressed(fuzzCase)
        ? [
            ...error.violations.map(findingOf),
            ...historyFindings(subject, history, hooks.trace, fuzzCase).findings,
            { kind: "progress", detail: error.message },
          ]
        : [{ kind: "exception", detail }];
    return {
      ...classified(findings, ["progress"]),
      commands: history.operations.length + (serviceHistory?.requests ?? 0),
      faults: {},
      excluded: {},
      undecided: 0,
      reached: coverage.counts,
    };
  };
  const counting = isStressed(fuzzCase) ? countingBytes(hooks, fuzzCase, checker) : hooks;
  return { settings, hooks: { ...counting, history, coverage, neededCommand }, serviceHistory, outcomeOf, failureOf };
};

/** Adds hooks that feed the checker, and end the run before a protocol that keeps repeating long values fills the memory. */
const countingBytes = (
  hooks: SimulationHooks,
  { replicas, clients }: FuzzCase,
  checker?: ProgressChecker,
): SimulationHooks => {
  const maxBytes = 4 * 2 ** 20 * replicas ** 2 * Math.max(4, clients);
  let bytes = 0;
  return {
    ...hooks,
    sent(now, from, to, frame) {
      hooks.sent?.(now, from, to, frame);
      checker?.sent(now, to, frame.length);
      bytes += frame.length;
    },
    // An error in `sent` would count as one of the sending replica.
    progress(elapsed) {
      hooks.progress?.(elapsed);
      if (bytes > maxBytes)
        throw new FloodError(
          `the run was ended after ${elapsed / second} s, because replicas had sent each other ${Math.round(bytes / 1e6)} MB; they probably repeat long messages before the link has carried them`,
        );
    },
  };
};

export const findingOf = ({ check, detail }: Violation): Finding => ({ kind: check, detail });

/** Returns whether some replica ended with fewer commands than another of its group. */
const hasLaggard = ({ executedCommands, executedInMoreGroups }: SimulationOutcome): boolean =>
  [executedCommands, ...executedInMoreGroups].some(
    (counts) => new Set(counts.filter((count) => count !== null)).size > 1,
  );

/** Drops the permanent crash at the end, unless every possible configuration can do without one replica. */
const toleratedIn = (fuzzCase: FuzzCase, protocol: Protocol, options: object): FuzzCase["steps"] => {
  const { steps, replicas, spares = 0 } = fuzzCase;
  let hasSpare = outlastsLoss(protocol, fuzzCase.options ?? {});
  const partition = steps.findLast(({ fault }) => fault.partition !== undefined)?.fault.partition;
  const own = steps.filter(({ fault }) => fault.partition === partition);
  for (let members = Math.max(1, fewestOf(own, replicas - spares)); members <= replicas; members++)
    hasSpare &&= quorumOf(protocol, options, members) < members;
  const healed = steps.findLastIndex(({ fault }) => fault.type === "heal");
  return hasSpare ? steps : steps.filter(({ fault }, index) => index <= healed || isTreachery(fault));
};

export const countAbsentReads = ({ operations }: RecordedHistory, coverage: Coverage): void => {
  for (const { f, result, returned } of operations)
    if (f === "read" && result === null && returned < Infinity) coverage.reached("read of an absent key");
};

/** Shows an anomaly in the trace, at the last reply up to the end of its transactions. */
const markAnomaly = (trace: Trace, { operations }: RecordedHistory, anomaly: Anomaly): void => {
  const end = Math.max(...anomaly.transactions.flatMap(({ lines }) => lines.split("–").map(Number)));
  const [last] = operations.filter(({ returned }) => returned <= end).sort((a, b) => b.returned - a.returned);
  if (last !== undefined)
    trace.refuted(last.returnedAt! / 1000, last.client, "serializable", anomalyText(anomaly).trim());
};

/** Limits a clock fault to the drift that leases allow, without a jump. */
const withinDrift = ({ fault, ...time }: Step, drift: number): Step => ({
  ...time,
  fault: fault.type === "clock" ? { ...fault, rate: fault.rate < 1 ? 1 - drift : 1 + drift, jump: 0 } : fault,
});

/** Checks the history against the guarantee of the case, and shows a violation in the trace. */
export const historyFindings = (
  { workload }: Subject,
  history: RecordedHistory,
  trace: Trace | undefined,
  { readBy, transactions, seed, short }: Conditions & Pick<WalkCase, "seed" | "short">,
): { findings: Finding[]; undecided: number } => {
  const ofService = history instanceof ServiceHistory ? history.findings(short !== true) : [];
  if (ofService.length > 0 || history.invoked === 0) return { findings: ofService, undecided: 0 };
  const machine = machineIn(workload);
  const isLocal = readBy === "local";
  let turns = 0;
  const { violations, holds, limit, witness, anomalies } = checkHistory(
    {
      isCut: history.room < 0,
      operations: () => history,
      transactions: (model: TransactionModel) => readTransactions(history.toJsonLines(), model),
    },
    guaranteeOf(workload.model, readBy, transactions?.staleness),
    { clock: () => turns++, deadline: isLocal ? maxSequentialTurns : maxCheckerTurns, memory },
    { machine: machine && checkerOf(machine, seed) },
  );
  if (witness !== undefined)
    trace?.refuted(
      (witness.culprit.returnedAt ?? 0) / 1000,
      witness.culprit.client,
      violations[0]!.check,
      violations[0]!.detail,
    );
  if (trace !== undefined && anomalies?.[0] !== undefined) markAnomaly(trace, history, anomalies[0]);
  // A short history often shows nothing, which other seeds make up for. For local reads the search is a second opinion.
  const isUndecided =
    machine === undefined || short === true
      ? limit !== undefined && !isLocal
      : holds === "unknown" && history.operations.length > 0;
  return {
    findings: violations.map(({ check, detail }) => ({ kind: check === "invariants" ? "machine" : check, detail })),
    undecided: Number(isUndecided),
  };
};
