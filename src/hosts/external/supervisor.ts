/**
 * A process that starts the programs of an external system, and kills them when its parent is gone for any reason,
 * which closes its IPC channel. It takes `SupervisorCommand` messages, and sends `Ended` messages.
 */
import { spawn, type ChildProcess } from "node:child_process";
import type { Program } from "./programs.ts";

export interface SupervisorCommand {
  readonly program: number;
  /** If this is given, the program is started. */
  readonly start?: Program;
  readonly signal?: "SIGKILL" | "SIGSTOP" | "SIGCONT";
}

export interface Ended {
  readonly program: number;
  /** How the program ended, with its last line of output. */
  readonly how: string;
}

const running = new Map<number, ChildProcess>();

const start = (program: number, { file, args, env }: Program): void => {
  // The program gets its own process group, because a terminal sends Ctrl-C to the whole foreground group.
  const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"], env, detached: true });
  let last = "";
  for (const output of [child.stdout, child.stderr])
    output.setEncoding("utf8").on("data", (text: string) => (last = text.trimEnd().split("\n").at(-1) || last));
  const end = (how: string): void => {
    running.delete(program);
    if (process.connected) process.send!({ program, how: last === "" ? how : `${how}: ${last}` } satisfies Ended);
    else if (running.size === 0) process.exit();
  };
  running.set(program, child);
  child.once("error", (error) => end(error.message));
  child.once("close", (code, signal) => end(signal === null ? `exit code ${code}` : `ended by ${signal}`));
};

/** Signals the whole process group, because the program may be a script that starts the member. */
const signalAll = (child: ChildProcess | undefined, signal: NodeJS.Signals): void => {
  try {
    if (child?.pid !== undefined) process.kill(-child.pid, signal);
  } catch {
    // It has ended meanwhile.
  }
};

process.on("message", ({ program, start: started, signal }: SupervisorCommand) => {
  if (started !== undefined) start(program, started);
  if (signal !== undefined) signalAll(running.get(program), signal);
});

process.on("disconnect", () => {
  if (running.size === 0) process.exit();
  for (const child of running.values()) signalAll(child, "SIGKILL");
});

// Only the closing of the channel ends the supervisor, because its parent may have work to finish after Ctrl-C.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
