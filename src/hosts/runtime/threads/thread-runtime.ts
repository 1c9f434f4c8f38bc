/** The runtime of a node in a worker thread. Several nodes may share a thread, and each takes its own turns. */
import { parentPort } from "node:worker_threads";
import type { Micros } from "../../../sdk/core/ids.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { FrameHandler, FrameQueue } from "../../transport/frames.ts";
import { Inlet, Outlet } from "../../transport/link.ts";
import { Ring } from "../../transport/ring.ts";
import type { ControlMessage } from "../node/control.ts";
import { phase, type Phase } from "../node/phase.ts";
import type { NodeRuntime, NodeRole } from "../node/runtime.ts";
import { NodeProfile } from "../node/profile.ts";
import type { Report } from "../node/reports.ts";
import type { RunSettings } from "../node/settings.ts";
import { Shaping } from "../node/shaping.ts";
import { UsageMeter } from "../node/usage-meter.ts";
import { nodeName } from "../nodes.ts";
import { Signals } from "./signals.ts";
import type { ThreadClock } from "./thread-clock.ts";

/** The shared memory of a run, and the placement of its nodes. */
export interface Wiring {
  readonly signals: SharedArrayBuffer;
  /** The thread of each node. */
  readonly threads: readonly number[];
  /** `rings[from][to]` carries the frames of one link, and is null if there is no link. */
  readonly rings: readonly (readonly (SharedArrayBuffer | null)[])[];
}

export type ThreadControl =
  | ControlMessage
  /** A paused node neither receives nor sends. */
  | { readonly type: "pause" | "resume" };

export interface AddressedMessage {
  readonly node: number;
  readonly message: ThreadControl;
}

export interface NodeReport {
  readonly node: number;
  readonly report: Report;
}

export class ThreadRuntime implements NodeRuntime {
  now: Micros = 0;
  readonly node: number;
  readonly #clock: ThreadClock;
  readonly #signals: Signals;
  readonly #settings: RunSettings;
  readonly #inlets: readonly { readonly inlet: Inlet; readonly handle: FrameHandler }[];
  readonly #outlets: readonly (Outlet | null)[];
  readonly #meter: UsageMeter;
  readonly #profile: NodeProfile | null;
  #role!: NodeRole;
  /** This is null while no link is delayed or impaired. */
  #shaping: Shaping | null;
  #paused = false;
  #completed = 0;
  /** Requests that arrive during a pause wait for its end, as they would in a stopped process's socket. */
  readonly #waiting: ControlMessage[] = [];
  /** This is true if there was any input since the last turn. Timers do not count. */
  #hasInput = false;

  constructor(node: number, { signals, threads, rings }: Wiring, settings: RunSettings, clock: ThreadClock) {
    this.node = node;
    this.#clock = clock;
    this.#signals = new Signals(signals);
    this.#settings = settings;
    const doorbells = threads.map((thread) => this.#signals.doorbell(thread));
    this.#inlets = rings.flatMap((row, from) => {
      const memory = row[node]!;
      if (memory === null) return [];
      const handle: FrameHandler = (bytes, start, end) => {
        if (start < end) this.#role.receive(from, bytes, start, end);
        else this.#reconnected(from);
      };
      return [{ inlet: new Inlet(new Ring(memory), doorbells[from]!), handle }];
    });
    this.#outlets = rings[node]!.map((memory, to) =>
      memory === null ? null : new Outlet(new Ring(memory), doorbells[to]!),
    );
    this.#meter = new UsageMeter(
      () => this.cpu,
      () => clock.idle,
      false,
      clock,
    );
    this.#profile =
      settings.profile === null ? null : new NodeProfile(settings.profile, nodeName(node, new Layout(settings)));
    this.#shaping = settings.topology === null ? null : new Shaping(node, settings);
  }

  open(role: NodeRole): void {
    this.#role = role;
  }

  // --- NodeRuntime ---

  get cpu(): Micros {
    return this.#clock.cpuOf(this.node);
  }

  get scenario(): boolean {
    return this.#settings.faults !== null;
  }

  reaches(): boolean {
    return true;
  }

  isCut(node: number): boolean {
    return this.#shaping?.isCut(node) ?? false;
  }

  frames(to: number, site = 0): FrameQueue {
    return this.#shaping?.frames(to, site) ?? this.#direct(to);
  }

  /**
   * The report is sent at once, although the thread does not return to its event loop. No buffer is transferred, because V8
   * would from then on check each typed array of the thread for that.
   */
  report(report: Report): void {
    parentPort!.postMessage({ node: this.node, report } satisfies NodeReport, []);
  }

  progressed(completed: number): void {
    this.#signals.addCompleted(completed - this.#completed);
    this.#completed = completed;
  }

  // --- For the thread. ---

  enter(entered: Phase): void {
    this.now = this.#clock.now;
    this.#hasInput = true;
    this.#meter.enter(entered);
    this.#profile?.enter(entered);
    this.#shaping?.enter(entered);
    if (entered === phase.stop && this.#shaping !== null) this.report(this.#shaping.report());
    this.#role.enter(entered);
  }

  onControl(message: ThreadControl): void {
    this.#hasInput = true;
    switch (message.type) {
      case "pause":
      case "resume":
        this.#paused = message.type === "pause";
        for (const waiting of this.#waiting.splice(0)) this.onControl(waiting);
        return;
      case "transfer":
      case "snapshot":
      case "empty":
        if (this.#paused) return void this.#waiting.push(message);
        this.now = this.#clock.now;
        return this.#role.maintain?.(message);
      case "betray":
        if (this.#paused) return void this.#waiting.push(message);
        this.now = this.#clock.now;
        return this.#role.betray!(message.treachery);
      case "healthy":
        return this.#role.onHealth?.(message.healthy);
      case "handover":
        this.now = this.#clock.now;
        return this.#role.onHandover?.(message.lastWrites);
      case "members":
        if (this.#paused) return; // The operator will try another replica.
        this.now = this.#clock.now;
        return this.#role.onMembersRequest?.(message.change, message.group);
      case "move":
        if (this.#paused) return; // The order will be repeated.
        this.now = this.#clock.now;
        return this.#role.move?.(message.order);
      case "status":
        if (this.#paused) return;
        this.now = this.#clock.now;
        return this.#role.onStatusRequest?.();
      case "delays":
        this.#shaping ??= new Shaping(this.node, this.#settings);
        return this.#shaping.delayRequests(message.from, message.links);
      case "conditions":
        this.#shaping ??= new Shaping(this.node, this.#settings);
        for (const link of message.links) {
          if (!this.#shaping.impose(link)) continue;
          this.#direct(link.to).push(reconnectMark, 0);
          this.#reconnected(link.to);
        }
    }
  }

  /** Handles input, fires due timers and sends. Returns when the next turn is due if no input arrives before. */
  turn(): Micros {
    if (this.#paused) return Infinity;
    const began = this.#clock.now;
    this.now = began;
    for (const { inlet, handle } of this.#inlets) inlet.take(handle, this.#arrived);
    const role = this.#role;
    // The thread may have been woken for another node.
    if (this.#hasInput || this.now >= this.#next) {
      this.#hasInput = false;
      if (role.precise === true) this.now = this.#clock.now;
      role.timers.fire(this.now, this.#fire);
      role.endTurn();
      this.#shaping?.flush(this.#clock.now, this.#direct, overfull);
      for (const outlet of this.#outlets) outlet?.flush();
      this.#clock.tookTurn(this.node, this.#clock.now - began);
    } else for (const outlet of this.#outlets) outlet?.flush(); // A full ring may have room again.
    return this.#next;
  }

  async reportUsage(): Promise<void> {
    await this.#meter.caughtUp();
    this.report(this.#meter.report());
  }

  // --- Helpers. ---

  get #next(): Micros {
    return Math.min(this.#role.timers.next, this.#shaping?.next ?? Infinity);
  }

  // The clock is read again for input that arrived after the turn began. Otherwise latencies would seem too short.
  readonly #arrived = (): void => {
    this.now = this.#clock.now;
    this.#hasInput = true;
  };

  readonly #fire = (timer: number): void => this.#role.timer(timer);

  readonly #direct = (to: number): FrameQueue => this.#outlets[to]!.frames;

  #reconnected(node: number): void {
    this.#role.linked?.(node, false);
    this.#role.linked?.(node, true);
  }
}

/** An empty frame marks the end of a cut. Frames before it may have been lost, and those after it are complete. */
const reconnectMark = new Uint8Array(0);

/** A link between threads has no connection that could be closed, so the run fails. */
const overfull = (to: number, reason: string): never => {
  throw new Error(`the link to node ${to} is overfull: ${reason}`);
};
