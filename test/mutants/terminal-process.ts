/** The process of terminal.ts. It runs each command line that it receives, and replies with the exit code and the output. */
import { setMaxListeners } from "node:events";
import { main } from "../../src/cli/main.ts";

// Each command adds its listeners, because it expects to be the only one.
setMaxListeners(0, process, process.stdout, process.stderr);

const run = async (words: string[]): Promise<void> => {
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    process[name].write = (text) => {
      output[name] += String(text);
      return true;
    };
  process.exitCode = 0;
  await main(words);
  process.send!({ code: process.exitCode, ...output });
};

process.on("message", (words: string[]) => void run(words));
