import { mebibyte, SendWindow, type Command, type Env, type Micros, type ReplicaId } from "paxbench";
import type { MessageOf, Output } from "./messages.ts";

/** This many bytes may be in flight on a link whose speed is not known yet. */
const firstWindow = mebibyte / 4;
/** Roughly what a command takes on the wire besides its requests and keys. */
const headerBytes = 16;

/**
 * Flow control for the commands on one link. Heartbeats share the link, so a long queue would get a healthy server
 * removed. A `mark` follows each quarter of the window, and its `echo` shows that all before it has left the link.
 */
export class Flow {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #peer: ReplicaId;
  readonly #window: SendWindow;
  /** These count bytes since this replica started. */
  #sent = 0;
  #marked = 0;
  #arrived = 0;

  /** `queueing` is how long a message may wait behind others. */
  constructor(env: Env, effects: Output, peer: ReplicaId, queueing: Micros) {
    this.#env = env;
    this.#effects = effects;
    this.#peer = peer;
    this.#window = new SendWindow(firstWindow, queueing);
  }

  get hasRoom(): boolean {
    return this.#sent - this.#arrived < this.#window.bytes;
  }

  sent(commands: readonly Command[]): void {
    for (const { payload, keys } of commands) this.#sent += payload.end - payload.start + 8 * keys.length + headerBytes;
    if (this.#sent - this.#marked >= this.#window.bytes / 4) this.#mark();
  }

  onEcho({ bytes, at }: MessageOf<"echo">): void {
    const took = this.#env.now - at;
    // The echo may be a duplicate, or answer a mark from before a restart.
    if (bytes <= this.#arrived || bytes > this.#marked || took < 0) return;
    // A window that is not used must not grow, or a later burst would fill the link for too long.
    const isUsed = this.#sent - this.#arrived >= this.#window.bytes / 2;
    this.#window.acknowledged(took, isUsed ? bytes - this.#arrived : 0);
    this.#arrived = bytes;
  }

  /** Runs with each heartbeat, and makes up for a lost mark or echo. */
  tick(): void {
    if (!this.hasRoom) this.#mark();
  }

  #mark(): void {
    this.#marked = this.#sent;
    this.#effects.send(this.#peer, { type: "mark", bytes: this.#sent, at: Math.floor(this.#env.now) });
  }
}
