/** Seeded random numbers and hashes. They are the only source of randomness in a simulation, so runs repeat. */

export interface Random {
  /** Returns an integer in 0 … limit-1. `limit` must be at most 2^32. */
  below(limit: number): number;
  /** Returns a number in [0, 1) with 32 random bits. */
  unit(): number;
}

/** Returns an unsigned 32-bit hash: FNV-1a over the UTF-16 code units, followed by `mixBits`. */
export const hashText = (text: string, seed = 0): number => {
  let hash = (0x811c9dc5 ^ seed) | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return mixBits(hash);
};

/** Returns the `hashText` of ASCII bytes without decoding them, or null if they are not ASCII. */
export const hashAscii = (bytes: Uint8Array, start: number, end: number): number | null => {
  let hash = 0x811c9dc5 | 0;
  let ones = 0;
  for (let i = start; i < end; i++) {
    ones |= bytes[i]!;
    hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  }
  return ones < 128 ? mixBits(hash) : null;
};

/** The 32-bit finalizer of MurmurHash3 (A. Appleby). The input may be signed, and the result is unsigned. */
export const mixBits = (value: number): number => {
  let hash = value;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
};

/** Returns a 52-bit hash of two whole numbers below 2⁵³. */
export const hashPair = (a: number, b: number): number => {
  const [aHigh, bHigh] = [Math.floor(a / 2 ** 32), Math.floor(b / 2 ** 32)];
  const low = mixBits(mixBits(mixBits(mixBits(0x9e3779b9 ^ a) ^ aHigh) ^ b) ^ bHigh);
  const high = mixBits(mixBits(mixBits(mixBits(0x7f4a7c15 ^ bHigh) ^ b) ^ aHigh) ^ a);
  return (high >>> 12) * 2 ** 32 + low;
};

/** xoshiro128** (Blackman, Vigna, "Scrambled linear pseudorandom number generators", 2021). */
class Xoshiro implements Random {
  #a = 0;
  #b = 0;
  #c = 0;
  #d = 0;

  constructor(state: number) {
    let at = state;
    const word = (): number => mixBits((at = (at + 0x9e3779b9) | 0)) | 0;
    this.#a = word();
    this.#b = word();
    this.#c = word();
    this.#d = word() | 1; // the state must not be all zero
  }

  below(limit: number): number {
    return Math.floor((this.#next() / 2 ** 32) * limit); // multiply-shift; its bias is below limit / 2^32
  }

  unit(): number {
    return this.#next() / 2 ** 32;
  }

  #next(): number {
    const b = this.#b;
    const scrambled = Math.imul(b, 5);
    const c = this.#c ^ this.#a;
    const d = this.#d ^ b;
    this.#b = b ^ c;
    this.#a ^= d;
    this.#c = c ^ (b << 9);
    this.#d = (d << 11) | (d >>> 21);
    return Math.imul((scrambled << 7) | (scrambled >>> 25), 9) >>> 0;
  }
}

/** Creates the named stream of a seed. Each actor in a run has its own, so its draws never shift another's. */
export const createRandom = (seed: number, stream: string): Random =>
  new Xoshiro((hashText(stream, Math.floor(seed / 2 ** 32) | 0) ^ mixBits(seed | 0)) | 0);

export const shuffled = <T>(items: readonly T[], random: Random): T[] => {
  const order = [...items];
  for (let i = order.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [order[i], order[j]] = [order[j]!, order[i]!];
  }
  return order;
};
