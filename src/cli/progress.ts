/** Shows the progress of long commands on stderr. */

/** The minimum time between two updates, in ms. */
const interval = 100;

/** A planned time counts as much as the time that this share of the work has really taken. */
const weightOfPlan = 0.05;

/** This is one line that overwrites itself, so a file or a pipe gets none. */
export class ProgressLine {
  readonly #stream = process.stderr;
  /** The earliest time of the next update. */
  #due: number;
  #shown = false;
  /** The time and the progress from which the remaining time is extrapolated. */
  #from = { at: 0, done: Infinity };

  constructor({ quiet }: { readonly quiet: boolean }) {
    this.#due = quiet || !this.#stream.isTTY ? Infinity : 0;
  }

  show(text: string): void {
    const now = performance.now();
    if (now < this.#due) return;
    this.#due = now + interval;
    this.#shown = true;
    this.#stream.write(`\r\u001b[K${text.slice(0, (this.#stream.columns || 80) - 1)}`);
  }

  /**
   * Estimates the remaining time, as in "  12 s left", or returns "" while it is too early. `done` is in 0 … 1. If the
   * whole work is `planned` to take so many seconds, the estimate starts from there.
   */
  left(done: number, planned = 0): string {
    const now = performance.now();
    if (done <= this.#from.done) this.#from = { at: now, done };
    const weight = planned > 0 ? weightOfPlan : 0;
    const [part, took] = [done - this.#from.done + weight, (now - this.#from.at) / 1000 + weight * planned];
    if (part === 0 || (part < 0.01 && took < 1) || done >= 1) return "";
    const seconds = Math.round((took * (1 - done)) / part);
    return seconds < 60 ? `  ${seconds} s left` : `  ${Math.floor(seconds / 60)} min ${seconds % 60} s left`;
  }

  clear(): void {
    if (this.#shown) this.#stream.write("\r\u001b[K");
    this.#shown = false;
  }
}

/** Draws a progress bar for `done` in 0 … 1. */
export const bar = (done: number, width = 20): string => {
  const full = Math.round(done * width);
  return `${"█".repeat(full)}${"░".repeat(width - full)} ${String(Math.round(done * 100)).padStart(3)} %`;
};
