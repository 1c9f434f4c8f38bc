/**
 * Logs why a listener has closed a connection during its handshake. A node of another cluster dials again for as long as it runs,
 * so each reason is logged only once for each host.
 */
import type { Socket } from "node:net";

/** Strangers can cause any number of different reasons, so only this many are remembered, and the oldest is forgotten first. */
export const rememberedRefusals = 1024;

export class RefusalLog {
  readonly #log: (line: string) => void;
  readonly #logged = new Set<string>();

  constructor(log: (line: string) => void) {
    this.#log = log;
  }

  add({ remoteAddress, remotePort }: Pick<Socket, "remoteAddress" | "remotePort">, reason: string): void {
    const key = `${remoteAddress} ${reason}`;
    if (this.#logged.has(key)) return;
    if (this.#logged.size === rememberedRefusals) this.#logged.delete(this.#logged.values().next().value!);
    this.#logged.add(key);
    const peer = remoteAddress === undefined ? "a peer that has left" : `${remoteAddress}:${remotePort}`;
    this.#log(`${peer}: ${reason}: closed`);
  }
}
