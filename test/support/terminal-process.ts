/** This is the process of terminal.ts. It runs each command that it receives, and replies with the exit code. */
import { once, setMaxListeners } from "node:events";
import { flushCompileCache, registerHooks } from "node:module";
import { main } from "../../src/cli/main.ts";
import { launcher, type CommandOptions } from "./command.ts";

const home = new URL("../../", import.meta.url).href;
/** These are the modules from outside the repository that the present command has loaded. */
const plugins: string[] = [];

registerHooks({
  resolve(specifier, context, next) {
    const isPool = specifier === "piscina" && context.parentURL?.startsWith(`${home}src/`);
    return next(isPool ? `${home}test/support/kept-pool.ts` : specifier, context);
  },
  load(url, context, next) {
    if (url.startsWith("file:") && !url.startsWith(home)) plugins.push(url);
    return next(url, context);
  },
});

// Each command adds its listeners, because it expects to be the only one.
setMaxListeners(0, process, process.stdout, process.stderr);

const run = async ({ words, cwd, options }: { words: string[]; cwd: string; options?: CommandOptions }) => {
  process.chdir(cwd);
  process.argv = [process.execPath, launcher, ...words];
  process.exitCode = undefined;
  // Tests look for whole sentences and rows, so only the help and the lists are wrapped.
  const isHelp = words.length === 0 || words.some((word) => ["--help", "-h", "help", "list", "--list"].includes(word));
  process.stdout.columns = isHelp ? 80 : Infinity;
  // A command is over when a process of its own would exit, so one that leaves a timer or a thread behind hangs here too.
  process.channel!.unref();
  const windows = options && (await import("./late-windows.ts"));
  windows?.waitFor(options);
  await main(words);
  windows?.waitFor({});
  setImmediate(() => {}); // `main` may itself have returned during a beforeExit
  await once(process, "beforeExit");
  process.channel!.ref();
  flushCompileCache();
  process.stdout.write("\0");
  process.stderr.write("\0");
  process.send!({ code: process.exitCode ?? 0, plugins: plugins.splice(0) });
};

process.on("message", (command) => void run(command));
process.on("disconnect", () => process.exit());
