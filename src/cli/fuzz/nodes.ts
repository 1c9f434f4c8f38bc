/** `paxbench fuzz` for the nodes of `exec:`. Seeds run one after the other, until the first failure. */
import { join } from "node:path";
import { UsageError } from "../../sdk/core/errors.ts";
import { maxReplicas, second } from "../../sdk/core/ids.ts";
import { parseDuration } from "../../sdk/core/option.ts";
import { drawnRun, faultless } from "../../hosts/exec/faults.ts";
import { sumOf, type Tally } from "../../extras/fuzz/tally.ts";
import { wholeNumber } from "../../bench/plan/state/flag-values.ts";
import { parseShard, seedsOfShard, shardSuffix } from "../../sdk/text/shard.ts";
import { quoted } from "../../sdk/text/shell.ts";
import type { Command } from "../command.ts";
import { keepEvidence, NodeRuns, realTimeNote, type Verdict } from "../exec-runs.ts";
import { prepareFuzzFolder, writeFuzzFolder } from "./folder.ts";
import { fuzzResult, showFuzz, type FuzzResult } from "./result.ts";
import { onInterrupt } from "../interrupt.ts";
import { bar, ProgressLine } from "../progress.ts";
import { prose } from "../../report/terminal/terminal.ts";

/** These flags shape a run, so a replay repeats them. */
const ofRun = ["replicas", "clients", "workload", "duration"] as const;
const allowed = ["protocol", "set", "seeds", "seed", "shard", ...ofRun, "out", "quiet", "verbose", "json"] as const;

type Texts = Partial<Readonly<Record<(typeof ofRun)[number] | "seeds" | "seed" | "shard" | "out", string>>>;

/** These are the flags that the user has typed. */
export interface TypedFlags extends Texts {
  readonly protocol: string;
  readonly set?: readonly string[];
  readonly quiet?: boolean;
  readonly verbose?: boolean;
}

export const fuzzNodes = async (command: Command, flags: TypedFlags): Promise<FuzzResult> => {
  const other = Object.keys(flags).find((name) => !allowed.some((each) => each === name));
  if (other !== undefined)
    throw new UsageError(
      `--${other}: the nodes of exec: are not simulated; allowed: ${allowed.map((name) => `--${name}`).join(", ")}`,
    );
  const { protocol, workload = "lin-kv", clients = "2", set = [] } = flags;
  const total = wholeNumber("--seeds", flags.seeds ?? "10", 1, 999_999_999);
  const shard = flags.shard === undefined ? undefined : parseShard(flags.shard);
  const { skipped, seeds: asked } = seedsOfShard(total, shard);
  const first = wholeNumber("--seed", flags.seed ?? "1", 0, 2 ** 52) + skipped;
  const replicas = flags.replicas === undefined ? undefined : wholeNumber("--replicas", flags.replicas, 1, maxReplicas);
  const duration = parseDuration(flags.duration ?? "6s") ?? 0;
  if (duration < second || duration > 3600 * second)
    throw new UsageError(`--duration ${flags.duration}: allowed: a time from 1s to 1h`);
  const runs = await NodeRuns.of({ protocol, workload, clients, set }, onInterrupt());
  const out = flags.out ?? (shard && join("results", "fuzz", runs.name + shardSuffix(shard)));
  if (out !== undefined) prepareFuzzFolder(out);

  const line = new ProgressLine({ quiet: false, ...flags });
  const tallies: Tally[] = [];
  let seed = first;
  let run = faultless(replicas ?? 3);
  let verdict = await runs.run(run);
  const isFaultless = verdict?.finding !== null;
  // The run without faults has no seed, but the replay of any seed repeats it.
  const earlier = [...(verdict?.remarks ?? [])];
  while (verdict?.finding === null && tallies.length < asked) {
    seed = first + tallies.length;
    line.show(`${bar(tallies.length / asked)}  seed ${seed}`);
    run = drawnRun(seed, { replicas, duration, restarts: runs.restarts!, duplicates: runs.duplicates });
    verdict = await runs.run(run);
    if (verdict !== null) tallies.push(tallyOf(verdict, seed, earlier.splice(0)));
  }
  line.clear();

  const replay = [
    `paxbench fuzz -p ${quoted(protocol)} --seed ${seed} --seeds 1`,
    ...ofRun.flatMap((name) => (flags[name] === undefined ? [] : `--${name} ${quoted(flags[name])}`)),
    ...set.map((setting) => `--set ${quoted(setting)}`),
  ].join(" ");
  const finding = verdict?.finding ?? null;
  const path = join(out ?? join("results", "fuzz"), `${runs.name}-${seed}`);
  const evidence = finding && (await keepEvidence(verdict!, path, replay));
  const detail = `${isFaultless ? "before any fault: " : ""}${finding?.detail}`;
  const violations = finding === null ? [] : [{ seed, kind: finding.kind, detail, replay, diagram: evidence?.diagram }];
  const result = fuzzResult(runs.name, sumOf(tallies), violations);
  command.log(prose(realTimeNote));
  if (runs.restarts === false)
    command.log(prose("no node is restarted; that needs files in the nodes' folders, or --set restarts=true"));
  if (!runs.duplicates) command.log("no message is duplicated; that needs --set duplicates=true");
  showFuzz(command, result, { asked, underWay: verdict === null ? [seed] : null, verbose: flags.verbose });
  if (evidence !== null) for (const each of [...runs.whyRestarted(run), ...evidence.lines]) command.log(each);
  if (out === undefined) return result;
  const campaign = JSON.stringify([protocol, workload, clients, set, replicas, duration, first - skipped, total]);
  // The first failure ends the campaign. Its evidence is a folder, which stays with the shard.
  const failure = finding && { seed, kind: finding.kind, detail, replay };
  const stretches = [{ ...sumOf(tallies), first, failure, fatal: failure !== null }];
  writeFuzzFolder(out, result, shard && { shard, campaign, protocol: runs.name, asked: total, stretches });
  if (shard !== undefined) command.log(`\nresults in ${out}`);
  return result;
};

const tallyOf = ({ ended, remarks = [] }: Verdict, seed: number, earlier: readonly string[]): Tally => ({
  seeds: 1,
  commands: ended?.outcome.history?.operations ?? 0,
  shortWalks: 0,
  undecided: ended?.result.checks.linearizable === "unknown" ? 1 : 0,
  faults: ended?.result.faults?.injected ?? {},
  excluded: {},
  coverage: {},
  remarks: [...new Set([...remarks, ...earlier])].map((detail) => ({ seed, mode: "", kind: "progress", detail })),
});
