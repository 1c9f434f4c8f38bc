/**
 * Runs a seed in the mode `steps`, as a series of walks whose steps are drawn one by one, and shrinks a walk that
 * fails.
 */
import { RecordedHistory } from "../../check/recorded-history.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { firstReplicas, type ReplicaId } from "../../sdk/core/ids.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import { addCounts, type FaultCounts } from "../../cluster/faults/scenario.ts";
import { Coverage } from "../../hosts/sim/coverage.ts";
import { behaviourOf } from "../../hosts/sim/revisions.ts";
import type { Trace } from "../../hosts/sim/trace.ts";
import { acts } from "../walk/acts.ts";
import { Draw } from "../walk/draw.ts";
import { Episodes } from "../walk/episodes.ts";
import { moves } from "../walk/moves.ts";
import { races } from "../walk/races.ts";
import { Relay } from "../walk/relay.ts";
import { settle, whyUnsettled } from "../walk/settle.ts";
import type { Step } from "../walk/step.ts";
import { outlastsLoss } from "../walk/tolerance.ts";
import { twins } from "../walk/twins.ts";
import { Walk } from "../walk/walk.ts";
import { sizeOf, type CaseLimits } from "./case.ts";
import { sparesOf } from "./changes.ts";
import { conditionsOf, workloadOptionsIn, type Variety } from "./conditions.ts";
import { withExtras, withHints } from "./extras.ts";
import { stateMachineOf, withMistakeFirst } from "./machine.ts";
import { hasPartitions, managerOf, placementOf, withPartitions } from "./partitions.ts";
import { countAbsentReads, historyFindings, type CaseOutcome, type Finding, type Subject } from "./run-case.ts";
import type { WalkCase } from "./schema.ts";
import { ServiceHistory } from "./service-checker.ts";
import { serviceConditionsOf } from "./service-load.ts";
import { traitorsOfWalk, withTraitors } from "./traitors.ts";
import { hasTransactions, transactionSettingsOf, withTransactions } from "./transactions.ts";
import { workloadIn } from "./workload.ts";

export type { WalkCase };

const stepsOfWalk = 1000;
/**
 * Derives the seed of a walk's replicas and clients from the case's. It must not change, because stored cases depend on
 * it.
 */
const seedsApart = 4;

/** Draws each step of a walk when the one before it is done. `traitors` are those of the first group. */
type Steps = (walk: Walk, random: Random, given: WalkCase, traitors: readonly ReplicaId[]) => Iterable<Step>;

interface Kind {
  readonly steps: Steps;
  readonly variety: Variety;
  /** More of these walks have five members, and spares. */
  readonly isLarge?: true;
}

const long: Kind = { steps: anySteps, variety: { options: 1, tries: 0, largerQuorums: 1, mix: 0.3, usualReads: 0.4 } };
// The short walks need their few commands to conflict, so they mostly keep the workload's keys.
const short = { options: 1, tries: 0, largerQuorums: 1, mix: 0.1, usualReads: 0.6 };
const inActs: Kind = { steps: (walk, random) => acts(walk, random, walk.excludes), variety: short };
const relay: Kind = { steps: (walk, random) => new Relay(walk, random, walk.excludes).steps(), variety: short };
const inEpisodes: Kind = {
  steps: (walk, random, { options }) =>
    new Episodes(walk, random, walk.excludes, outlastsLoss(walk.settings.protocol, options)).steps(),
  variety: { options: 1, tries: 0.5, largerQuorums: 0.3, mix: 0.9, usualReads: 0 },
  isLarge: true,
};

const inRaces: Kind = { steps: races, variety: short };

const withTwins: Kind = { steps: (walk, random, _, traitors) => twins(walk, random, traitors), variety: short };

const withMoves: Kind = {
  steps: (walk, random) => moves(walk, random, walk.excludes),
  variety: { options: 1, tries: 0.2, largerQuorums: 0.6, mix: 0.4, usualReads: 0.4 },
};

const repeated = (kind: Kind, times: number): Kind[] => Array.from({ length: times }, () => kind);

/** Returns the kinds of a seed's walks. They run from the last to the first, because the short ones finish sooner. */
export const kindsOf = ({ protocol }: Subject, limits: CaseLimits): Kind[] =>
  hasPartitions(limits)
    ? repeated(withMoves, 2)
    : hasTransactions(limits)
      ? [long, inActs, inEpisodes]
      : (limits.traitors ?? 0) !== 0
        ? [
            long,
            inEpisodes,
            inActs,
            ...repeated(inRaces, capabilitiesOf(protocol).multicast ? 1 : 0),
            ...repeated(withTwins, 4),
          ]
        : [
            ...repeated(long, 3),
            ...repeated(inActs, 4),
            ...repeated(relay, 4),
            ...repeated(inEpisodes, 3),
            ...repeated(inRaces, capabilitiesOf(protocol).multicast ? 3 : 0),
          ];

/** Runs the seed's walks until one has a finding. */
export const walkSeed = (subject: Subject, seed: number, limits: CaseLimits): CaseOutcome => {
  const outcomes: CaseOutcome[] = [];
  for (let nth = kindsOf(subject, limits).length - 1; nth >= 0 && (outcomes.at(-1)?.findings.length ?? 0) === 0; nth--)
    outcomes.push(walkOnce(subject, seed, nth, limits));
  const faults: FaultCounts = {};
  const reached = new Map<string, number>();
  for (const outcome of outcomes) {
    addCounts(faults, outcome.faults);
    for (const [state, times] of outcome.reached) reached.set(state, (reached.get(state) ?? 0) + times);
  }
  const [commands, undecided] = [sumOf(outcomes, "commands"), sumOf(outcomes, "undecided")];
  return { ...outcomes.at(-1)!, commands, undecided, faults, reached };
};

/** Replays a walk. */
export const walkAgain = (subject: Subject, given: WalkCase, trace?: Trace): CaseOutcome =>
  runWalk(subject, given, () => given.steps, trace);

/** Removes halves, then quarters, and finally single steps and partitions, as long as the same checker reports a violation. */
export const shrinkWalk = (
  given: WalkCase,
  finding: Finding,
  attempt: (walk: WalkCase) => Finding | undefined,
): { walk: WalkCase; finding: Finding } => {
  let best = { walk: given, finding };
  let left = maxAttempts;
  for (let size = given.steps.length; size >= 1;) {
    const before = best.walk.steps.length;
    for (let at = 0; at < best.walk.steps.length && left > 0; left--) {
      const walk = { ...best.walk, steps: best.walk.steps.toSpliced(at, size) };
      const found = attempt(walk);
      if (found === undefined) at += size;
      else best = { walk, finding: found };
    }
    // A step may be needless only once another is gone.
    if (size > 1 || best.walk.steps.length === before || left === 0) size = Math.floor(size / 2);
  }
  for (const walk of [withoutLastPartition(best.walk), withoutDeaths(best.walk)]) {
    const found = walk && attempt(walk);
    if (found !== undefined) return shrinkWalk(walk!, found, attempt);
  }
  return best;
};

const withoutDeaths = ({ transactions, ...walk }: WalkCase): WalkCase | undefined =>
  (transactions?.deaths ?? 0) === 0 ? undefined : { ...walk, transactions: { ...transactions!, deaths: 0 } };

/** Its range joins the one before it, and the moves that name it become impossible. */
const withoutLastPartition = (walk: WalkCase): WalkCase | undefined => {
  const { partitioning } = walk;
  if (partitioning === undefined || partitioning.splits.length === 1) return undefined;
  return { ...walk, partitioning: { ...partitioning, splits: partitioning.splits.slice(0, -1) } };
};

/** This many attempts take a second or two. */
const maxAttempts = 2000;

const sumOf = (outcomes: readonly CaseOutcome[], name: "commands" | "undecided"): number =>
  outcomes.reduce((sum, outcome) => sum + outcome[name], 0);

/** Runs one of a seed's walks: see `kindsOf`. */
export const walkOnce = (subject: Subject, seed: number, nth: number, limits: CaseLimits): CaseOutcome => {
  const random = createRandom(seed, `walk ${nth}`);
  const kind = kindsOf(subject, limits)[nth]!;
  const { steps, variety, isLarge = false } = kind;
  const drawn = sizeOf(random, limits.sizes);
  // Five is the fewest at which a minority has a leader and a follower, or can count a vote twice and win.
  const preferred = isLarge ? [3, 5, 5, drawn][random.below(4)]! : drawn;
  const members = limits.replicas ?? (limits.sizes?.includes(preferred) === false ? drawn : preferred);
  const forSpares = createRandom(seed, `walk ${nth} members`);
  const spares = limits.changesMembers === true ? sparesOf(forSpares) || (isLarge ? forSpares.below(2) : 0) : 0;
  const replicas = members + spares;
  const conditions = conditionsOf(subject, { replicas, spares }, limits.readBy, random, variety);
  const isCrowded = (conditions.mix?.puts ?? 0) > 0;
  const clients = members * (limits.clients ?? (isCrowded ? 3 : 1 + random.below(3)));
  const service = serviceConditionsOf(subject.protocol, createRandom(seed, `walk ${nth} service`), limits.service);
  const plain = {
    seed,
    nth,
    replicas,
    ...(spares === 0 ? {} : { spares }),
    clients,
    ...((limits.traitors ?? 0) !== 0 && { mayBetray: true }),
    ...conditions,
    ...service,
    steps: [],
  };
  const forTransactions = createRandom(seed, `walk ${nth} transactions`);
  const ofOneGroup = hasTransactions(limits)
    ? { ...plain, ...withTransactions(subject, plain, limits, forTransactions) }
    : plain;
  const forPartitions = createRandom(seed, `walk ${nth} partitions`);
  const given = hasPartitions(limits)
    ? {
        ...ofOneGroup,
        ...withPartitions(subject, ofOneGroup, placementOf(forPartitions, limits), limits, forPartitions),
      }
    : ofOneGroup;
  const forExtras = createRandom(seed, `walk ${nth} extras`);
  const forHints = createRandom(seed, `walk ${nth} hints`);
  const forTraitors = createRandom(seed, `walk ${nth} traitors`);
  // The other kinds of walk split the cluster by themselves, and rely on the links that they have left standing.
  return runWalk(subject, given, (walk) => {
    const traitors = traitorsOfWalk(walk, forTraitors, limits);
    const own = withExtras(steps(walk, random, given, traitors[0]!), walk, forExtras, kind === long);
    return withTraitors(withHints(own, walk, forHints), walk, forTraitors, traitors);
  });
};

function* anySteps(walk: Walk, random: Random): Generator<Step> {
  const draw = new Draw(walk, random, walk.excludes);
  for (let left = stepsOfWalk; left > 0; left--) {
    const step = draw.next();
    if (step !== null) yield step;
  }
}

/** `draw` yields each step after the previous one has been taken. */
const runWalk = (
  subject: Subject,
  given: WalkCase,
  draw: (walk: Walk) => Iterable<Step>,
  trace?: Trace,
): CaseOutcome => {
  const { protocol } = subject;
  const { seed, nth, replicas, spares, clients, readBy, options, batch, service, partitioning } = given;
  const coverage = new Coverage(firstReplicas(replicas - (spares ?? 0)));
  const serviceHistory = service === undefined ? null : new ServiceHistory(coverage, readBy, seed * seedsApart + nth);
  const history = serviceHistory ?? new RecordedHistory();
  const walk = new Walk(
    {
      protocol,
      options: { ...subject.options, ...options },
      stateMachine: serviceHistory?.createMachine ?? stateMachineOf(subject),
      partitioning,
      manager: managerOf(subject, given),
      workload: workloadIn(subject, given, seed * seedsApart + nth, coverage, serviceHistory?.etcd.model),
      workloadOptions: workloadOptionsIn(subject, given),
      ...transactionSettingsOf(given, seed * seedsApart + nth),
      replicas,
      spares,
      clients,
      readBy,
      batch,
      split: given.split,
      sharesTurns: behaviourOf(given).sharesTurns,
      waitsInLine: behaviourOf(given).waitsInLine,
      unicast: given.unicast,
      mayBetray: given.mayBetray,
      coverage,
      seed: seed * seedsApart + nth,
    },
    history,
    trace,
  );
  const steps: Step[] = [];
  for (const step of draw(walk)) {
    if (walk.violation !== undefined) break;
    if (walk.do(step)) steps.push(step);
  }
  const { findings, undecided } =
    walk.violation === undefined && settle(walk) && walk.violation === undefined
      ? historyFindings(subject, history, trace, given)
      : { findings: [findingOf(walk)], undecided: 0 };
  countAbsentReads(history, coverage);
  return {
    findings: withMistakeFirst(subject, history, findings, seed),
    reached: coverage.counts,
    commands: history.invoked + (serviceHistory?.requests ?? 0),
    faults: countsOf(steps),
    excluded: {},
    undecided,
    walk: { ...given, steps },
  };
};

const findingOf = (walk: Walk): Finding => {
  const { violation } = walk;
  return violation === undefined ? whyUnsettled(walk) : { kind: violation.check, detail: violation.detail };
};

/** Returns the step of a scenario that a walk's step counts as, or null if it is no fault. */
const faultOf = (step: Step): keyof FaultCounts | null => {
  switch (step.type) {
    case "message":
      return step.again === true ? "duplicate" : null;
    case "link":
      return step.up ? "heal" : "cut";
    case "partition":
      return step.groups.length === 0 ? "heal" : "partition";
    case "change":
      return "members";
    case "betray":
      return step.fault.type;
    case "compact":
      return "snapshot";
    case "loss":
    case "crash":
    case "restart":
    case "transfer":
    case "move":
      return step.type;
    default:
      return null;
  }
};

const countsOf = (steps: readonly Step[]): FaultCounts => {
  const counts: FaultCounts = {};
  for (const step of steps) {
    const kind = faultOf(step);
    if (kind !== null) counts[kind] = (counts[kind] ?? 0) + 1;
  }
  return counts;
};
