/** Runs the programs of an external system through a supervisor process, so that they never outlive this process. */
import { fork, type ChildProcess } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Ended, SupervisorCommand } from "./supervisor.ts";

export interface Program {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

export class Programs {
  readonly #programs: readonly Program[];
  readonly #supervisor: ChildProcess;
  readonly #gone: Promise<unknown>;
  readonly #running = new Set<number>();
  readonly #events = new EventEmitter();

  /** Calls `ended` whenever a program ends, for any reason, and `failed` if the supervisor fails. */
  constructor(
    programs: readonly Program[],
    ended: (program: number, how: string) => void,
    failed: (reason: Error) => void,
  ) {
    this.#programs = programs;
    this.#supervisor = fork(fileURLToPath(new URL("./supervisor.ts", import.meta.url)), {
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#gone = new Promise((resolve) => this.#supervisor.once("exit", resolve));
    this.#supervisor.on("message", ({ program, how }: Ended) => {
      this.#running.delete(program);
      ended(program, how);
      this.#events.emit("ended");
    });
    this.#supervisor.once("error", failed);
    this.#supervisor.once("exit", (code) => {
      if (code !== 0) failed(new Error(`the process that started it ended early, with exit code ${code}`));
    });
    for (const program of programs.keys()) void this.start(program);
  }

  /** Starts a program. If it is still running, this first waits until it has ended. */
  async start(program: number): Promise<void> {
    while (this.#running.has(program)) await once(this.#events, "ended");
    this.#running.add(program);
    this.#send({ program, start: this.#programs[program]! });
  }

  signal(program: number, signal: NonNullable<SupervisorCommand["signal"]>): void {
    this.#send({ program, signal });
  }

  /** Ends all programs, and resolves when they have ended. */
  async end(): Promise<void> {
    if (this.#supervisor.connected) this.#supervisor.disconnect();
    await this.#gone;
  }

  #send(command: SupervisorCommand): void {
    if (this.#supervisor.connected) this.#supervisor.send(command);
  }
}
