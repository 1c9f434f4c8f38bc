/** Handles the ways in which a command that fills a result folder can end: complete, interrupted or failed. */
import { relative } from "node:path";
import { NodeFailure } from "../hosts/exec/outcome.ts";
import { UsageError } from "../sdk/core/errors.ts";
import { RunFailure } from "../bench/run/job.ts";
import type { ResultFolder } from "../bench/run/result-folder.ts";
import { blamesDisk } from "../bench/analysis/accidents.ts";
import type { Command } from "./command.ts";
import type { ProgressLine } from "./progress.ts";
import { checkFailed, interrupted, nodeFiles } from "./show-results.ts";
import { badUsage, isRefusalToWrite, notWritten, reportError } from "./errors.ts";

/**
 * Runs `work`, which resolves to whether it finished. If a run fails, this reports it and keeps the earlier results. If
 * Ctrl-C or a `UsageError` comes before any result, it removes the folder, and rethrows the error.
 */
export const intoFolder = async (
  command: Command,
  folder: ResultFolder,
  line: ProgressLine,
  work: () => Promise<boolean>,
): Promise<void> => {
  try {
    await fill(command, folder, line, work);
  } catch (error) {
    if (!isRefusalToWrite(error)) throw error;
    process.exitCode = reportError(error);
  }
};

const fill: typeof intoFolder = async (command, folder, line, work) => {
  try {
    if (await work()) {
      folder.complete();
    } else {
      process.exitCode = interrupted;
      const { runs, sweep } = folder.result;
      line.clear();
      // A script may pass the folder that it has named to --resume.
      if (runs.length > 0 || (sweep !== undefined && folder.isNamed)) folder.writeResults();
      else discardInterrupted(command, folder);
    }
  } catch (error) {
    line.clear();
    if (!(error instanceof RunFailure)) throw error;
    if (error.cause instanceof UsageError && folder.result.runs.length === 0) {
      folder.discard();
      throw error.cause;
    }
    if (blamesDisk(error.message)) process.exitCode = notWritten;
    else if (process.exitCode !== checkFailed)
      process.exitCode = error.cause instanceof UsageError ? badUsage : checkFailed;
    command.logToStderr(error.report);
    folder.writeResults();
    if (error.cause instanceof NodeFailure)
      command.logToStderr(
        nodeFiles(folder.keepLogs(error.cause.logs), relative(process.cwd(), folder.path)).join("\n"),
      );
  }
  line.clear();
};

export const discardInterrupted = (command: Command, folder: ResultFolder): void => {
  folder.discard();
  command.logToStderr("paxbench: interrupted before there was a result: nothing is kept");
};
