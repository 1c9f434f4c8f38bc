/** The clock of one thread. It also divides the thread's CPU time among the nodes that share it. */
import type { Micros } from "../../../sdk/core/ids.ts";
import { NodeClock } from "../node/clock.ts";
import { threadCpu } from "../node/meter.ts";

export class ThreadClock extends NodeClock {
  /** How long the thread has slept. */
  idle: Micros = 0;
  /** The duration of each node's turns since the last `apportionCpu`. */
  readonly #turns = new Map<number, Micros>();
  readonly #cpu = new Map<number, Micros>();
  #apportioned = threadCpu();

  constructor(nodes: readonly number[]) {
    super();
    for (const node of nodes) {
      this.#turns.set(node, 0);
      this.#cpu.set(node, 0);
    }
  }

  tookTurn(node: number, duration: Micros): void {
    this.#turns.set(node, this.#turns.get(node)! + duration);
  }

  /**
   * The system counts CPU time by thread. This divides it among the nodes in proportion to the duration of their turns.
   */
  apportionCpu(): void {
    const cpu = threadCpu();
    const used = cpu - this.#apportioned;
    const all = [...this.#turns.values()].reduce((sum, duration) => sum + duration, 0);
    for (const [node, duration] of this.#turns) {
      this.#cpu.set(node, this.#cpu.get(node)! + used * (all === 0 ? 1 / this.#turns.size : duration / all));
      this.#turns.set(node, 0);
    }
    this.#apportioned = cpu;
  }

  /** Returns the node's CPU time up to the last `apportionCpu`. */
  cpuOf(node: number): Micros {
    return this.#cpu.get(node)!;
  }
}
