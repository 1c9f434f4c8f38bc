/**
 * In a shared terminal, the simulator gets this module in place of "piscina". Its thread then serves the next command
 * too, because starting one costs ten times as much as a short simulation.
 */
import { Piscina as Pool } from "piscina";

const idle: Pool[] = [];

export class Piscina {
  readonly #pool: Pool;
  /** A task that was aborted or has failed may have left its thread in any state. */
  #unfinished = 0;

  constructor(options: ConstructorParameters<typeof Pool>[0]) {
    this.#pool = idle.pop() ?? new Pool(options);
  }

  async run(...task: Parameters<Pool["run"]>): Promise<unknown> {
    this.#unfinished++;
    const result = await this.#pool.run(...task);
    this.#unfinished--;
    return result;
  }

  async destroy(): Promise<void> {
    if (this.#unfinished === 0) idle.push(this.#pool);
    else await this.#pool.destroy();
  }
}
