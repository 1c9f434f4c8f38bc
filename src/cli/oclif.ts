/** Runs one command with oclif, which parses its flags and generates its help. */
import { fileURLToPath } from "node:url";
import { Config } from "@oclif/core/config";
import { run } from "@oclif/core/run";
import { settings } from "@oclif/core/settings";
import { releaseFolders } from "../bench/run/claims.ts";
import { concealedIn, forgetPasswords } from "../hosts/external/passwords.ts";
import { watchMachine } from "../hosts/runtime/tuning/scheduling.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));

/** `name` must be an existing command. */
export const runCommand = async (name: string, args: string[]): Promise<void> => {
  watchMachine();
  settings.enableAutoTranspile = false; // oclif would look for a TypeScript loader; Node needs none
  await import("../../bin/register.js"); // our modules load faster with its hooks
  const config = await Config.load({ root, ignoreManifest: true, userPlugins: false });
  forgetPasswords();
  await run([name, ...concealedIn(joinLists(args))], config).finally(releaseFolders);
};

/** Rejoins a flag's list that the shell has split because it was typed with spaces, as in `--vary clients=1, 2, 4`. */
export const joinLists = (args: readonly string[]): string[] => {
  const joined: string[] = [];
  for (const word of args) {
    const [flag, value] = [joined.at(-2), joined.at(-1)];
    const continues = flag?.startsWith("-") && (value!.endsWith(",") || word.startsWith(",")) && !/^-|=/.test(word);
    joined.push(continues === true ? joined.pop()! + word : word);
  }
  return joined;
};
