/** Digests and signatures, with which a replica of a Byzantine protocol can prove to a peer what a third one has said. */
import type { Codec } from "./codec.ts";
import type { ReplicaId } from "./ids.ts";

/** A hash of 32 bytes. It is a string of 64 hexadecimal digits, so that `===` compares it and a `Map` takes it as a key. */
export type Digest = string;

/** Live runs use SHA-256 and Ed25519. The simulator has cheap substitutes of the same sizes, and charges `--costs` for each call. */
export interface Crypto {
  digest(bytes: Uint8Array): Digest;
  /** Returns this replica's signature. It is valid only in this group, and no other replica can produce it. */
  sign(bytes: Uint8Array): Uint8Array;
  /** Returns whether `signer` has signed these bytes. It returns false, and does not throw, for any other signer or signature. */
  verify(signer: ReplicaId, bytes: Uint8Array, signature: Uint8Array): boolean;
}

export const digestBytes = 32;
export const signatureBytes = 64;

const hexCodes = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
const codes = Array.from({ length: 2 * digestBytes }, () => 0);

/** Returns the digest whose bytes begin at `start`. */
export const digestAt = (bytes: Uint8Array, start = 0): Digest => {
  for (let i = 0; i < digestBytes; i++) {
    codes[2 * i] = hexCodes[bytes[start + i]! >> 4]!;
    codes[2 * i + 1] = hexCodes[bytes[start + i]! & 15]!;
  }
  return String.fromCharCode(...codes);
};

/** Letters have bit 6 set, and the low bits of `a` are 1. */
const valueOf = (code: number): number => (code & 15) + 9 * (code >> 6);

export const digest: Codec<Digest> = {
  write(writer, value) {
    if (value.length !== 2 * digestBytes) throw new RangeError(`no digest: "${value}"; allowed: one of Crypto.digest`);
    for (let i = 0; i < value.length; i += 2)
      writer.byte((valueOf(value.charCodeAt(i)) << 4) | valueOf(value.charCodeAt(i + 1)));
  },
  read: (reader) => digestAt(reader.bytes, reader.skip(digestBytes)),
  sample: (random) => digestAt(Uint8Array.from({ length: digestBytes }, () => random.below(256))),
};
