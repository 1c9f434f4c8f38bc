import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

export const launcher = fileURLToPath(new URL("../../bin/run.js", import.meta.url));

export interface Ended {
  /** Or the signal that ended it, so that a test that fails on it says which. */
  readonly code: number | NodeJS.Signals;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  /** The window of each live run lasts its `--duration`, and longer until it has this many replies. */
  readonly replies?: number;
  /** The window also lasts until this file exists in the command's folder, and only later replies count. */
  readonly afterFile?: string;
  /** The fixed warm-up of an unpaired run lasts until it has this many replies, so that a fault finds data. */
  readonly repliesInWarmup?: number;
}

/** Returns the option of Node that applies `options` to a command in a process of its own. */
export const waitingFor = (options: CommandOptions): string =>
  `--import=${import.meta.resolve("./late-windows-preload.ts")}?options=${encodeURIComponent(JSON.stringify(options))}`;

/** This option of Node makes a command show its progress, as if stderr were a terminal. */
export const showingProgress =
  "--import=data:text/javascript,Object.assign(process.stderr, { isTTY: true, getWindowSize: () => [80, 24] })";

/** Runs this Node on `args` in the folder `cwd`. `interrupt`: Ctrl-C after so many ms, or once it answers true. */
export const runNode = async (
  args: readonly string[],
  cwd: string,
  interrupt?: number | (() => boolean),
): Promise<Ended> => {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, NO_COLOR: "1" } });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const began = performance.now();
  const due = (): boolean =>
    typeof interrupt === "number" ? performance.now() - began >= interrupt : (interrupt?.() ?? false);
  const timer = setInterval(() => {
    if (!due()) return;
    clearInterval(timer);
    child.kill("SIGINT");
  }, 5);
  const code = await new Promise<number | NodeJS.Signals>((resolve) =>
    child.on("close", (status, signal) => resolve(signal ?? status!)),
  );
  clearInterval(timer);
  return { code, stdout, stderr };
};

/** Exit code 3 also means that requests never got a reply, or that the replies stopped. A repeat would hide such a bug. */
const wasTooShort = ({ code, stdout }: Ended): boolean =>
  code === 3 &&
  /a\s+longer\s+--duration/.test(stdout) &&
  !/stopped for good|during the measurement; (?!none was sent|try a longer)/.test(stdout);

/** On a busy machine, a short live run may send no request in its window, or get its replies later. Then it is repeated, at most twice. */
export const untilMeasured = async (run: () => Promise<Ended>): Promise<Ended> => {
  let ended = await run();
  for (let repeats = 0; wasTooShort(ended) && repeats < 2; repeats++) ended = await run();
  return ended;
};
