/** Wraps one child process, which does not outlive this process. All signals to nodes are sent from here. */
import type { ChildProcess } from "node:child_process";
import { graceSeconds, guard } from "./guardian.js";

/**
 * Our `own` nodes end by themselves when their IPC channel closes. A `foreign` program must be spawned `detached`: its
 * whole process group gets each signal, because it may be a script that starts the node.
 */
type Kind = "own" | "foreign";

export class Child<Process extends ChildProcess = ChildProcess> {
  readonly process: Process;
  hasEnded = false;
  isPaused = false;
  wasKilled = false;
  readonly #kind: Kind;
  /** This is undefined if the process could not be started. */
  readonly #target: number | undefined;
  /** The rest of a process group may run for as long as its pipes are open. A failed start has no `exit` either. */
  readonly #lastEvent: "exit" | "close";

  constructor(process: Process, kind: Kind) {
    const { pid } = process;
    this.process = process;
    this.#kind = kind;
    this.#lastEvent = kind === "own" && pid !== undefined ? "exit" : "close";
    this.onceEnded(() => (this.hasEnded = true));
    if (pid === undefined) return;
    this.#target = kind === "own" ? pid : -pid;
    this.onceEnded(guard(this.#target, kind === "own" ? "gracefully" : "now"));
  }

  onceEnded(then: () => void): void {
    if (this.hasEnded) then();
    else this.process.once(this.#lastEvent, then);
  }

  kill(): void {
    this.wasKilled = true;
    this.#signal("SIGKILL");
  }

  pause(): void {
    this.isPaused = true;
    this.#signal("SIGSTOP");
  }

  resume(): void {
    this.isPaused = false;
    this.#signal("SIGCONT");
  }

  /** Ends the process as the guardian would, and resolves when it has ended. */
  async end(): Promise<void> {
    if (this.#kind === "foreign") this.kill();
    else {
      this.resume(); // A paused node would not notice the disconnect.
      if (this.process.connected) this.process.disconnect();
      const timer = setTimeout(() => this.kill(), graceSeconds * 1000);
      this.onceEnded(() => clearTimeout(timer));
    }
    await new Promise<void>((resolve) => this.onceEnded(resolve));
  }

  #signal(signal: NodeJS.Signals): void {
    try {
      if (this.#target !== undefined && !this.hasEnded) process.kill(this.#target, signal);
    } catch {
      // It has ended meanwhile.
    }
  }
}
