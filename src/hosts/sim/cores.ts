export interface CoreUser {
  /** The user has waited for a core, and has one now. */
  granted(): void;
}

/** The cores that several nodes share. A turn holds one until it ends, and waiting users are served in order. */
export class Cores {
  #free: number;
  readonly #waiting: CoreUser[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  /** Takes a core. If none is free, it queues the user and returns false. */
  take(user: CoreUser): boolean {
    if (this.#free > 0) {
      this.#free--;
      return true;
    }
    this.#waiting.push(user);
    return false;
  }

  give(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free++;
    else next.granted();
  }

  /** Removes the user from the queue, and returns whether it was waiting. */
  leave(user: CoreUser): boolean {
    const index = this.#waiting.indexOf(user);
    if (index >= 0) this.#waiting.splice(index, 1);
    return index >= 0;
  }
}
