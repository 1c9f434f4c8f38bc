/** `paxbench rank`: ranks protocols, leaders and kinds of read for a topology. */
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as Flags from "@oclif/core/flags";
import { UsageError } from "../../sdk/core/errors.ts";
import { parseList } from "../../sdk/core/spelling.ts";
import type { Job } from "../../bench/run/job.ts";
import type { Row } from "../../extras/studies/rank/rank.ts";
import { runDefaults } from "../../bench/plan/flags.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { Command } from "../command.ts";
import { onInterrupt } from "../interrupt.ts";
import { bar, ProgressLine } from "../progress.ts";
import { applyJobs, byDefault, inGroup, jobsFlag, quietFlags, repeatable, runFlags } from "../run-flags.ts";
import { checkFailed, interrupted } from "../show-results.ts";
import { summaries } from "../summaries.ts";

interface RankFile {
  readonly schema: "paxbench.rank/1";
  readonly topology: string;
  readonly ranking: readonly Row[];
  readonly advice: readonly string[];
}

export default class Rank extends Command {
  static override summary = summaries.rank;
  static override description =
    "Computes the latency of every choice from the round trips, simulates the best of each protocol, and recommends one. See docs/experiments.md.";
  static override examples = [
    "paxbench rank --sites us-east-1,eu-west-1,ap-northeast-1",
    "paxbench rank --topology epaxos5-aws-2020 --conflict 0.1 --set reads=0.9",
  ];
  static override enableJsonFlag = true;
  static override flags = {
    ...inGroup("cluster", {
      sites: runFlags.sites,
      topology: Flags.string({ helpValue: "NAME|FILE", description: "sites and the round-trip times between them" }),
      "one-way": runFlags["one-way"],
      "topology-fields": runFlags["topology-fields"],
      replicas: runFlags.replicas,
    }),
    ...inGroup("protocol", {
      protocol: Flags.string({
        char: "p",
        ...repeatable,
        ...byDefault("all"),
        helpValue: "NAME",
        description: "protocols to rank, separated by commas; every also has those that are not in all",
      }),
      "read-by": Flags.string({
        ...byDefault("all but local"),
        helpValue: "KIND,…",
        description: "kinds of read to rank: log, index, lease, quorum, local",
      }),
      set: runFlags.set,
    }),
    conflict: runFlags.conflict,
    clients: runFlags.clients,
    ...inGroup("simulation", {
      simulate: Flags.string({
        default: "best",
        helpValue: "best|all|none",
        description: "rows to simulate: the best of each protocol, all or none",
      }),
      duration: runFlags.duration,
      seed: runFlags.seed,
    }),
    ...quietFlags,
    ...jobsFlag,
  };

  async run(): Promise<RankFile> {
    const { simulate, quiet, "read-by": readBy, ...flags } = applyJobs(await this.parse(Rank)).flags;
    flags.protocol.forEach((await import("../../hosts/plugins/alias.ts")).refuseExec);
    if (flags.topology === undefined && flags.sites === undefined)
      throw new UsageError(
        "--sites or --topology is missing: allowed: cloud regions, as in --sites us-east-1,eu-west-1,ap-northeast-1, or --topology NAME|FILE",
      );
    const { oneOf } = await import("../../bench/plan/flag-values.ts");
    const { planOf } = await import("../../bench/plan/plan.ts");
    const wanted = oneOf("--simulate", simulate, ["best", "all", "none"]);
    const { rank, rankedKinds } = await import("../../extras/studies/rank/rank.ts");
    const protocol = flags.protocol.length === 0 ? ["all"] : flags.protocol;
    const plan = await planOf({ ...runDefaults, ...flags, protocol, transport: "sim" }, process.cwd());
    const { reads } = plan.workload.options;
    const kinds = parseList(readBy ?? (reads === 0 ? "log" : "log,index,lease,quorum")).map((kind) =>
      oneOf("--read-by", kind, rankedKinds),
    );
    let signal: AbortSignal | undefined;
    const ranking = await rank(plan, [...new Set(kinds)], wanted, (jobs, results) =>
      this.#simulate(jobs, results, (signal ??= onInterrupt()), new ProgressLine({ quiet })),
    );
    const { rankSummary } = await import("../../extras/studies/rank/summary.ts");
    const { text, advice } = rankSummary(plan, ranking);
    this.log(text);
    if (ranking.results.some(({ violations }) => violations.length > 0)) process.exitCode ||= checkFailed;
    return { schema: "paxbench.rank/1", topology: plan.topology!.name, ranking: ranking.rows, advice };
  }

  async #simulate(
    jobs: readonly Job[],
    results: Map<number, RunResult>,
    signal: AbortSignal,
    line: ProgressLine,
  ): Promise<boolean> {
    const { RunFailure } = await import("../../bench/run/job.ts");
    const { runExperiment } = await import("../../bench/run/experiment.ts");
    const hooks = {
      progress: (doing: string, done: number) => line.show(`${bar(done)}${line.left(done)}  ${doing}`),
      finished: ({ index }: Job, result: RunResult) => void results.set(index, result),
    };
    try {
      const scratch = join(tmpdir(), `paxbench-${process.pid}`); // Only live runs create it.
      if (await runExperiment(jobs, scratch, hooks, signal).finally(() => line.clear())) return true;
      process.exitCode = interrupted;
    } catch (error) {
      if (!(error instanceof RunFailure)) throw error;
      process.exitCode = checkFailed;
      this.logToStderr(error.report);
    }
    return false;
  }
}
