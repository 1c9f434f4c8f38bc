/** The entry point of the command line: dispatches to a command, and turns errors into messages and exit codes. */
import { userInfo } from "node:os";
import { concealedIn, stackWithoutPasswords } from "../hosts/external/passwords.ts";
import { writeToStderr } from "../hosts/plugins/worker-console.ts";
import { UsageError } from "../sdk/core/errors.ts";
import { namesHarness, OutOfMemoryError, uncaughtInPlugin } from "../sdk/core/thrown.ts";
import { onNotice } from "../sdk/text/notices.ts";
import { help, versions } from "./help.ts";
import { guardOutput, isOutputError } from "./output.ts";
import { summaries } from "./summaries.ts";
import { badUsage, defect, oneLine, printNotice, reportError, wrapped } from "./errors.ts";

/** The real `process.exit`. The plug-in loader temporarily replaces it with one that throws. */
const exit = process.exit.bind(process);

/** Runs one command line. It sets `process.exitCode` instead of exiting, so that pending output is never cut off. */
export async function main(argv: string[]): Promise<void> {
  guardOutput();
  process.on("uncaughtException", onUncaught);
  onNotice(printNotice);
  try {
    await dispatch(argv);
  } catch (error) {
    process.exitCode = reportError(error);
  }
}

async function dispatch([name = "--help", ...rest]: string[]): Promise<void> {
  if (["--version", "-v", "version"].includes(name)) return console.log(versions);
  if (["--help", "-h", "help"].includes(name)) {
    const command = rest.find((word) => word !== "help" && !word.startsWith("-"));
    return command === undefined ? console.log(help()) : dispatch([command, "--help"]);
  }
  // This is `directNode`, whose module no other command needs.
  if (name === "--node-of-run" && process.connected) {
    await import("../../bin/register.js");
    return (await import("./direct-node.ts")).serveDirectly();
  }
  if (!Object.hasOwn(summaries, name)) {
    const [first, ...others] = concealedIn([name, ...rest]);
    throw new UsageError((await import("./misplaced-names.ts")).unknownCommand(first!, others));
  }
  standInForAccount();
  const { runCommand } = await import("./oclif.ts"); // lazy: the overview does not need it
  await runCommand(name, rest);
}

/** oclif fails without these variables if the user has no account, as under `docker run --user`. */
function standInForAccount(): void {
  try {
    userInfo();
  } catch {
    process.env["SHELL"] ||= "/bin/sh";
    process.env["HOME"] ||= "/";
  }
}

/** Handles an uncaught exception. If none of our files is on the stack, it came from a plug-in's timer or promise. */
function onUncaught(error: unknown): void {
  if (isOutputError(error)) return;
  if (error instanceof OutOfMemoryError) {
    writeToStderr(Buffer.from(`${wrapped(`paxbench: ${error.message}`)}\n`));
    exit(defect);
  }
  const stack = stackWithoutPasswords((error instanceof Error ? error.stack : undefined) ?? String(error));
  const ours = namesHarness(stack);
  const line = `paxbench: ${oneLine(uncaughtInPlugin(stack))}`;
  writeToStderr(Buffer.from(`${ours ? stack : wrapped(line)}\n`));
  exit(ours ? defect : badUsage);
}
