/**
 * Spreads responses over turns of the event loop. A command completes many requests at once, and their responses would leave together,
 * when the last is encoded. The client would wait meanwhile, and then send as many requests at once, for which the gateway would wait.
 */
const perTurn = 16;

export class Pacer {
  readonly #waiting: (() => void)[] = [];
  #sentInTurn = 0;

  /** Calls `send` at once if this turn has room, and otherwise after all that came before. */
  add(send: () => void): void {
    if (this.#sentInTurn === perTurn) return void this.#waiting.push(send);
    if (this.#sentInTurn++ === 0) setImmediate(() => this.#nextTurn());
    send();
  }

  #nextTurn(): void {
    this.#sentInTurn = 0;
    for (const send of this.#waiting.splice(0, perTurn)) this.add(send);
  }
}
