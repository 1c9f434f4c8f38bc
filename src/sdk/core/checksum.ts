import { mixBits } from "./random.ts";

/**
 * Returns a 52-bit checksum that depends on the bytes and on their order. It is not cryptographic. The CRC of `node:zlib`
 * is not available here, because the code that protocols run imports no module of Node.
 */
export const checksumOf = (bytes: Uint8Array): number => {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = bytes.length - (bytes.length % 4);
  let low = bytes.length | 0;
  let high = 0x9e3779b9 | 0;
  let rest = 0;
  for (let at = end; at < bytes.length; at++) rest = (rest << 8) | bytes[at]!;
  for (let at = 0; at <= end; at += 4) {
    const word = at < end ? words.getInt32(at, true) : rest;
    low = Math.imul(low ^ word, 0x85ebca6b);
    low ^= low >>> 15;
    high = Math.imul(high + word, 0xc2b2ae35);
    high ^= high >>> 13;
  }
  return (mixBits(high) >>> 12) * 2 ** 32 + mixBits(low);
};
