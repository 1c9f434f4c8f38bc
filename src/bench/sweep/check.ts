/** The last step of planning a sweep: a conflict that is left refuses it. The refusal names the point and the line of the plan. */
import { UsageError } from "../../sdk/core/errors.ts";
import { settingName, withoutOwner } from "../../sdk/core/setting.ts";
import { parseWhole } from "../../sdk/core/spelling.ts";
import { didYouMean } from "../../sdk/text/did-you-mean.ts";
import { withoutNotices } from "../../sdk/text/notices.ts";
import { quoted } from "../../sdk/text/shell.ts";
import { withCause } from "../plan/check/check.ts";
import { UnfitProtocol, UnusedSetting } from "../plan/check/conflicts.ts";
import { draftsIn } from "../plan/draft/draft.ts";
import { runDefaults, UnknownOption } from "../plan/state/flags.ts";
import type { Implied } from "../plan/imply/imply.ts";
import type { Plan } from "../plan/planned.ts";
import { harnessName } from "../plan/state/precedence.ts";
import { namedProtocols } from "../plan/draft/protocols.ts";
import { isUnbounded } from "./capacity.ts";
import {
  blamedFor,
  conflictsAt,
  draftPoints,
  isSameKey,
  listOf,
  type DraftedPoint,
  type PointConflict,
} from "./drop.ts";
import { experimentKeys, textsIn, type PlanFile } from "./plan-file.ts";
import { state, variesNothing, type Stated } from "./state.ts";
import { variedFlags } from "./vary.ts";

/** Throws the first conflict of the points, with what would lift it. `unimplied` has the points without the implied flags. */
export function checkPoints(
  sweep: Stated,
  points: readonly DraftedPoint[],
  unimplied: readonly DraftedPoint[],
  implied: readonly Implied[],
): void {
  const conflicts = conflictsAt(points);
  // No flag has been implied for a point with an invalid input, so the other conflicts may be due to that.
  const first = conflicts.find(({ point }) => point.plan === undefined) ?? conflicts[0];
  if (first === undefined && sweep.file === null && sweep.command.vary.length === 0) throw variesNothing();
  if (first === undefined) return;
  const refusal = withCause(located(sweep, first), implied);
  const dropped = sweep.dropped.filter(
    ({ key, section }) => section === "run" || !refusal.keys.some((each) => isSameKey(each, key)),
  );
  if (dropped.length > 0) refusal.message += ` (the flags rule out the plan's ${listOf(dropped)})`;
  const remedy =
    sweep.file !== null &&
    sweep.typedKeys.length > 0 &&
    remedyFor(sweep, sweep.file, first, conflicts, conflictsAt(unimplied));
  if (remedy) refusal.message += `; ${remedy}`;
  throw refusal;
}

/** Throws the conflict of a dropped setting if the file has it without any flag, because no flag is to blame for that. */
export async function checkFile({ file, dropped, command, flags: { protocol } }: Stated, cwd: string): Promise<void> {
  if (file === null || file.isBuiltIn || dropped.length === 0) return;
  await withoutNotices(async () => {
    const alone = await state(
      { flags: { ...runDefaults, protocol, set: [] }, typed: new Set(), vary: [], plan: command.plan },
      cwd,
    );
    // A flag that the file leaves open may still be implied.
    const isOpen = (key: string): boolean =>
      ["transport", "durability", "read-by"].includes(key) && !alone.given.has(key);
    const mistake = conflictsAt(await draftPoints(alone, draftsIn(cwd))).find(
      (each) => blamedFor({ ...alone, droppable: dropped }, each) !== undefined && !each.conflict.keys.some(isOpen),
    );
    if (mistake !== undefined) throw located(alone, mistake);
  });
}

/** Throws a `UsageError` if the flags have ruled out what the plan's question measures. */
export function checkQuestion({ file, axes, dropped, typedKeys }: Stated, plans: readonly Plan[]): void {
  if (file?.asked.question === undefined) return;
  const refusal = (key: string, why: string): UsageError =>
    new UsageError(
      `${file.locationOf(key)}: the flags rule out ${listOf(dropped.filter((each) => each.key === key))}, and ${why}`,
    );
  // A question compares the values of the first axis and the kinds of read, with the plan's clients and partitions.
  const compared = axes.filter(({ key }) => key === file.axes[0]?.key || key === "read-by");
  const lost = dropped.find(({ key, section }) =>
    section === "vary"
      ? compared.some((axis) => axis.key === key && axis.texts.length === 1)
      : withoutOwner(key) === "connections" || (key === "partitions" && !plans.some((plan) => plan.partitioning)),
  );
  if (lost) throw refusal(lost.key, `the plan ${file.name} asks about that, ${giveUp(file)}`);
  const share = dropped.find(({ key }) => key === "replica-cpu");
  if (share && !typedKeys.includes("costs") && plans.some(isUnbounded))
    throw refusal(
      share.key,
      `simulated work takes no time, so nothing would limit the replicas of the plan ${file.name}; add --costs, such as --costs measured`,
    );
}

/** Puts the point before the message, and the location if the cause is in the plan file. */
function located({ file, typedKeys }: Stated, { point, conflict }: PointConflict): UsageError {
  const [subject = ""] = conflict.keys;
  const isSubject = (key: string): boolean => isSameKey(key, subject);
  const location = typedKeys.some(isSubject) ? undefined : file?.locationOf(keysIn(file).find(isSubject));
  if (conflict instanceof UnknownOption && Object.hasOwn(point.texts, subject)) {
    // A built-in plan has no misspelled key, so the flags have replaced the option's owner.
    if (location !== undefined && file!.isBuiltIn)
      conflict.message = `the chosen protocols and workload have no option ${subject}`;
    // A varied key that resembles no option may have been meant as a flag.
    else if (didYouMean(subject, conflict.known) === "")
      conflict.message = `no flag or option ${subject}${didYouMean(subject, ["protocol", ...variedFlags])}; see paxbench sweep --help, or paxbench list options`;
  }
  const values = Object.entries(point.texts).map(([key, text]) => `${key}=${text}`);
  conflict.message = [location, values.length > 0 && `point ${values.join(" ")}`, conflict.message]
    .filter(Boolean)
    .join(": ");
  return conflict;
}

const keysIn = ({ axes, run }: PlanFile): string[] => [
  ...axes.map(({ key }) => key),
  ...Object.keys(run),
  ...(run.set ?? []).map(settingName),
];

/** Returns the one protocol that a conflict is about, if there is one. An option may be named with its owner, as `NAME.split`. */
const protocolOf = (conflict: UsageError): string | undefined => {
  if (conflict instanceof UnfitProtocol) return conflict.protocol;
  return conflict instanceof UnusedSetting ? /^(.+)\./.exec(settingName(conflict.setting))?.[1] : undefined;
};

/** Returns the advice for flags that cannot go with the plan. */
const giveUp = ({ isBuiltIn, name }: PlanFile): string =>
  isBuiltIn
    ? `so change the flags, or replace --plan with settings from paxbench list ${name}`
    : "so change the flags or the plan";

/** Says how to get past a conflict with what the plan is about. The conflicts of all points show which of its values would work. */
function remedyFor(
  sweep: Stated,
  file: PlanFile,
  first: PointConflict,
  conflicts: readonly PointConflict[],
  unimplied: readonly PointConflict[],
): string | undefined {
  const { name, flags, typedKeys, axes } = sweep;
  const { keys } = first.conflict;
  const keeps = (key: string): string =>
    `the plan ${name} keeps its ${["protocol", "scenario"].includes(key) ? `${key}s` : key}`;
  const own = experimentKeys.filter((key) => !typedKeys.includes(key) && textsIn(file, key).length > 0);
  const named = own.filter((key) => keys.includes(key));

  const unfit = conflicts.map(({ conflict }) => protocolOf(conflict));
  const fitting = namedProtocols(flags.protocol).filter(
    ({ alias, spec }) => !unfit.includes(alias ?? spec) && !flags.leftOut?.includes(spec),
  );
  if (own.includes("protocol") && !unfit.includes(undefined) && fitting.length > 0 && !unfit.includes(harnessName)) {
    const specs = fitting.map(({ alias, spec }) => (alias === null ? spec : `${alias}=${spec}`));
    return `${keeps("protocol")}, unless you give -p ${quoted(specs.join(","))}`;
  }
  for (const { key, texts } of axes.filter((axis) => !typedKeys.includes(axis.key))) {
    const valuesWithout = (found: readonly PointConflict[]): string[] =>
      texts.filter((text) => found.every(({ point }) => point.texts[key] !== text));
    // A flag that one value implies holds at all points, and may be the only obstacle for the other values.
    const rest = [conflicts, unimplied].map(valuesWithout).find(({ length }) => length > 0) ?? [];
    const about = keys[0] === "workload" ? "workload" : own.find((each) => each === key);
    if (rest.length > 0 && rest.length < texts.length && about !== undefined)
      return `${keeps(about)}, unless you give --vary ${quoted(`${key}=${rest.join(",")}`)}`;
  }
  const blamed = blamedFor(sweep, first);
  // A conflict that names nothing but the value may be a mistake of the file.
  const namesFlag = keys.some(
    (key) => key !== blamed?.key && (key !== "protocol" || typedKeys.includes(key)) && !key.includes("."),
  );
  if (blamed?.section === "vary" && (file.isBuiltIn || namesFlag))
    return `the plan ${name} varies ${blamed.key}, ${giveUp(file)}`;

  // A protocol's refusal already says which values it allows.
  const key = named.find((each) => each !== "protocol");
  if (key === undefined) return undefined;
  if (key === "workload" || key === "scenario")
    return `${keeps(key)}, ${keys.some((each) => ["paired", "endpoints"].includes(each)) ? giveUp(file) : `unless you give another --${key}`}`;
  const needsNoDelays =
    keys.includes("connections") || (keys.includes("protocol") && !(first.conflict instanceof UnfitProtocol));
  if (needsNoDelays) return `${keeps(key)}, ${giveUp(file)}`;
  if (!keys.includes("replicas")) return `${keeps(key)}, unless you give another --topology`;
  const { replicas = "", spares = "0" } = first.point.flags;
  const count = (parseWhole(replicas, 1) ?? NaN) + (parseWhole(spares) ?? NaN);
  const others = [
    count > 0 && !["sites", "topology"].some((each) => typedKeys.includes(each)) && "other --sites",
    "another --topology",
  ].filter(Boolean);
  return `${keeps(key)}, unless you give ${others.join(" or ")}${count > 0 ? ` with ${count} sites` : ""}`;
}
