/** Runs the nodes of `exec:` under faults, for `fuzz` and `test`. */
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { neverSucceeded } from "../check/operation-counts.ts";
import { UsageError } from "../sdk/core/errors.ts";
import { second } from "../sdk/core/ids.ts";
import { flag, parseOptions } from "../sdk/core/option.ts";
import type { FaultyRun } from "../hosts/exec/faults.ts";
import { NodeFailure, type NodeLogs } from "../hosts/exec/outcome.ts";
import { jobsOf, runExperiment } from "../bench/run/experiment.ts";
import { RunFailure } from "../bench/run/job.ts";
import type { Outcome } from "../bench/run/outcome.ts";
import { ResultFolder, takeFolder } from "../bench/run/result-folder.ts";
import { runDefaults } from "../bench/plan/state/flags.ts";
import { planOf } from "../bench/plan/plan.ts";
import type { Plan } from "../bench/plan/planned.ts";
import type { RunResult } from "../bench/result/result.ts";
import { noteOf, weakEvidenceOf } from "./exec-remarks.ts";
import { nodeFiles } from "./show-results.ts";
import { parseSettings } from "../sdk/core/setting.ts";

export const realTimeNote = "these nodes run in real time: a seed repeats the faults, but not the timing";

/** The nodes must serve within this time after the last fault. A warm-up lasts at most as long. */
const recoveryLimit = 15 * second;
/** A short timeout keeps clients going during faults, and the pauses keep the history short. */
const clientSettings = { requestTimeout: "500", think: "5" };

export const nodeOptions = {
  restarts: flag(false, "restart nodes, whether or not they keep files"),
  duplicates: flag(false, "duplicate messages between nodes"),
};
type NodeOptions = Readonly<Record<keyof typeof nodeOptions, boolean>>;

export interface NodeFlags {
  readonly protocol: string;
  readonly workload: string;
  readonly clients: string;
  readonly set: readonly string[];
}

export interface Verdict {
  /** This is null if a node has misbehaved. */
  readonly ended: { readonly plan: Plan; readonly result: RunResult; readonly outcome: Outcome } | null;
  /** These take its place then. */
  readonly logs?: NodeLogs;
  readonly finding: { readonly kind: "node" | "linearizable" | "liveness"; readonly detail: string } | null;
  /** Only a run without a finding has these. */
  readonly remarks?: readonly string[];
  readonly note?: string | undefined;
}

export class NodeRuns {
  readonly name: string;
  readonly duplicates: boolean;
  readonly #flags: NodeFlags;
  readonly #signal: AbortSignal;
  /** This follows `--set restarts`, or else the first run that ends. */
  #restarts: boolean | undefined;
  /** This file of a node has switched restarts on. */
  #file: string | null = null;
  /** This follows the first run without faults. */
  #followersRefuse: boolean | undefined;

  /** Throws a `UsageError`. */
  static async of(given: NodeFlags, signal: AbortSignal): Promise<NodeRuns> {
    const settings = parseSettings(given.set);
    const own = new Map([...settings].filter(([name]) => Object.hasOwn(nodeOptions, name)));
    const { restarts, duplicates } = parseOptions<NodeOptions>("exec", nodeOptions, own);
    const set = [...new Map([...Object.entries(clientSettings), ...settings])].filter(([name]) => !own.has(name));
    const flags = { ...given, set: set.map((setting) => setting.join("=")) };
    const { protocols } = await planFor(flags, 3);
    if (protocols.length > 1) throw new UsageError(`--protocol ${given.protocol}: allowed: one protocol`);
    return new NodeRuns(protocols[0]!.name, flags, own.has("restarts") ? restarts : undefined, duplicates, signal);
  }

  private constructor(
    name: string,
    flags: NodeFlags,
    restarts: boolean | undefined,
    duplicates: boolean,
    signal: AbortSignal,
  ) {
    this.duplicates = duplicates;
    this.name = name;
    this.#flags = flags;
    this.#restarts = restarts;
    this.#signal = signal;
  }

  /** Says whether the nodes may be restarted. This is undefined while a run without faults must come first. */
  get restarts(): boolean | undefined {
    return this.#restarts === true && this.#followersRefuse === undefined ? undefined : this.#restarts;
  }

  /** Returns a line for a failed run with restarts that the user has not asked for. The file may be just a log. */
  whyRestarted({ steps }: FaultyRun): string[] {
    if (this.#file === null || !steps.some(({ fault }) => fault.type === "restart")) return [];
    return [
      `nodes are restarted because they write ${this.#file}; if they keep no state on disk, add --set restarts=false`,
    ];
  }

  /** Returns null if the run was interrupted. */
  async run(run: FaultyRun): Promise<Verdict | null> {
    const { seed, replicas, rttMs, steps, healedAt, losesNodes, keys, warmsUp } = run;
    const { set } = this.#flags;
    const own = keys === undefined || parseSettings(set).has("keys") ? [] : [`keys=${keys}`];
    const planned = await planFor({ ...this.#flags, set: [...set, ...own] }, replicas);
    const { sites } = planned;
    const plan: Plan = {
      ...planned,
      seed,
      topology: { name: `even-${rttMs}ms`, sites, rttMs: sites.map((a) => sites.map((b) => (a === b ? 0 : rttMs))) },
      scenario: steps.length === 0 ? null : { name: `seed ${seed}`, steps },
      warmup: warmsUp === true ? recoveryLimit : 0,
      duration: healedAt + (losesNodes ? recoveryLimit / 2 : recoveryLimit),
      healedAfter: healedAt,
    };
    let ended: Verdict["ended"] = null;
    const finished = (_: unknown, result: RunResult, outcome: Outcome): void =>
      void (ended = { plan, result, outcome });
    try {
      if (!(await runExperiment(jobsOf(plan), join(tmpdir(), `paxbench-${process.pid}`), { finished }, this.#signal)))
        return null;
    } catch (error) {
      if (!(error instanceof RunFailure)) throw error;
      if (error.cause instanceof UsageError) throw error.cause;
      const logs = error.cause instanceof NodeFailure && { logs: error.cause.logs };
      return { ended: null, ...logs, finding: { kind: "node", detail: (error.cause as Error).message } };
    }
    const { result, outcome } = ended!;
    const service = outcome.programs!;
    if (steps.length === 0) this.#followersRefuse ??= service.onlyOneServes;
    if (this.#restarts === undefined) this.#file = service.file;
    this.#restarts ??= this.#file !== null;
    if (result.violations.length > 0)
      return { ended, finding: { kind: "linearizable", detail: result.violations[0]!.detail } };
    const unserved = steps.length === 0 ? unservedIn(result) : null;
    if (unserved !== null) return { ended, finding: { kind: "liveness", detail: unserved } };
    if (!service.haveRecovered && !losesNodes) {
      const detail = `the nodes did not serve reads and writes within ${recoveryLimit / second} s after all faults were healed`;
      return { ended, finding: { kind: "liveness", detail } };
    }
    const fault = result.faults?.events[0]?.fault;
    const evidence = { run, fault, service, followersRefuse: this.#followersRefuse === true };
    return { ended, finding: null, remarks: weakEvidenceOf(evidence), note: noteOf(evidence) };
  }
}

/** Names the kinds of operation that never succeeded. Mismatches alone are no fault, because the check has accepted each of them. */
const unservedIn = ({ operations = {} }: RunResult): string | null =>
  neverSucceeded(
    Object.fromEntries(Object.entries(operations).filter(([, { failed, unknown }]) => failed + unknown > 0)),
  );

const planFor = ({ protocol, ...flags }: NodeFlags, replicas: number): Promise<Plan> =>
  planOf({ ...runDefaults, ...flags, protocol: [protocol], replicas: String(replicas), warmup: "0s" }, process.cwd());

/** Replaces `path` with the evidence of a failed run. Returns lines that name its files, and the diagram if there is one. */
export const keepEvidence = async (
  { ended, logs }: Verdict,
  path: string,
  replay: string,
): Promise<{ readonly lines: string[]; readonly diagram: string | undefined }> => {
  takeFolder(path, path);
  rmSync(path, { recursive: true, force: true });
  const folder = ResultFolder.create(path, "", new Date(), process.cwd());
  if (ended === null) return { lines: logs ? nodeFiles(folder.keepLogs(logs), path) : [], diagram: undefined };
  const { plan, result, outcome } = ended;
  folder.writeManifest({
    schema: "paxbench.manifest/1",
    startedAt: new Date().toISOString(),
    command: process.argv.slice(2),
    plan,
    environment: result.environment,
  });
  const history = outcome.history && { ...outcome.history, isKept: true };
  const kept = folder.keep(0, { ...result, replay }, { ...outcome, history }, true).result;
  folder.complete();
  const { renderTimelines } = await import("../report/index.ts");
  const timelines = await renderTimelines([kept], folder.refutations, folder.path);
  const lines = [...timelines.map((file) => `timeline: ${join(path, file)}`), ...nodeFiles(kept.files!, path)];
  const { diagram } = kept.files!;
  return {
    lines: [...lines, `the run: ${join(path, "result.json")}`],
    diagram: diagram && join(path, diagram),
  };
};
