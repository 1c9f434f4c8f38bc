/** Takes a `paxbench` command as far as it goes before any work starts, to find out whether it would exit with 2. */
import { Socket } from "node:net";
import { Config } from "@oclif/core/config";
import { vi } from "vitest";
import { UsageError } from "paxbench";
import commands from "../../src/cli/commands/index.ts";
import { oneLine } from "../../src/cli/errors.ts";
import { readCluster } from "../../src/bench/plan/cluster/cluster-file.ts";
import { wantedGroupOf, wantedMembersOf } from "../../src/bench/plan/cluster/wanted-members.ts";
import { wantedMoveOf } from "../../src/extras/serve/plan/wanted-move.ts";
import { protocolSuite } from "../../src/extras/testing/suite.ts";
import { root } from "./markdown.ts";
import { parseSettings } from "../../src/sdk/core/setting.ts";

const config = await Config.load({ root, ignoreManifest: true, userPlugins: false });

/** These commands read what an earlier command has written, so they can only be parsed. */
const readsResults = (name: string, words: readonly string[]): boolean =>
  ["check", "compare", "report"].includes(name) || words.some((word) => ["--resume", "--case"].includes(word));

/** A long command registers a handler for Ctrl-C when its plan is complete. The planner throws this in its place. */
const planned = new Error("the command has been planned");

interface Parsed {
  readonly argv: string[];
  readonly flags: {
    cluster: string;
    partition: string;
    manager: boolean;
    protocol: string;
    only: string;
    set: string[];
  };
}

/** Runs the command in this process, without output. With `parseOnly` it returns the parsed flags and arguments. */
const start = (name: string, words: readonly string[], parseOnly: boolean): Promise<Parsed> => {
  const command = commands[name as keyof typeof commands];
  class Silent extends command {
    static id = name;
    log() {}
    logToStderr() {}
    logJson() {}
    run() {
      return parseOnly ? this.parse(command) : super.run();
    }
  }
  return new Silent([...words], config)["_run"]();
};

const plan = async (name: string, words: readonly string[], parseOnly: boolean): Promise<void> => {
  const { argv, flags } = await start(name, words, true);
  if (parseOnly || readsResults(name, words)) return;
  // These commands begin their work without a handler for Ctrl-C, so their planning is repeated here.
  if (name === "members") {
    const cluster = await readCluster(flags.cluster, flags.discovery !== undefined);
    await wantedMembersOf(argv, cluster, wantedGroupOf(flags, cluster));
  } else if (name === "partitions") {
    await wantedMoveOf(argv, await readCluster(flags.cluster));
  } else if (name === "client" || name === "snapshot") {
    await readCluster(flags.cluster);
  } else if (name === "test") {
    const suite = await protocolSuite(flags.protocol, { options: Object.fromEntries(parseSettings(flags.set)) });
    if (!suite.some((each) => each.name.includes(flags.only))) throw new UsageError(`--only ${flags.only}: no case`);
  } else {
    // The plan would contact the hosts that `--endpoints` names.
    const offline = words.filter((word, index) => word !== "--endpoints" && words[index - 1] !== "--endpoints");
    await start(name, offline, false);
  }
};

/** Returns the message with which the command would exit with 2 in this folder, or null. It opens no connection. */
export const refusalOf = async (
  [name = "", ...words]: readonly string[],
  folder: string,
  parseOnly = false,
): Promise<string | null> => {
  if (!Object.hasOwn(commands, name)) return `no command ${name}`;
  if (words.includes("--help")) return null;
  const on = process.on.bind(process);
  const spies = [
    vi.spyOn(process, "on").mockImplementation((event, listener) => {
      if (event === "SIGINT") throw planned;
      return on(event, listener);
    }),
    vi.spyOn(Socket.prototype, "connect").mockImplementation(() => {
      throw new Error(`paxbench ${name} opens a connection while it plans`);
    }),
  ];
  const before = process.cwd();
  process.chdir(folder);
  try {
    await plan(name, words, parseOnly);
    return null;
  } catch (error) {
    if (error === planned) return null;
    if (error instanceof UsageError || (error instanceof Error && "oclif" in error)) return oneLine(error.message);
    throw error;
  } finally {
    process.chdir(before);
    for (const spy of spies) spy.mockRestore();
  }
};
