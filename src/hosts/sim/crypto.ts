/**
 * The simulator's digests and signatures. Both are 128-bit hashes that depend on a secret, which protocols cannot read, so a
 * replica can neither aim at a collision nor sign for another. They would not withstand cryptanalysis.
 */
import { digestAt, digestBytes, signatureBytes, type Crypto, type Digest } from "../../sdk/core/crypto.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import { hashText, mixBits } from "../../sdk/core/random.ts";
import { sliceOf, type Slice } from "../../sdk/core/slice.ts";

/** Fills `target`, whose length is a multiple of 4, with the hash. */
const hashInto = (target: Uint8Array, bytes: Uint8Array, secret: number): Uint8Array => {
  let [a, b, c, d] = [secret | 0, bytes.length | 0, 0x9e3779b9 | 0, 0x7f4a7c15];
  for (let at = 0; at < bytes.length + 16; at += 4) {
    let word = 0;
    for (let i = at; i < at + 4 && i < bytes.length; i++) word = (word << 8) | bytes[i]!;
    a = mixBits((a ^ word) + d) | 0;
    b = (Math.imul(b, 0x85ebca6b) + a + word) | 0;
    c = mixBits(c ^ b) | 0;
    d = (Math.imul(d, 0xc2b2ae35) + c) | 0;
  }
  const lanes = [a, b, c, d];
  for (let at = 0; at < target.length; at += 4) {
    const word = mixBits(lanes[(at >> 2) & 3]! + at);
    for (let i = 0; i < 4; i++) target[at + i] = word >>> (8 * i);
  }
  return target;
};

const scratch = { digest: new Uint8Array(digestBytes), signature: new Uint8Array(signatureBytes) };

export const digestOf = ({ bytes, start, end }: Slice): Digest =>
  digestAt(hashInto(scratch.digest, bytes.subarray(start, end), hashText("digest")));

/** `group` has a different number for each group of a cluster. */
export const simulatedCrypto = (group: number, self: ReplicaId): Crypto => {
  const secretOf = (signer: ReplicaId): number => hashText("signature", 32 * group + signer);
  return {
    digest: (bytes) => digestOf(sliceOf(bytes)),
    sign: (bytes) => hashInto(new Uint8Array(signatureBytes), bytes, secretOf(self)),
    verify: (signer, bytes, signature) =>
      signer < 32 &&
      signature.length === signatureBytes &&
      hashInto(scratch.signature, bytes, secretOf(signer)).every((byte, i) => byte === signature[i]),
  };
};
