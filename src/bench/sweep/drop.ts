/**
 * Drops the settings of a plan file that the command line rules out. Each conflict has the keys of the settings that do not go
 * together, and the first of them that the plan has set gives way.
 */
import type { UsageError } from "../../sdk/core/errors.ts";
import { settingName, withoutOwner } from "../../sdk/core/setting.ts";
import { UnusedSetting } from "../plan/check/conflicts.ts";
import type { Draft } from "../plan/draft/draft.ts";
import { isOfMember, unusedIn } from "../plan/drop/drop.ts";
import type { RunFlags } from "../plan/state/flags.ts";
import type { Implied } from "../plan/imply/imply.ts";
import { isProtocol } from "../plan/draft/system-under-test.ts";
import { pointsIn, type Setting, type Stated, type StatedPoint } from "./state.ts";

export type DraftedPoint = StatedPoint & Draft;

export async function draftPoints(
  sweep: Stated,
  draftOf: (flags: RunFlags) => Promise<Draft>,
): Promise<DraftedPoint[]> {
  return Array.fromAsync(pointsIn(sweep), async (point) => ({ ...point, ...(await draftOf(point.flags)) }));
}

export interface PointConflict {
  readonly point: DraftedPoint;
  readonly conflict: UsageError;
}

/** Returns the conflicts of all points. A setting without effect is one only if it has none at any point. */
export function conflictsAt(points: readonly DraftedPoint[]): PointConflict[] {
  const isUsedAt = (point: DraftedPoint, setting: string): boolean =>
    point.plan !== undefined &&
    point.flags.set.includes(setting) &&
    !unusedIn(point).some((each) => each.setting === setting);
  const counts = (conflict: UsageError): boolean =>
    !(conflict instanceof UnusedSetting) || !points.some((point) => isUsedAt(point, conflict.setting));
  return points.flatMap((point) => point.conflicts.filter(counts).map((conflict) => ({ point, conflict })));
}

/** An option may be named with or without its owner, as `NAME.heartbeat` or `heartbeat`. */
export const isSameKey = (a: string, b: string): boolean => a === b || a.endsWith(`.${b}`) || b.endsWith(`.${a}`);

/** Returns the setting that gives way. The values of a workload's options are workloads too, as `mix=e` is, so those stay. */
export const blamedFor = ({ droppable }: Stated, { point, conflict: { keys } }: PointConflict): Setting | undefined => {
  const atPoint = droppable.filter(
    ({ key, text, section }) => section !== "vary" || (point.texts[key] === text && keys[0] !== "workload"),
  );
  return keys.flatMap((key) => atPoint.filter((setting) => isSameKey(setting.key, key)))[0];
};

/** Everything else is read for the cluster that these flags describe, and others may imply them. */
const ofCluster = [
  "transport",
  "durability",
  "replicas",
  "spares",
  "partitions",
  "sites",
  "leader",
  "duration",
  "read-by",
];

/** Opens those flags of the plan's cluster that the command line rules out, so that they can be implied. */
export function reopen(sweep: Stated, points: readonly DraftedPoint[]): Stated {
  const conflicts = conflictsAt(points).filter(({ conflict }) => !isOfMember(conflict, sweep.flags));
  const blamed = conflicts.flatMap((each) => (awaitsTransport(sweep, each) ? [] : (blamedFor(sweep, each) ?? [])));
  return without(
    sweep,
    blamed.filter(({ key, section }) => section === "run" && ofCluster.includes(key)),
  );
}

/** A setting of the plan does not give way to a transport that it may still imply. */
const awaitsTransport = ({ given, droppable }: Stated, { conflict: { keys } }: PointConflict): boolean =>
  !given.has("transport") && keys.includes("transport") && droppable.some(({ key }) => key === keys[0]);

const ofLiveRuns = ["paired", "replica-cpu", "generators", "tuning", "connections"];

/** Returns whether a flag may be implied. A setting of the plan implies nothing that the command line rules out. */
export function isOpen(sweep: Stated, points: readonly DraftedPoint[], { flag, value, key }: Implied): boolean {
  if (sweep.given.has(flag)) return false;
  // A plan has chosen its own way to measure, and varied seeds stand for repeats.
  if (flag === "paired")
    return sweep.file === null && !sweep.command.staysUnpaired && sweep.axes.every((axis) => axis.key !== "seed");
  if (!sweep.droppable.some((each) => each.key === key)) return true;
  if (sweep.dropped.some((each) => each.key === flag && each.text === value)) return false;
  const hasSystems = points.some(({ plan }) => plan?.protocols.every(isProtocol) === false);
  return value !== "sim" || !(hasSystems || sweep.typedKeys.some((typed) => ofLiveRuns.includes(withoutOwner(typed))));
}

/** Drops the settings that have conflicts, and the values of axes at which they arise. An axis always keeps a value. */
export function dropRuledOut(sweep: Stated, points: readonly DraftedPoint[]): Stated {
  const conflicts = conflictsAt(points).filter(
    (each) => each.point.plan !== undefined || !awaitsTransport(sweep, each),
  );
  const blamed = new Set<Setting>();
  const unexplained: DraftedPoint[] = [];
  for (const each of conflicts) {
    const isResolved = [...blamed].some(({ key, section }) => section !== "vary" && each.conflict.keys.includes(key));
    const setting = blamedFor(sweep, each);
    if (setting !== undefined && !isResolved) blamed.add(setting);
    if (setting === undefined && each.conflict.keys[0] !== "workload") unexplained.push(each.point);
  }
  const keepsAxis = (settings: readonly Setting[], axis: string): boolean =>
    // A single replica is no cluster to compare protocols on.
    sweep.droppable.some(
      (each) => each.key === axis && !settings.includes(each) && `${axis}=${each.text}` !== "replicas=1",
    );
  // A conflict need not name the value that causes it. The first axis that has a value without such conflicts is then to blame.
  const values = sweep.droppable.filter(
    ({ key, text, section }) => section === "vary" && unexplained.some(({ texts }) => texts[key] === text),
  );
  const axis = values.find(({ key }) => keepsAxis([...blamed, ...values], key))?.key;
  const all = [...blamed, ...values.filter(({ key }) => key === axis)];
  return without(
    sweep,
    all.filter(({ key, section }) => section !== "vary" || keepsAxis(all, key)),
  );
}

/** Drops the options of the plan that had an effect only with the settings that are gone. */
export function dropUnusedOptions(sweep: Stated, points: readonly DraftedPoint[]): Stated {
  const unused = conflictsAt(points).flatMap(({ conflict }) =>
    conflict instanceof UnusedSetting ? settingName(conflict.setting) : [],
  );
  return without(
    sweep,
    sweep.droppable.filter(({ key, section }) => section === "set" && unused.includes(key)),
  );
}

export const listOf = (settings: readonly Setting[]): string =>
  Array.from(
    Map.groupBy(settings, ({ key }) => key),
    ([key, values]) => `${key}=${values.map(({ text }) => text).join(",")}`,
  ).join(" ");

const ofPartitions = ({ key, section }: Setting): boolean =>
  section === "run" && ["spread", "manager-replicas"].includes(key);

function without(sweep: Stated, blamed: readonly Setting[]): Stated {
  const { command, file, flags } = sweep;
  if (file === null || blamed.length === 0) return sweep;
  const losesPartitions = blamed.some(({ key, section }) => section === "run" && key === "partitions");
  const settings = losesPartitions ? [...blamed, ...sweep.droppable.filter(ofPartitions)] : blamed;
  const keeps = (section: Setting["section"], key: string, text?: string): boolean =>
    !settings.some((each) => each.section === section && each.key === key && (text ?? each.text) === each.text);
  const narrowed = (axes: Stated["axes"]) =>
    axes.map((axis) => ({ ...axis, texts: axis.texts.filter((text) => keeps("vary", axis.key, text)) }));
  const opened = settings.filter(({ section }) => section === "run").map(({ key }) => key as keyof RunFlags);
  const { question: _, ...unasked } = file.asked;
  return {
    ...sweep,
    // A plan's question is about its own sites.
    file: { ...file, axes: narrowed(file.axes), asked: keeps("run", "sites") ? file.asked : unasked },
    flags: {
      ...flags,
      ...Object.fromEntries(opened.map((key) => [key, command.flags[key]])),
      set: flags.set.filter((each) => keeps("set", settingName(each))),
    },
    axes: narrowed(sweep.axes),
    given: sweep.given.difference(new Set(opened)),
    droppable: sweep.droppable.filter((setting) => !settings.includes(setting)),
    dropped: [...new Set([...sweep.dropped, ...settings])],
  };
}
