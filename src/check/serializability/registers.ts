/** Examines the reads of registers. A read shows which write it saw, but nothing about earlier writes. */
import { idOf, valueText } from "./describe.ts";
import { Observations } from "./observations.ts";
import { none, type Transactions } from "./transactions.ts";

export const observeRegisters = (history: Transactions): Observations => {
  const seen = new Observations(history);
  const lastReader = new Int32Array(history.keyName.length).fill(none);
  const lastRead = new Int32Array(history.keyName.length);
  /** Committed transactions with an unknown outcome. Their `cas` operations count as reads. */
  const uncertain: number[] = [];

  const visit = (reader: number, key: number, version: number, written: number, update: number): void => {
    const expected = written === none && lastReader[key] === reader ? lastRead[key]! : written;
    if (version === expected) return;
    const isWritten = version === history.initial[key] || seen.isWritten(reader, key, version);
    if (expected !== none) {
      return seen.report("internal", [reader], () => {
        const earlier = `${written === none ? "read" : "written"} ${valueText(history, expected)}`;
        return `${seen.saw(reader, key, version)} after it had ${earlier}`;
      });
    }
    lastReader[key] = reader;
    lastRead[key] = version;
    if (!isWritten) return;
    const writer = history.writer[version]!;
    if (writer === reader)
      return seen.report(
        "internal",
        [reader],
        () => `${seen.saw(reader, key, version)} before ${idOf(reader)} wrote it`,
      );
    if (writer !== none && seen.isCommitted[writer] === 0) {
      seen.isCommitted[writer] = 1;
      uncertain.push(writer);
    }
    seen.addRead(reader, key, version, update);
  };

  for (let reader = 0; reader < history.count; reader++)
    if (history.outcome[reader] === "ok") seen.forEachRead(reader, visit);
  for (const reader of uncertain) seen.forEachRead(reader, visit);
  return seen;
};
