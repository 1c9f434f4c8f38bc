/**
 * Follows the cause of every step of a simulation. Whatever delays a step, such as a link, a disk or an inbox, keeps the
 * present cause and resumes it later. Nothing here changes the run.
 */
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { CommandId } from "../../../sdk/core/command.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import type { Request } from "../../../sdk/core/request.ts";
import { type Actor, EventQueue } from "../event-queue.ts";
import type { Cargo, Contents } from "./cargo.ts";
import { type Cause, chainTo, type Operation, type Place } from "./cause.ts";
import { Explainer } from "./explanation.ts";

/** Makes a delay the cause of what follows. */
export type Resume = () => void;

export interface HeldTimer extends Required<Pick<Cause, "name" | "owners" | "isTimeout">> {
  readonly parent: Cause;
  readonly deadline: Micros;
}

/** A message waits for its link for `queued` µs, and is at its receiver at `arrival`. */
export interface Trip {
  readonly to: Place;
  readonly queued: Micros;
  readonly arrival: Micros;
}

/** A sync of a disk, and the end of the one before it. */
interface Sync {
  readonly after: Micros;
  readonly start: Micros;
  readonly end: Micros;
}

/** Heartbeats cause each other for ever, and an operation may never end, so chains and visits have a limit. */
const longestChain = 2048;
const mostVisits = 512;

const none: readonly Operation[] = [];

/** It is also the simulation's queue, because an event has no cause unless it resumes one. */
export class Causes extends EventQueue {
  readonly explainer = new Explainer();
  readonly cargo: readonly Cargo[];
  #current: Cause | null = null;
  /** The causes that the present event has resumed. */
  #entered: Cause[] = [];
  #order = 0;
  /** The open operation of each client. */
  readonly #open = new Map<Place, Operation>();
  /** When the present turn will end, which is known only after its steps. */
  #turn = { end: 0 };
  /** For each node, when its latest sync began, and the latest that has ended. */
  readonly #syncingSince: Micros[] = [];
  readonly #synced: Sync[] = [];
  #blocksOnSync = false;

  constructor(cargo: readonly Cargo[]) {
    super();
    this.cargo = cargo;
  }

  override run(end?: Micros): boolean {
    this.#current = null;
    this.#entered = [];
    return super.run(end);
  }

  // --- Delays. ---

  /** Gives a step at this place a cause, if it has none. A wait may have begun at any time, but work explains no earlier time. */
  ensure(place: Place, name: string, kind: Cause["kind"] = "wait"): void {
    if (this.#current?.place !== place)
      this.#enter(this.#root(place, kind, name, kind === "wait" ? -Infinity : this.now, none));
  }

  hold(kind: Cause["kind"], name: string): Resume {
    const held = this.#current;
    return () => (held === null ? void (this.#current = null) : this.#enter(this.#after(held, kind, name)));
  }

  /** A timer that is postponed or that sets itself again is a timeout or a period, and so on no operation's way. */
  holdTimer(name: string, delay: Micros, pending: HeldTimer | undefined): HeldTimer {
    const [held, deadline] = [this.#current!, this.now + delay];
    // The step that postponed it last did not cause it.
    if (pending !== undefined && deadline >= pending.deadline)
      return { ...pending, deadline, owners: none, isTimeout: true };
    const repeats = held.kind === "timer" && held.name === name && held.parent !== null;
    // A random timeout may also move to an earlier time, but not by much.
    if (pending?.isTimeout === true && 2 * delay >= pending.deadline - this.now) return { ...pending, deadline };
    return {
      name,
      deadline,
      parent: repeats ? held.parent! : held,
      owners: repeats ? none : held.owners,
      isTimeout: false,
    };
  }

  fired({ name, parent, owners, isTimeout }: HeldTimer): void {
    this.#enter({ ...this.#after(parent, "timer", name, this.now, owners), isTimeout });
  }

  /** A sync begins at the end of a turn, once the earlier sync has ended. Its own end waits in the inbox like any input. */
  holdForSync(): Resume {
    const [held, turn] = [this.#current!, this.#turn];
    return () => {
      const { after, start, end } = this.#synced[held.place.id] ?? { after: 0, start: 0, end: 0 };
      let last = held;
      for (const [kind, name, until] of [
        ["cpu", "work", Math.min(turn.end, end)],
        ["disk", "queue", after],
        ["cpu", "queue", start],
        ["disk", "sync", end],
      ] as const)
        if (until > last.end) last = this.#after(last, kind, name, until);
      this.#enter(this.#after(last, "cpu", "queue"));
    };
  }

  /** An input waits in an inbox for the node's CPU, and for a sync that blocks the node meanwhile. */
  holdInput(): Resume {
    const held = this.#current;
    return () => {
      if (held === null) return void (this.#current = null);
      const sync = this.#blocksOnSync ? this.#synced[held.place.id] : undefined;
      let last = held;
      if (sync !== undefined && sync.start > last.end) last = this.#after(last, "cpu", "queue", sync.start);
      if (sync !== undefined && sync.end > last.end) last = this.#after(last, "disk", "queue", sync.end);
      this.#enter(this.#after(last, "cpu", "queue"));
    };
  }

  syncing(node: Place, blocks: boolean): void {
    this.#syncingSince[node.id] = this.now;
    this.#blocksOnSync = blocks;
  }

  synced(node: Place): void {
    const { id } = node;
    this.#synced[id] = { after: this.#synced[id]?.end ?? 0, start: this.#syncingSince[id]!, end: this.now };
    this.ensure(node, "sync", "disk");
  }

  /** What a node does at the end of a turn, such as proposing a batch, serves all inputs of that turn. */
  joinInputs(node: Place): void {
    this.ensure(node, "work", "cpu");
    if (this.#entered.length === 1) return;
    const owners = new Set<Operation>();
    for (const cause of this.#entered)
      if (cause.place === node) for (const owner of cause.owners) if (owner.ended === Infinity) owners.add(owner);
    this.#current = this.#after(this.#current!, "cpu", "work", this.now, [...owners]);
  }

  charged(time: Micros): void {
    this.#turn.end = this.now + time;
    this.#turn = { end: 0 };
  }

  // --- Messages. Each method returns the actor that must get the event of the arrival. ---

  /** A message without commands, such as a vote, belongs to the operations of its cause. */
  sendFrame(receiver: Actor, { type, carried }: Contents, trip: Trip): Actor {
    const { owners, place } = this.#current!;
    if (carried === null) return this.send(receiver, type, owners, trip);
    // A leader's next proposal may also announce its last decision.
    const announced = owners.filter(({ asked, decisions }) => asked !== place.id && decisions.at(-1)?.place === place);
    return this.send(receiver, type, announced.length === 0 ? carried : [...carried, ...announced], trip);
  }

  send(receiver: Actor, name: string, owners: readonly Operation[], { to, queued, arrival }: Trip): Actor {
    const sent = this.#current!;
    const left = queued > 0 ? this.#after(sent, "link", name, Math.min(arrival, this.now + queued), owners) : sent;
    const message = this.#after(left, "message", name, arrival, owners, to);
    return {
      handle: (kind, a, b, payload) => {
        this.#enter(this.now > arrival ? this.#after(message, "wait", "the shortest simulated request") : message);
        receiver.handle(kind, a, b, payload);
      },
    };
  }

  // --- Operations. ---

  /** A client is about to send a request. Its first one begins an operation, and with it a chain. */
  called(client: Place, group: GroupId, node: number, request: Request): void {
    let operation = this.#open.get(client);
    if (operation === undefined) {
      const name = "a request";
      operation = {
        client,
        began: this.now,
        ended: Infinity,
        name,
        path: undefined,
        asked: null,
        visits: [],
        decisions: [],
      };
      this.#open.set(client, operation);
      this.#enter(this.#root(client, "wait", "call", this.now, [operation]));
    } else if (this.#current === null) this.ensure(client, "a change of members");
    operation.asked = request.multicast === true ? null : node;
    this.cargo[group]!.requested(request, operation);
  }

  /** A client has one timer, for its timeout, its backoff and the commit wait of a transaction. */
  woke(client: Place): void {
    const last = this.#open.get(client)?.visits.findLast(({ place }) => place === client);
    if (last !== undefined) this.#enter(this.#after(last, "timer", "of the client"));
  }

  decided(group: GroupId, command: CommandId): void {
    const operations = this.cargo[group]!.ofId(command) ?? none;
    let step = this.#current!;
    // All decisions of a step share one cause, which takes no time.
    if (step.kind !== "wait" || step.name !== "decision") {
      this.#current = step = this.#after(step, "wait", "decision", this.now, [...step.owners]);
      this.#entered.push(step);
    }
    for (const operation of operations) {
      if (operation.ended < Infinity) continue;
      if (operations !== step.parent?.owners) (step.owners as Operation[]).push(operation);
      remember(operation.decisions, step);
    }
  }

  took(path: "fast" | "slow"): void {
    const { owners, place } = this.#current!;
    for (const operation of owners) if (operation.asked === place.id) operation.path ??= path;
  }

  completed(client: Place, latency: Micros, isMeasured: boolean): void {
    const operation = this.#open.get(client);
    if (isMeasured) this.explainer.add(client.site, latency, operation, this.#current, this.now);
    if (operation === undefined) return;
    this.#open.delete(client);
    operation.ended = this.now;
    operation.visits = operation.decisions = [];
  }

  // --- Helpers. ---

  #enter(cause: Cause): void {
    cause.order = ++this.#order;
    this.#current = cause;
    this.#entered.push(cause);
    for (const owner of cause.owners) if (owner.ended === Infinity) remember(owner.visits, cause);
  }

  #root(place: Place, kind: Cause["kind"], name: string, start: Micros, owners: readonly Operation[]): Cause {
    return { kind, name, start, end: this.now, from: place, place, owners, parent: null, depth: 0, order: 0 };
  }

  #after(
    parent: Cause,
    kind: Cause["kind"],
    name: string,
    end = this.now,
    owners = parent.owners,
    place = parent.place,
  ): Cause {
    const depth = parent.depth + 1;
    if (depth % longestChain === 0) for (const old of chainTo(parent).drop(longestChain)) old.parent = null;
    return {
      kind,
      name,
      start: parent.end,
      end,
      from: parent.place,
      place,
      owners,
      parent,
      depth,
      order: ++this.#order,
    };
  }
}

/** The first entry always stays, because that of the visits is the call. */
function remember(causes: Cause[], cause: Cause): void {
  if (causes.push(cause) > mostVisits) causes.splice(1, mostVisits / 2);
}
