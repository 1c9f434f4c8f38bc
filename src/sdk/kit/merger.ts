/** Merges the commands that wait at a leader, so that they share a round of messages. Only `LeaderServices` uses it. */
import { maxBatchBytes, wantedMembers, type Command } from "../core/command.ts";
import type { Env, Turn } from "../core/protocol.ts";
import { requestCountOf } from "../core/request.ts";
import type { WaitingQueue } from "./waiting.ts";

const bytesOf = ({ payload }: Command): number => payload.end - payload.start;

const isMergeable = (command: Command): boolean => bytesOf(command) < maxBatchBytes && wantedMembers(command) === null;

export class Merger {
  /** This is true while commands wait for the end of the turn. */
  isHolding = false;
  readonly #env: Env;
  readonly #turn: Turn;
  readonly #waiting: WaitingQueue;
  readonly #endTurn: () => void;

  /** Held commands wait in the ordinary queue, so they are forwarded or rejected if the leader is deposed meanwhile. */
  constructor(env: Env, turn: Turn, waiting: WaitingQueue, serveWaiting: () => void) {
    this.#env = env;
    this.#turn = turn;
    this.#waiting = waiting;
    this.#endTurn = () => {
      this.isHolding = false;
      serveWaiting();
    };
  }

  /** Queues the command until the end of the turn. Returns false instead if no other command could join it. */
  hold(command: Command): boolean {
    if (!isMergeable(command)) return false;
    this.#waiting.add(command);
    if (!this.isHolding) this.#turn.atEnd(this.#endTurn);
    this.isHolding = true;
    return true;
  }

  /** Returns `first`, merged with as many waiting commands as fit into one batch. Those leave the queue. */
  withWaiting(first: Command): Command {
    const waiting = this.#waiting;
    if (waiting.length === 0 || !isMergeable(first)) return first;
    const { batch = Infinity } = this.#env;
    const parts = [first];
    let [bytes, requests] = [bytesOf(first), requestCountOf(first)];
    for (let next = waiting.peek(); next !== undefined; next = waiting.peek()) {
      bytes += bytesOf(next);
      if (bytes > maxBatchBytes) break;
      requests += requestCountOf(next);
      if (requests > batch) break;
      parts.push(waiting.take());
    }
    if (parts.length === 1) return first;
    this.#env.probe?.("commands merged");
    return this.#turn.merge(parts);
  }
}
