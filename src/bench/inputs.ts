/**
 * Names the input files of results that are read together by their content. Equal content gets one name, and different
 * content never shares one, so whatever groups or labels runs needs to look only at names.
 */
import { win32 } from "node:path";
import { hashText } from "../sdk/core/random.ts";
import type { ResultFile, RunResult } from "./result/result.ts";

type Runs = readonly RunResult[];

interface Input {
  /** The flag or option that names the file. */
  readonly key: string;
  readonly name: string;
  readonly digest: string;
  /** If the digest covers only what the run has used of the file, this says which part that is. */
  readonly part?: string;
  /** This is true if the name may come from the path, so that a copy has another. */
  readonly isPath?: boolean;
}

export const digestOf = (content: unknown): string => hashText(JSON.stringify(content)).toString(16);

const inputsOf = (run: RunResult): Input[] => {
  const { digests = {}, costs, workload, topology, distances, scenario, steps } = run;
  const cluster = JSON.stringify([run.replicas, run.sites.length, run.replicaSites]);
  const ofCosts = `${run.protocol} ${run.environment.durability}`;
  const charged = Object.entries(costs?.micros ?? {}).filter(([, micros]) => micros !== 0);
  return [
    { key: "costs", name: costs?.name, digest: digests.costs },
    // Older results have no digest, but they list the costs of their own protocol.
    { key: "costs", name: costs?.name, digest: digestOf(charged.map(String).sort()), part: ofCosts },
    { key: "workload", name: workload.name, digest: digests.workload ?? run.stateMachine?.source },
    { key: "topology", name: topology, digest: distances, part: cluster, isPath: true },
    { key: "scenario", name: scenario, digest: steps, part: cluster },
    ...Object.entries(digests.files ?? {}).map(([key, digest]) => ({ key, name: workload[key], digest, isPath: true })),
  ].filter((input) => typeof input.name === "string" && typeof input.digest === "string") as Input[];
};

const distinctInputs = (runs: Runs): Input[] => [
  ...new Map(runs.flatMap(inputsOf).map((input) => [JSON.stringify(input), input])).values(),
];

/** The conditions `distances` and `steps` tell these files apart, except along the axis of a sweep. */
const stated = ["topology", "scenario"];

/** Returns the runs of each result with names that identify their inputs. A run without a digest keeps its name. */
export const identified = (results: readonly Runs[], isForFigures = false): Runs[] => {
  const all = distinctInputs(results.flat());
  return results.map((runs) => {
    const own = distinctInputs(runs);
    return runs.map((run) => {
      let named = run;
      const marked = new Set<string>();
      for (const input of inputsOf(run)) {
        const { key, digest, part, isPath } = input;
        const rivals = all.filter((other) => other.key === key && other.part === part);
        const isVaried = run.varied?.[key] !== undefined;
        const { name } = isPath && !isVaried ? rivals.find((other) => other.digest === digest)! : input;
        const clashes = rivals.some((other) => other.name === name && other.digest !== digest);
        if (marked.has(key)) continue;
        if (clashes && (!stated.includes(key) || (isForFigures && run.varied))) {
          // All parts of one file get the same mark, so that the runs of a result stay together.
          const first = part === undefined ? input : own.find((each) => each.key === key && each.name === input.name)!;
          named = renamed(named, input, name, ` (${first.digest})`);
          marked.add(key);
        } else if (name !== input.name) named = renamed(named, input, name, "");
      }
      return named;
    });
  });
};

const renamed = (run: RunResult, { key, name: old }: Input, plain: string, mark: string): RunResult => {
  const { workload, costs, varied, nonDefault } = run;
  const name = plain + mark;
  const point = varied?.[key] === undefined ? run : { ...run, varied: { ...varied, [key]: varied[key] + mark } };
  if (workload[key] === old)
    return { ...point, workload: { ...workload, [key]: name }, nonDefault: { ...nonDefault, [key]: name } };
  if (key === "workload") return { ...point, workload: { ...workload, name } };
  return key === "costs" ? { ...point, costs: { ...costs!, name } } : { ...point, [key]: name };
};

/** The rules of Windows cover the paths of other systems too, and a result may come from any. */
const isAbsolute = (value: unknown): value is string =>
  typeof value === "string" && win32.isAbsolute(value.replace(/^file:/, "")) && win32.basename(value) !== "";

/**
 * Prepares results for one report. An absolute path can reveal the author of an anonymous paper, so only the file's name
 * stays, with a number if several paths end in it.
 */
export const forFigures = <S extends { readonly result: ResultFile }>(sources: readonly S[]): S[] => {
  const results = identified(
    sources.map(({ result }) => result.runs),
    true,
  );
  const all = results.flat();
  const values = all.flatMap(
    (run) => [run.workload, run.options, run.varied ?? {}].flatMap(Object.values) as unknown[],
  );
  const paths = Map.groupBy(new Set(values.filter(isAbsolute)), (path) => win32.basename(path));
  const short = <T>(value: T): T | string => {
    if (!isAbsolute(value)) return value;
    const name = win32.basename(value);
    const namesakes = paths.get(name) ?? [];
    return namesakes.length > 1 ? `${name} (${namesakes.indexOf(value) + 1})` : name;
  };
  const shortened = <T extends object>(record: T): T =>
    Object.fromEntries(Object.entries(record).map(([key, value]) => [key, short(value)])) as T;
  // A fixed limit of open requests is the same condition as the default one only until a run reaches it.
  const reached = new Set(all.map(({ openLoop: loop }) => (loop?.dropped && !loop.raisedFrom ? loop.outstanding : 0)));
  return sources.map((source, index) => {
    const { sweep, runs: stored } = source.result;
    const runs = results[index]!.map((run) => ({
      ...run,
      workload: shortened(run.workload),
      options: shortened(run.options),
      ...(run.nonDefault && { nonDefault: shortened(run.nonDefault) }),
      ...(run.varied && { varied: shortened(run.varied) }),
      ...(reached.has(run.openLoop?.raisedFrom ?? -1) && { openLoop: { ...run.openLoop!, autoOutstanding: true } }),
    }));
    const vary = sweep?.vary.map((axis) => {
      const byValue = Map.groupBy(runs, (_, run) => stored[run]!.varied?.[axis.key]);
      return {
        ...axis,
        values: axis.values.map((value) => byValue.get(value)?.[0]!.varied![axis.key] ?? short(value)),
      };
    });
    return { ...source, result: { ...source.result, runs, ...(sweep && { sweep: { ...sweep, vary } }) } };
  });
};
