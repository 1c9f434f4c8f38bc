/**
 * Defines the coordinator's clock and its meters of the machine. In a paired run this freezes the cluster between its
 * time slices, and neither the clock nor the meters count that time.
 */
import type { MachineUsage } from "../../../cluster/measure/usage.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import { machineTime } from "../node/clock.ts";
import { threadCpu } from "../node/meter.ts";
import type { Phase } from "../node/phase.ts";
import type { Cluster } from "./cluster.ts";
import type { ThreadMeter } from "./compiler-watch.ts";
import { addUsage, machineMeter } from "./machine.ts";
import { SuspensionMeter } from "./suspension.ts";
import { sliceLength, type Slices } from "./time-slices.ts";
import type { Waiter } from "./waiter.ts";

/** `cpu` is the CPU time of the coordinator's thread, which mostly runs the checkers. */
export interface WindowUsage {
  readonly cpu: Micros;
  readonly machine: MachineUsage;
}

export class RunClock {
  readonly suspension = new SuspensionMeter();
  readonly #cluster: Cluster;
  readonly #waiter: Waiter;
  readonly #slices: Slices | undefined;
  readonly #untilFrozen: (frozen: ReadonlySet<number>) => Promise<void>;
  readonly #frozen = new Set<number>();
  /** This says when the last node froze. The cluster's time runs until then, so that no work is done off the clock. */
  #frozenAt: Micros = 0;
  #skipped: Micros = 0;
  /** Returns the usage of the measured window so far. It is null outside that window. */
  #readUsage: (() => WindowUsage) | null = null;

  constructor(
    cluster: Cluster,
    waiter: Waiter,
    slices: Slices | undefined,
    untilFrozen: (frozen: ReadonlySet<number>) => Promise<void>,
  ) {
    this.#cluster = cluster;
    this.#waiter = waiter;
    this.#slices = slices;
    this.#untilFrozen = untilFrozen;
  }

  get isFrozen(): boolean {
    return this.#frozen.size > 0;
  }

  get now(): Micros {
    return (this.isFrozen ? this.#frozenAt : machineTime()) - this.#skipped;
  }

  onFrozen(node: number, at: Micros): void {
    this.#frozen.add(node);
    this.#frozenAt = Math.max(this.#frozenAt, at);
  }

  /** Lets the cluster run in this phase until `isOver` is true or it has had `length`. */
  async run(phase: Phase, isOver: () => boolean, length: Micros, meter?: ThreadMeter): Promise<void> {
    if (this.#slices === undefined) return void (await this.#waiter.until(isOver, length));
    const began = this.now;
    // A slice that ended late shortens the next one, so that all clusters finish in the same round.
    const leftUntil = (due: Micros): Micros => Math.max(0, began + Math.min(due, length) - this.now);
    for (let due = sliceLength; ; due += sliceLength) {
      if ((await this.#waiter.until(isOver, leftUntil(due))) || due >= length) return;
      await this.nextSlice(phase, meter, () => leftUntil(due + sliceLength));
    }
  }

  /**
   * In a paired run, freezes the cluster until it gets a slice for this phase. That slice's `length` is known only once all nodes
   * have frozen. If it were too long, slowed nodes would sleep through the next freeze, while the others stand still.
   */
  async nextSlice(phase: Phase, meter?: ThreadMeter, length = () => sliceLength): Promise<void> {
    if (this.#slices === undefined) return;
    this.#cluster.tellAll!({ type: "freeze" });
    await this.#untilFrozen(this.#frozen);
    const usage = this.#readUsage?.();
    this.suspension.stop();
    const resumeMeter = meter?.pause();

    await this.#slices.next(phase);

    resumeMeter?.();
    this.suspension.start();
    if (usage !== undefined) this.openWindow(usage);
    this.#frozen.clear();
    this.#skipped += machineTime() - this.#frozenAt;
    this.#cluster.tellAll!({ type: "thaw", skipped: this.#skipped, length: length() });
  }

  openWindow(before?: WindowUsage): void {
    const [readMachine, cpu] = [machineMeter(), threadCpu()];
    this.#readUsage = () => ({
      cpu: (before?.cpu ?? 0) + threadCpu() - cpu,
      machine: before === undefined ? readMachine() : addUsage(before.machine, readMachine()),
    });
  }

  closeWindow(): WindowUsage {
    const usage = this.#readUsage!();
    this.#readUsage = null;
    return usage;
  }
}
