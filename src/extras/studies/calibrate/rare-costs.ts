/** Times the digests, signatures and scans of live runs. They need no cluster, because their time does not depend on the protocol. */
import { Writer } from "../../../sdk/core/bytes.ts";
import { writeResult } from "../../../sdk/core/operation.ts";
import { Store } from "../../../cluster/machines/kv/store.ts";
import { freshKeys, liveCrypto } from "../../../hosts/runtime/node/keys.ts";
import type { RareCosts } from "../../../hosts/sim/costs.ts";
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

/** Scans YCSB's records, and encodes the replies. A replica counts each record in both steps, so the cost is their mean. */
const timeOfRecord = (): number => {
  const [records, limit] = [10_000, 50];
  const [store, writer] = [new Store(), new Writer()];
  const keyOf = (record: number): string => `user${String(record % records).padStart(15, "0")}`;
  for (let record = 0; record < records; record++)
    store.apply({ type: "put", key: keyOf(7919 * record), value: new Uint8Array(1000) });
  let scans = 0;
  const scan = () => {
    writeResult(writer.reset(), store.apply({ type: "scan", key: keyOf((4999 * scans++) % (records - limit)), limit }));
  };
  return timeOf(10, scan) / limit / 2;
};

export const measureRareCosts = (): Required<RareCosts> => {
  const crypto = liveCrypto(freshKeys(1)[0]!, 0, [0]);
  const [short, long] = [new Uint8Array(40), new Uint8Array(2 ** 16)];
  const signature = crypto.sign(short);
  const digest = timeOf(200, () => crypto.digest(short));
  return {
    sign: significant(timeOf(4, () => crypto.sign(short))),
    verify: significant(timeOf(2, () => crypto.verify(0, short, signature))),
    digest: significant(digest),
    byteDigested: significant((timeOf(4, () => crypto.digest(long)) - digest) / (long.length - short.length)),
    scan: significant(timeOfRecord()),
  };
};
