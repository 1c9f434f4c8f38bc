/**
 * The runtime of the clients of an external system. They run in the coordinator's process, with one turn for each
 * reply.
 */
import type { Micros, ReplicaId } from "../../../sdk/core/ids.ts";
import type { ClientsHost } from "./clients-host.ts";
import { Alarm } from "./alarm.ts";
import { threadCpu } from "./meter.ts";
import { UsageMeter } from "./usage-meter.ts";
import { phase, type Phase } from "./phase.ts";
import type { NodeRuntime } from "./runtime.ts";
import type { Report } from "./reports.ts";

export class ClientsRuntime implements Omit<NodeRuntime, "frames"> {
  now: Micros = 0;
  completed = 0;
  readonly reaches: (member: ReplicaId) => boolean;
  readonly report: (report: Report) => void;
  readonly #began = performance.now();
  readonly #meter = new UsageMeter(threadCpu, () => performance.eventLoopUtilization().idle * 1000, false);
  #clients: ClientsHost | null = null;
  #inTurn = false;
  #alarm: NodeJS.Timeout | undefined;
  #alarmAt: Micros = Infinity;
  #preciseAlarm: Alarm | null = null;

  constructor(reaches: (member: ReplicaId) => boolean, report: (report: Report) => void) {
    this.reaches = reaches;
    this.report = report;
  }

  open(clients: ClientsHost): void {
    this.#clients = clients;
  }

  progressed(completed: number): void {
    this.completed = completed;
  }

  enter(entered: Phase): void {
    this.#meter.enter(entered);
    if (entered === phase.stop) this.report(this.#meter.report());
    this.turn((clients) => clients.enter(entered));
  }

  get cpu(): Micros {
    return threadCpu();
  }

  /** Runs `input` in a new turn, or as part of the turn that is in progress. */
  turn(input: (clients: ClientsHost) => void): void {
    const clients = this.#clients;
    if (clients === null) return;
    if (this.#inTurn) return input(clients);
    this.#inTurn = true;
    this.now = this.clock();
    input(clients);
    clients.timers.fire(this.now, (timer) => clients.timer(timer));
    clients.endTurn();
    this.#inTurn = false;
    const { next } = clients.timers;
    if (clients.precise) this.#setPreciseAlarm(next);
    else this.#setAlarm(next);
  }

  close(): void {
    clearTimeout(this.#alarm);
    void this.#preciseAlarm?.close();
    this.#clients = null;
  }

  #setPreciseAlarm(at: Micros): void {
    if (at === Infinity) return;
    this.#preciseAlarm ??= new Alarm(
      () => this.clock(),
      () => this.turn(() => {}),
    );
    this.#preciseAlarm.set(at);
  }

  /** Keeps one Node timer, for the earliest deadline. */
  #setAlarm(at: Micros): void {
    if (at === Infinity || this.#alarmAt <= at) return;
    clearTimeout(this.#alarm);
    this.#alarmAt = at;
    this.#alarm = setTimeout(
      () => {
        this.#alarmAt = Infinity;
        this.turn(() => {});
      },
      Math.max(0, Math.ceil((at - this.clock()) / 1000)),
    );
  }

  clock(): Micros {
    return Math.floor((performance.now() - this.#began) * 1000);
  }
}
