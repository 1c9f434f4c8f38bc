/** Times the digests and signatures of live runs. They need no cluster, because their time does not depend on the protocol. */
import { freshKeys, liveCrypto } from "../../../hosts/runtime/node/keys.ts";
import type { CryptoCosts } from "../../../hosts/sim/costs.ts";
import { significant } from "./fit.ts";

const rounds = 501;

/** Returns the median time of a call in µs. Rounds are short, so that other programs interrupt few of them. */
const timeOf = (callsPerRound: number, call: () => unknown): number => {
  const times = Array.from({ length: rounds }, () => {
    const start = performance.now();
    for (let i = 0; i < callsPerRound; i++) call();
    return (1000 * (performance.now() - start)) / callsPerRound;
  });
  return times.sort((a, b) => a - b)[rounds >> 1]!;
};

export const measureCrypto = (): Required<CryptoCosts> => {
  const crypto = liveCrypto(freshKeys(1)[0]!, 0, [0]);
  const [short, long] = [new Uint8Array(40), new Uint8Array(2 ** 16)];
  const signature = crypto.sign(short);
  const digest = timeOf(200, () => crypto.digest(short));
  return {
    sign: significant(timeOf(4, () => crypto.sign(short))),
    verify: significant(timeOf(2, () => crypto.verify(0, short, signature))),
    digest: significant(digest),
    byteDigested: significant((timeOf(4, () => crypto.digest(long)) - digest) / (long.length - short.length)),
  };
};
