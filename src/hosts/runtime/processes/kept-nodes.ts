/**
 * Keeps the processes of a cluster from one run to the next, because V8 takes seconds to compile their code. Each run
 * has new nodes in them, with new connections and an empty store, so it is checked like any other.
 */
import type { Child } from "../../supervisor/child.ts";
import { sendStart, startNode, type Ended, type Launch } from "./node-process.ts";

export class KeptNodes {
  readonly #children = new Map<number, Child>();
  /** These are the present run's listeners. */
  readonly #ended = new Map<number, Ended>();
  #hasCompiled = false;

  get areWarm(): boolean {
    return this.#hasCompiled && this.#children.values().every(({ hasEnded }) => !hasEnded);
  }

  /** This is true if the processes have had only runs that did not wait for the compiler. */
  get areRehearsed(): boolean {
    return this.#children.size > 0 && !this.#hasCompiled;
  }

  /** See `startNode`. The launch must be a direct one. */
  start(node: number, launch: Launch, ended: Ended, tuning: boolean): Child {
    this.#ended.set(node, ended);
    let child = this.#children.get(node);
    if (child?.hasEnded === false) sendStart(child, launch.direct!);
    else child = startNode(launch, (...how) => this.#ended.get(node)?.(...how), tuning);
    this.#children.set(node, child);
    return child;
  }

  /** Ends the run's nodes, and leaves their processes idle. `hasCompiled` says whether its warm-up waited for the compiler. */
  release(hasCompiled: boolean): void {
    this.#hasCompiled = hasCompiled;
    this.#ended.clear();
    for (const child of this.#children.values()) {
      child.process.removeAllListeners("error");
      sendStart(child, null);
    }
  }

  async end(): Promise<void> {
    await Promise.all(this.#children.values().map((child) => child.end()));
  }
}
