/** Delivers the messages that a replica sends to itself. Each is a step of its own, like any other input. */
import { InvariantError } from "../../sdk/core/assert.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { Replica, Tagged } from "../../sdk/core/protocol.ts";

/** The number of messages between two checks for an endless loop. */
const checkInterval = 10_000;

export class Loopback {
  readonly waiting: Tagged[] = [];
  readonly #protocol: string;
  readonly #self: ReplicaId;
  readonly #executedCommands: () => number;
  /** The causes of the waiting messages, if the host follows them; see `EngineHost.holdCause`. */
  #causes: ((() => void) | undefined)[] | null = null;
  #executedAtLastCheck = 0;

  constructor(protocol: string, self: ReplicaId, executedCommands: () => number) {
    this.#protocol = protocol;
    this.#self = self;
    this.#executedCommands = executedCommands;
  }

  add(message: Tagged, cause: (() => void) | undefined): void {
    if (cause !== undefined) (this.#causes ??= [])[this.waiting.length] = cause;
    this.waiting.push(message);
  }

  /** Delivers the waiting messages and all that they cause. Throws an `InvariantError` if they never end. */
  deliver(replica: Replica<Tagged, Tagged, string>): void {
    const messages = this.waiting;
    const causes = this.#causes;
    this.#causes = null;
    let handled = 0;
    let checked = 0;
    let maxPerStep = messages.length;
    while (handled < messages.length) {
      const before = messages.length;
      causes?.[handled]?.();
      replica.onMessage(this.#self, messages[handled++]!);
      if (causes !== null) for (let next = before; next < messages.length; next++) causes[next] = causes[handled - 1];
      maxPerStep = Math.max(maxPerStep, messages.length - before);
      // One step may send any number of messages, as when a new leader recovers a long log, and each may cause a few
      // more.
      if (messages.length - checked <= checkInterval + 10 * maxPerStep) continue;
      checked = messages.length;
      this.#expectExecuted();
    }
    for (; handled > 0; handled--) messages.pop(); // Unlike setting the length, this keeps the array's capacity.
  }

  /** The loop may continue as long as it executes commands, because their number is finite. */
  #expectExecuted(): void {
    const before = this.#executedAtLastCheck;
    this.#executedAtLastCheck = this.#executedCommands();
    if (this.#executedAtLastCheck > before) return;
    const found = `${this.waiting.length} so far, the last "${this.waiting.at(-1)!.type}"`;
    throw new InvariantError(`${this.#protocol}: own messages cause own messages without end: ${found}`);
  }
}
