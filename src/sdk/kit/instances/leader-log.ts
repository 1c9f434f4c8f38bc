import { TrimmedArray } from "../../core/trimmed-array.ts";
import { byteSizeOfInstance, type Instance } from "./instance.ts";

/** The array holds gaps of at most this many instances. The number is low so that short runs exercise the map, too. */
const maxGap = 8;

/**
 * The instances of one command leader, by number. They are kept in an array, except for those beyond a long gap, which
 * are kept in a map until the array reaches them. So a replica that has been down needs no memory for what it has
 * missed.
 */
export class LeaderLog {
  /** Element i is instance i, and element 0 is unused. */
  readonly #near = new TrimmedArray<Instance | undefined>(byteSizeOfInstance);
  /** The numbers in this map are above the array's length. */
  readonly #far = new Map<number, { readonly instance: Instance; readonly byteSize: number }>();
  #farBytes = 0;
  #lastFar = 0;
  readonly #onFar: () => void;

  /** `onFar` is called for each instance that is put into the map. */
  constructor(onFar: () => void) {
    this.#onFar = onFar;
    this.#near.push(undefined);
  }

  /** The lowest number that is not trimmed. */
  get first(): number {
    return Math.max(1, this.#near.start);
  }

  /** The highest number that is known or trimmed, or 0. */
  get last(): number {
    return Math.max(this.#near.length - 1, this.#lastFar);
  }

  get byteSize(): number {
    return this.#near.weight + this.#farBytes;
  }

  /** Returns the size of the instances up to `last`, which must all be known. */
  bytesUpTo(last: number): number {
    return this.#near.bytesBetween(this.#near.start, Math.min(last + 1, this.#near.length));
  }

  at(number: number): Instance | undefined {
    return this.#near.at(number) ?? (this.#far.size === 0 ? undefined : this.#far.get(number)?.instance);
  }

  /** The known instances from `first` to `last`, in order. */
  between(first: number, last: number): Instance[] {
    const near = this.#near.slice(first, last + 1).filter((instance) => instance !== undefined);
    if (this.#far.size === 0 || last < this.#near.length) return near;
    const far = [...this.#far.keys()].filter((number) => number >= first && number <= last).sort((a, b) => a - b);
    return near.concat(far.map((number) => this.#far.get(number)!.instance));
  }

  /** Adds an instance that was not known. */
  add(instance: Instance): void {
    const near = this.#near;
    const { number } = instance;
    if (number < near.length) return near.replace(number, instance);
    if (number > near.length + maxGap) {
      const byteSize = byteSizeOfInstance(instance);
      this.#far.set(number, { instance, byteSize });
      this.#farBytes += byteSize;
      this.#lastFar = Math.max(this.#lastFar, number);
      return this.#onFar();
    }
    while (near.length < number) near.push(this.#takeFar(near.length));
    near.push(instance);
    if (this.#far.size > 0) this.#extend();
  }

  /** Drops the instances up to `last`, whether they are known or not. */
  trim(last: number): void {
    if (last < this.#near.length) return this.#near.trim(last + 1);
    this.#near.restart(last + 1);
    for (const number of this.#far.keys()) if (number <= last) this.#takeFar(number);
    this.#extend();
  }

  #extend(): void {
    while (this.#far.has(this.#near.length)) this.#near.push(this.#takeFar(this.#near.length));
  }

  #takeFar(number: number): Instance | undefined {
    const far = this.#far.get(number);
    if (far === undefined) return undefined;
    this.#far.delete(number);
    this.#farBytes -= far.byteSize;
    return far.instance;
  }
}
