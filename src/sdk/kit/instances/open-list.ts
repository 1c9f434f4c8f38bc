import type { Instance } from "./instance.ts";

/**
 * A list of one leader's instances, sorted by number. They are usually added at the end and removed from the front. A
 * replica that catches up also inserts near the front, before thousands of newer ones. None of these operations moves
 * the rest of the list.
 */
export class OpenList {
  #instances: Instance[] = [];
  /** The index of the first element. The slots below it are unused, and are cut off once they are half of the array. */
  #first = 0;

  get length(): number {
    return this.#instances.length - this.#first;
  }

  at(index: number): Instance | undefined {
    return index < 0 ? undefined : this.#instances[this.#first + index];
  }

  /** Returns false if the instance was already in the list. */
  add(instance: Instance): boolean {
    const index = this.lastAtOrBelow(instance.number);
    if (this.at(index) === instance) return false;
    if (index === this.length - 1) this.#instances.push(instance);
    else if (2 * index < this.length) this.#insertNearFront(index + 1, instance);
    else this.#instances.splice(this.#first + index + 1, 0, instance);
    return true;
  }

  /** Returns false if the instance was not in the list. */
  remove(instance: Instance): boolean {
    const first = this.#instances[this.#first];
    const index = first === instance ? 0 : this.lastAtOrBelow(instance.number);
    if (this.at(index) !== instance) return false;
    if (index === this.length - 1) this.#instances.pop();
    else if (2 * index < this.length) this.#dropNearFront(index);
    else this.#instances.splice(this.#first + index, 1);
    return true;
  }

  /** Returns the index of the last instance whose number is at most `number`, or -1. */
  lastAtOrBelow(number: number): number {
    const instances = this.#instances;
    let low = this.#first;
    let high = instances.length;
    // The newest instance is the usual result.
    if (high > low && instances[high - 1]!.number <= number) return high - 1 - low;
    // The search gallops from the front, because each access to an instance may miss the cache.
    for (let step = 1; low + step <= high; step *= 2) {
      if (instances[low + step - 1]!.number > number) high = low + step - 1;
      else low += step;
    }
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (instances[middle]!.number <= number) low = middle + 1;
      else high = middle;
    }
    return low - this.#first - 1;
  }

  #insertNearFront(index: number, instance: Instance): void {
    if (this.#first === 0) {
      this.#first = Math.ceil(this.#instances.length / 4);
      this.#instances = this.#instances.slice(0, this.#first).concat(this.#instances);
    }
    const instances = this.#instances;
    const first = --this.#first;
    for (let at = first; at < first + index; at++) instances[at] = instances[at + 1]!;
    instances[first + index] = instance;
  }

  #dropNearFront(index: number): void {
    const instances = this.#instances;
    const first = this.#first++;
    for (let at = first + index; at > first; at--) instances[at] = instances[at - 1]!;
    if (2 * this.#first < this.#instances.length) return;
    this.#instances = this.#instances.slice(this.#first);
    this.#first = 0;
  }
}
