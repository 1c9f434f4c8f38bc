/** Shrinks a walk that fails. */
import { sameBytes } from "../../sdk/core/bytes.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import type { Step } from "../walk/step.ts";
import type { Walk } from "../walk/walk.ts";
import type { CaseLimits } from "./case.ts";
import type { Finding, Subject } from "./run-case.ts";
import { runWalk } from "./run-walk.ts";
import type { WalkCase } from "./schema.ts";
import { walksLike } from "./walked.ts";

interface Failing {
  readonly walk: WalkCase;
  readonly finding: Finding;
}

/** This many attempts take a few seconds. */
const maxAttempts = 3000;

/**
 * Removes steps and drawn conditions, as long as the same checker reports a violation. `onAttempt` is called before each run.
 */
export const shrinkWalk = (
  subject: Subject,
  given: WalkCase,
  finding: Finding,
  onAttempt = (): void => {},
): Failing => {
  const frames = new WeakMap<Step, Slice>();
  let best: Failing = { walk: given, finding };
  let left = maxAttempts;
  const improves = (candidate: WalkCase): boolean => {
    if (left-- <= 0) return false;
    onAttempt();
    const { walk, findings } = runWalk(subject, candidate, (running) => aimed(running, candidate.steps, frames));
    const same = findings.find(({ kind }) => kind === finding.kind);
    if (same !== undefined) best = { walk: walk!, finding: same };
    return same !== undefined;
  };
  // The first run notes which message each step delivers.
  if (!improves(given)) return best;
  for (let before; before !== best;) {
    before = best;
    for (const simpler of simplifications) {
      const candidate = simpler(best.walk);
      if (candidate !== undefined) improves(candidate);
    }
    // An exchange of messages can only go as a whole, so all short stretches are tried.
    for (let size = best.walk.steps.length; size >= 1; size = size > longestStretch ? Math.ceil(size / 2) : size - 1) {
      const stride = size > longestStretch || best.walk.steps.length > 100 ? size : 1;
      for (let at = 0; at < best.walk.steps.length;) {
        if (left <= 0) return best;
        if (!improves({ ...best.walk, steps: best.walk.steps.toSpliced(at, size) })) at += stride;
      }
    }
  }
  return best;
};

const longestStretch = 8;

/** A shrunk walk with more steps is hard to follow. */
const readableSteps = 25;
/** The search for a shorter failure ends after so many walks, steps or failures, which take about a second. */
const search = { walks: 1000, steps: 50_000, failures: 8 };

/**
 * Shrinks the failure of a seed. No step of a long one may be removable, because each fixes the ballots and positions of the next.
 * Further walks of the same kind may then fail the same check sooner.
 */
export const shortestFailure = (
  subject: Subject,
  limits: CaseLimits,
  given: WalkCase,
  finding: Finding,
  onAttempt = (): void => {},
): Failing => {
  const first = shrinkWalk(subject, given, finding, onAttempt);
  if (given.short !== true || first.walk.steps.length <= readableSteps) return first;
  const others: Failing[] = [];
  let stepsLeft = search.steps;
  for (const { walk, findings } of walksLike(subject, given, limits, onAttempt, search.walks)) {
    if (findings[0]?.kind === finding.kind) others.push({ walk: walk!, finding: findings[0] });
    stepsLeft -= walk!.steps.length;
    if (stepsLeft <= 0 || others.length === search.failures) break;
  }
  // Shrinking costs as much as hundreds of walks, so only the most promising one gets it.
  const [other] = others.sort(byLength);
  if (other === undefined) return first;
  return [first, shrinkWalk(subject, other.walk, other.finding, onAttempt)].sort(byLength)[0]!;
};

const byLength = (a: Failing, b: Failing): number => a.walk.steps.length - b.walk.steps.length;

/**
 * A step names a message by its place on its link, which changes when an earlier step is removed. So each step is aimed again at
 * the message that it delivered before, or else at one of the same type, and is left out if there is none.
 */
function* aimed(walk: Walk, steps: readonly Step[], frames: WeakMap<Step, Slice>): Generator<Step> {
  const inOrder = walk.excludes.includes("reorder");
  const keepsClocks = walk.excludes.includes("clock");
  for (const step of steps) {
    // Without the time that passed before it, this timer would make the replica's clock jump.
    if (step.type === "timer" && keepsClocks && walk.nodes[step.replica]!.wait > 0) continue;
    if ((step.type !== "message" && step.type !== "loss") || inOrder) {
      yield step;
      continue;
    }
    const onLink = walk.flights
      .filter(({ from, to }) => from === step.from && to === step.to)
      .map(({ frame }) => frame);
    const place = placeOf(frames.get(step), step.place, onLink);
    if (onLink[place] === undefined) continue;
    const again = { ...step, place };
    frames.set(again, onLink[place]);
    yield again;
  }
}

const bytesOf = ({ bytes, start, end }: Slice): Uint8Array => bytes.subarray(start, end);

const placeOf = (wanted: Slice | undefined, place: number, onLink: readonly Slice[]): number => {
  if (wanted === undefined) return place;
  const equal = onLink.findIndex((frame) => sameBytes(bytesOf(frame), bytesOf(wanted)));
  return equal >= 0 ? equal : onLink.findLastIndex(({ bytes, start }) => bytes[start] === wanted.bytes[wanted.start]);
};

/** Each returns a walk with one condition less, or undefined if the walk does not have it. */
const simplifications: readonly ((walk: WalkCase) => WalkCase | undefined)[] = [
  (walk) => (walk.syncsAtOnce === true ? undefined : { ...walk, syncsAtOnce: true }),
  ({ batch, ...walk }) => (batch === undefined ? undefined : { ...walk, steps: walk.steps.map(alone) }),
  ({ mix, ...walk }) => (mix === undefined ? undefined : walk),
  (walk) => (walk.steps.some((step) => "slow" in step) ? { ...walk, steps: walk.steps.map(withoutDrift) } : undefined),
  // An option may be valid only together with another, so they go all at once.
  (walk) => (Object.keys(walk.options).length === 0 ? undefined : { ...walk, options: {} }),
  ({ transactions, ...walk }) =>
    (transactions?.deaths ?? 0) === 0 ? undefined : { ...walk, transactions: { ...transactions!, deaths: 0 } },
  // The last range joins the one before it, and the moves that name it become impossible.
  ({ partitioning, ...walk }) =>
    partitioning === undefined || partitioning.splits.length === 1
      ? undefined
      : { ...walk, partitioning: { ...partitioning, splits: partitioning.splits.slice(0, -1) } },
];

const withoutDrift = (step: Step): Step => (step.type === "wait" ? { type: "wait", time: step.time } : step);

const alone = (step: Step): Step => {
  if (step.type !== "request") return step;
  const { others: _, held: __, ...request } = step;
  return request;
};
