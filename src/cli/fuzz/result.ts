/** Presents the outcome of a `fuzz` campaign as JSON, as terminal output and as an exit code. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Replayed } from "../../extras/fuzz/case-file.ts";
import type { Tally } from "../../extras/fuzz/tally.ts";
import type { Command } from "../command.ts";
import { notWritten } from "../errors.ts";
import { plural } from "../../sdk/core/lists.ts";
import { table } from "../../report/terminal/table.ts";
import { failure, prose } from "../../report/terminal/terminal.ts";
import type { Story } from "../../report/spacetime/story.ts";
import { type Advised, findingHelp, findingMeaning, noProof } from "../../report/spacetime/finding.ts";

const violationFound = 1;
const undecided = 3;
const interrupted = 130;

export const resultFile = "fuzz.json";

/** `report` asks this of every folder, so it must not need the fuzzer. */
export const isFuzzFolder = (folder: string): boolean => existsSync(join(folder, resultFile));

export interface FuzzResult extends Tally {
  readonly schema: "paxbench.fuzz/1";
  readonly protocol: string;
  /** The states in `coverage` that no seed reached. */
  readonly neverReached: readonly string[];
  readonly violations: readonly FuzzViolation[];
  /** This is set with `--case`. */
  readonly replayed?: Replayed;
}

/** The results of several protocols. */
export interface FuzzResults {
  readonly schema: "paxbench.fuzz-list/1";
  readonly results: readonly FuzzResult[];
}

/** Only the first violation has a story. */
export interface FuzzViolation extends Advised, Story {
  readonly seed: number;
  readonly detail: string;
  readonly replay: string;
  /** The diagram's file. Only the first violation has one. */
  readonly diagram?: string | undefined;
  /** The file for `--case`. Only the first violation has one. */
  readonly case?: string | undefined;
}

export const fuzzResult = (
  protocol: string,
  tally: Tally,
  violations: readonly FuzzViolation[],
  replayed?: Replayed,
): FuzzResult => ({
  schema: "paxbench.fuzz/1",
  protocol,
  seeds: tally.seeds,
  commands: tally.commands,
  shortWalks: tally.shortWalks,
  undecided: tally.undecided,
  faults: tally.faults,
  excluded: tally.excluded,
  coverage: tally.coverage,
  neverReached: Object.keys(tally.coverage).filter((state) => tally.coverage[state]!.times === 0),
  violations,
  remarks: tally.remarks,
  ...(replayed && { replayed }),
});

export interface FuzzEnd {
  /** The number of seeds that the user asked for. */
  readonly asked: number;
  /** True if replaying the first failure found nothing. */
  readonly unrepeatable?: boolean;
  /** The seeds that were running when the campaign was interrupted, if it was. */
  readonly underWay?: readonly number[] | null;
  /** If this is true, the faults and rare states are listed. */
  readonly verbose?: boolean | undefined;
  /** This is true if `showFuzzList` follows, and says once what a pass means. */
  readonly isInList?: boolean;
}

export const showFuzz = (
  command: Command,
  result: FuzzResult,
  { asked, unrepeatable = false, underWay = null, verbose = false, isInList = false }: FuzzEnd,
): void => {
  const { seeds, violations, replayed } = result;
  const isComplete = underWay === null && seeds >= asked;
  if (violations.length > 0) showViolations(command, violations);
  else if (isComplete && result.undecided === 0) command.log(prose(nothingFound(result)));
  if (violations.length > 0 && unrepeatable) {
    command.log(
      prose(
        `! the replay of seed ${violations[0]!.seed} finds nothing: the same seed does not always give the same run. paxbench test can find the cause`,
      ),
    );
  }
  if (replayed?.followed === false)
    command.log(prose(`! the replay differs from the saved run: ${replayed.divergence}`));
  if (replayed?.similarRunFails === true)
    command.log("! the failure above comes from a similar run, not from the saved one");
  if (underWay !== null) command.log(`- interrupted; still running: seed ${underWay.join(", ") || "none"}`);
  else if (seeds < asked) command.log(`- stopped early: ${asked - seeds} of ${asked} seeds were not run`);
  if (result.undecided > 0)
    command.log(
      prose(
        `? The linearizability check reached its limit without a verdict in ${plural(result.undecided, "run")}. Try fewer --clients or a shorter --duration.`,
      ),
    );
  for (const { seed, mode, detail } of result.remarks)
    command.log(
      prose(`! warning: ${detail}\n  To repeat this run, use --seed ${seed} --seeds 1${mode && ` --mode ${mode}`}`),
    );
  showCounts(command, result, verbose);
  if (violations.length === 0 && replayed === undefined && !isInList) command.log(prose(noProof));
  if (process.exitCode !== notWritten)
    process.exitCode = exitCodeOf(violations.length > 0, underWay !== null, result.undecided > 0);
};

/** Shows the first failure of each check. */
const showViolations = (command: Command, violations: readonly FuzzViolation[]): void => {
  for (const [kind, [first, ...others]] of Map.groupBy(violations, (violation) => violation.kind)) {
    const { seed, detail, story = [], storyNote, replay } = first!;
    const more = `${plural(others.length, "more seed")} failed this check: ${others.map((other) => other.seed).join(", ")}`;
    const lines = [detail, storyNote ?? story, findingHelp(first!), `replay: ${replay}`, others.length > 0 && more]
      .flat()
      .filter(Boolean);
    command.log(`${failure(`seed ${seed}: ${findingMeaning(kind)}\n${indented(lines.join("\n"))}`)}\n`);
  }
};

const showCounts = (command: Command, result: FuzzResult, verbose: boolean): void => {
  const { protocol, seeds, shortWalks, commands, faults, excluded } = result;
  const injected = Object.values(faults).reduce((sum, count) => sum + count, 0);
  const walks = shortWalks === 0 ? "" : `${plural(shortWalks, "short walk")}, `;
  const counts = `${plural(seeds, "seed")} with ${walks}${plural(commands, "operation")} and ${plural(injected, "injected fault")}`;
  command.log(prose(`${protocol}: ${counts}${verbose ? "" : " · more: --verbose"}`));
  if (!verbose) return;
  command.log(prose(`injected faults: ${listed(faults)}`));
  if (Object.keys(excluded).length > 0)
    command.log(prose(`not injected, because the protocol does not claim to handle them: ${listed(excluded)}`));
  showCoverage(command, result);
};

/** Ends the output for several protocols. The exit code is that of the worst result. */
export const showFuzzList = (command: Command, { results }: FuzzResults, isInterrupted: boolean): void => {
  const failed = results.filter(({ violations }) => violations.length > 0).map(({ protocol }) => protocol);
  const open = results.filter((result) => result.undecided > 0).map(({ protocol }) => protocol);
  if (failed.length > 0) command.log(failure(`failed: ${failed.join(", ")}`));
  else if (isInterrupted) command.log(`- interrupted at ${results.at(-1)!.protocol}`);
  else if (open.length > 0) command.log(`? not decided: ${open.join(", ")}`);
  else if (results.some(({ remarks }) => lacksEvidence(remarks)))
    command.log("! no violation found, but see the warnings above");
  else command.log(`${prose(noProof)}\n✓ no violation found in ${results.length} protocols`);
  if (process.exitCode !== notWritten) process.exitCode = exitCodeOf(failed.length > 0, isInterrupted, open.length > 0);
};

const exitCodeOf = (hasFailed: boolean, isInterrupted: boolean, isUndecided: boolean): number =>
  hasFailed ? violationFound : isInterrupted ? interrupted : isUndecided ? undecided : 0;

/** The remarks of short walks and of `exec:` nodes, which have no mode, say that too little was checked. The others say that progress was slow. */
const lacksEvidence = (remarks: FuzzResult["remarks"]): boolean =>
  remarks.some(({ mode }) => mode === "" || mode === "short");

/** A fix usually changes the run, but so may a change that only hides the bug. Only the same run earns a ✓. */
const nothingFound = ({ replayed, remarks }: FuzzResult): string => {
  if (lacksEvidence(remarks)) return "! no violation found, but see the warnings below";
  if (replayed === undefined || replayed.followed === true) return "✓ no violation found";
  const doubt =
    replayed.followed === false
      ? "this is not the saved run"
      : "the case records no requests, so this may not be the saved run";
  return `- no violation found, but ${doubt}. To confirm a fix, fuzz the protocol again`;
};

const showCoverage = (command: Command, { coverage, neverReached }: FuzzResult): void => {
  const reached = Object.entries(coverage).filter(([, { times }]) => times > 0);
  if (reached.length > 0) {
    const rows = reached.map(([state, { times, seeds }]) => [state, String(times), String(seeds)]);
    command.log(`\n${table(["rare state", "times", "seeds"], rows)}\n`);
  }
  if (neverReached.length > 0) command.log(prose(`rare states that no seed reached: ${neverReached.join("; ")}`));
};

const listed = (counts: Tally["faults"]): string =>
  Object.entries(counts)
    .map(([kind, count]) => `${count} ${kind}`)
    .join(", ") || "none";

const indented = (text: string): string =>
  text
    .split("\n")
    .map((line) => `  ${line}`)
    .join("\n");
