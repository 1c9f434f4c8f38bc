/** Starts, kills, pauses and restarts the processes of a cluster's nodes. A node never has two at once. */
import type { Child } from "./child.ts";

export class Supervisor {
  readonly #start: (node: number) => Child;
  readonly #children = new Map<number, Child>();
  /** These nodes will be started as soon as their process has ended. */
  readonly #restarting = new Set<number>();
  #isEnding = false;

  constructor(nodes: Iterable<number>, start: (node: number) => Child) {
    this.#start = start;
    for (const node of nodes) this.#children.set(node, start(node));
  }

  /** Returns the latest process of each node. */
  get children(): ReadonlyMap<number, Child> {
    return this.#children;
  }

  /** This also cancels a restart that is still waiting. */
  kill(node: number): void {
    this.#restarting.delete(node);
    this.#children.get(node)!.kill();
  }

  /** Starts the node once its process has ended, and then calls `started`. */
  restart(node: number, started?: () => void): void {
    this.#restarting.add(node);
    this.#children.get(node)!.onceEnded(() => {
      if (this.#isEnding || !this.#restarting.delete(node)) return;
      this.#children.set(node, this.#start(node));
      started?.();
    });
  }

  pause(node: number): void {
    this.#children.get(node)!.pause();
  }

  resume(node: number): void {
    this.#children.get(node)!.resume();
  }

  /** Resolves when all processes have ended. None is started afterwards. */
  async end(): Promise<void> {
    this.#isEnding = true;
    await Promise.all([...this.#children.values()].map((child) => child.end()));
  }
}
