/** Plans further points of a sweep from the flags of its stored points. */
import { whileInDoubt } from "../plan/draft/enough.ts";
import type { RunFlags } from "../plan/state/flags.ts";
import { draftsIn } from "../plan/draft/draft.ts";
import { dropUnused } from "../plan/drop/drop.ts";
import type { Plan } from "../plan/planned.ts";
import { askedFor } from "../plan/migrations/upgrade.ts";
import type { RunResult, Varied } from "../result/result.ts";
import { withScaledTimers } from "./overrides.ts";
import type { SweepPlan, SweepPoint } from "./plan.ts";
import { resultKeyOf, variedFlags } from "./vary.ts";
import { isCurrent } from "./versions.ts";
import { settingName } from "../../sdk/core/setting.ts";

/**
 * Plans the `wanted` points, which have new values of `key`, with each seed of the sweep. It leaves out the values that
 * the setting does not take, such as 2.5 clients.
 */
export const planPoints = async (
  { points, timers = {} }: SweepPlan,
  key: string,
  wanted: readonly Varied[],
  cwd: string,
): Promise<SweepPoint[]> => {
  // A point lacks the settings that have no effect at its value, and a new point may need them.
  const fullest = points.reduce((a, b) => (b.plan.typed.set.length > a.plan.typed.set.length ? b : a));
  const models = points.filter(({ varied }) => varied[key] === fullest.varied[key]);
  const panelOf = (varied: Varied): string => JSON.stringify({ ...varied, [key]: null, seed: null });
  const planned: SweepPoint[] = [];
  for (const point of wanted) {
    const value = point[key]!;
    for (const model of models.filter(({ varied }) => panelOf(varied) === panelOf(point))) {
      const plan = await planIfValid(withScaledTimers(movedTo(model.plan.typed, key, String(value)), timers), cwd);
      if (plan === null) continue;
      const { doubt } = model.plan;
      planned.push({ varied: { ...model.varied, [key]: value }, plan: doubt ? whileInDoubt(plan, doubt) : plan });
    }
  }
  return planned;
};

/** Returns why points that are planned now would not be comparable with the sweep's `runs`, or null if they would. */
export const whatChanged = async (
  { points, version }: SweepPlan,
  runs: readonly RunResult[],
  cwd: string,
): Promise<string | null> => {
  const sources = new Map(points[0]!.plan.protocols.map(({ name, source }) => [name, source]));
  if (!runs.every((run) => isCurrent(run, sources.get(run.protocol))))
    return "the sweep has runs of another version of paxbench or of a protocol";
  if (version === undefined) return "the sweep was planned with another version of paxbench";
  for (const { plan } of points) {
    if (plan.protocols.some(({ implied }) => implied))
      return "the sweep was planned with another version of a protocol";
    const again = await planIfValid(plan.typed, cwd);
    if (again !== null && again.typed.set.length < plan.typed.set.length)
      return "the sweep has an option without effect";
    if (again === null || askedFor(again) !== askedFor(plan))
      return "a file that the sweep names has changed, or is not found from this directory";
  }
  return null;
};

const movedTo = (flags: RunFlags, key: string, text: string): RunFlags => {
  const index = flags.set.findLastIndex((setting) => resultKeyOf(settingName(setting)) === key);
  if (index >= 0) return { ...flags, set: flags.set.with(index, `${settingName(flags.set[index]!)}=${text}`) };
  return variedFlags.some((flag) => flag === key) ? { ...flags, [key]: text } : flags;
};

const planIfValid = async (flags: RunFlags, cwd: string): Promise<Plan | null> => {
  const draftOf = draftsIn(cwd);
  const { plan, conflicts } = await draftOf(dropUnused(await draftOf(flags)));
  return conflicts.length === 0 ? plan! : null;
};
