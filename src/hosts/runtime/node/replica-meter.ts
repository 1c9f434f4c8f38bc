/**
 * The meter of a node with replicas. In a run with a scenario it also reports, periodically, how far the node has
 * executed and how much it sends to each peer.
 */
import { millisecond, type Micros, type ReplicaId } from "../../../sdk/core/ids.ts";
import { Meter } from "./meter.ts";
import type { NodeRuntime } from "./runtime.ts";

/** The time between two reports. */
const interval: Micros = 50 * millisecond;

export class ReplicaMeter extends Meter {
  readonly #runtime: Pick<NodeRuntime, "now" | "report" | "scenario">;
  readonly #executedCommands: () => number;
  readonly #replicas: number;
  /** The bytes sent to each node since the last report. */
  #sent: number[] = [];
  /** The time of the next report, or Infinity if there is none. */
  #due: Micros = Infinity;

  constructor(
    replicas: number,
    runtime: Pick<NodeRuntime, "cpu" | "now" | "report" | "scenario">,
    executedCommands: () => number,
  ) {
    super(replicas, runtime);
    this.#replicas = replicas;
    this.#runtime = runtime;
    this.#executedCommands = executedCommands;
  }

  override open(): void {
    super.open();
    if (this.#runtime.scenario !== true) return;
    this.#begin();
    this.#due = this.#runtime.now;
  }

  override close(): void {
    super.close();
    if (this.#due < Infinity) this.#report();
    this.#due = Infinity;
  }

  override sent(to: ReplicaId, bytes: number): void {
    super.sent(to, bytes);
    if (this.#due < Infinity) this.#sent[to]! += bytes;
  }

  override endTurn(): void {
    super.endTurn();
    if (this.#runtime.now >= this.#due) this.#report();
  }

  #begin(): void {
    this.#sent = Array.from({ length: this.#replicas }, () => 0);
  }

  #report(): void {
    this.#runtime.report({ type: "reached", executedCommands: this.#executedCommands(), sent: this.#sent });
    this.#begin();
    this.#due = this.#runtime.now + interval;
  }
}
