/** Collects what the reads of a history show in either model, and the anomalies that need no graph. */
import type { Anomaly, AnomalyType } from "./anomaly.ts";
import { describeEvidence, idOf, keyText, valueText } from "./describe.ts";
import { none, type Transactions } from "./transactions.ts";

export class Observations {
  readonly history: Transactions;
  /** The first example of each anomaly. */
  readonly anomalies = new Map<AnomalyType, Anomaly>();
  /**
   * A transaction with an unknown outcome counts as committed if one of its writes was seen. Otherwise it counts as
   * aborted, which can explain every history that its commit could.
   */
  readonly isCommitted: Uint8Array;
  /** For each version, the one that its transaction wrote to the same key just before it, and the one it wrote last. */
  readonly ownPrevious: Int32Array;
  readonly ownFinal: Int32Array;
  /** For each version, the one that directly follows it, if that is known. */
  readonly next: Int32Array;
  /** The versions that transactions read from others. `update` is what the reader finally wrote to the key, if any. */
  readonly reads = { reader: [] as number[], key: [] as number[], version: [] as number[], update: [] as number[] };
  /** These have one entry for each key, which is `none` between transactions. */
  readonly #written: Int32Array;
  readonly #updates: Int32Array;

  constructor(history: Transactions) {
    const { firstAccess, isWrite, accessKey, operand, writer } = history;
    this.history = history;
    this.isCommitted = new Uint8Array(history.count);
    this.ownPrevious = new Int32Array(writer.length).fill(none);
    this.ownFinal = new Int32Array(writer.length).fill(none);
    this.next = new Int32Array(writer.length).fill(none);
    this.#written = new Int32Array(history.keyName.length).fill(none);
    this.#updates = new Int32Array(history.keyName.length).fill(none);
    const latest = this.#written;
    for (let transaction = 0; transaction < history.count; transaction++) {
      if (history.outcome[transaction] === "ok") this.isCommitted[transaction] = 1;
      if (history.outcome[transaction] === "fail") continue;
      const [first, end] = [firstAccess[transaction]!, firstAccess[transaction + 1]!];
      for (let at = first; at < end; at++) {
        if (!isWrite[at]) continue;
        this.ownPrevious[operand[at]!] = latest[accessKey[at]!]!;
        latest[accessKey[at]!] = operand[at]!;
      }
      for (let at = first; at < end; at++) if (isWrite[at]) this.ownFinal[operand[at]!] = latest[accessKey[at]!]!;
      for (let at = first; at < end; at++) latest[accessKey[at]!] = none;
    }
  }

  /** `evidence` is called only for the first example of an anomaly. */
  report(type: AnomalyType, involved: readonly number[], evidence: () => string): void {
    if (!this.anomalies.has(type)) this.anomalies.set(type, describeEvidence(this.history, type, involved, evidence()));
  }

  /** Returns whether a version that was seen has a writer that may have committed, and reports it otherwise. */
  isWritten(reader: number, key: number, version: number): boolean {
    const writer = this.history.writer[version]!;
    if (writer !== none && this.history.outcome[writer] !== "fail") return true;
    const saw = (): string => this.saw(reader, key, version);
    if (writer === none) this.report("garbage-read", [reader], () => `${saw()}, which no transaction wrote`);
    else
      this.report("G1a", [writer, reader], () => `${saw()}, which ${idOf(writer)} wrote, but ${idOf(writer)} failed`);
    return false;
  }

  /** Records that the state of a key before the reader's own writes was `version`, which is initial or was written. */
  addRead(reader: number, key: number, version: number, update: number): void {
    const { history, reads } = this;
    const [writer, final] = [history.writer[version]!, this.ownFinal[version]!];
    if (writer !== none && final !== version) {
      return this.report("G1b", [writer, reader], () => {
        const later = `but not ${valueText(history, final)}, which ${idOf(writer)} wrote after it`;
        return `${this.saw(reader, key, version)}, ${later}`;
      });
    }
    reads.reader.push(reader);
    reads.key.push(key);
    reads.version.push(version);
    reads.update.push(update);
  }

  saw(reader: number, key: number, version: number): string {
    return `${idOf(reader)} saw ${valueText(this.history, version)} in key ${keyText(this.history, key)}`;
  }

  /** Calls `visit` with each read that returned, and with the reader's writes to that key so far and in the end. */
  forEachRead(
    reader: number,
    visit: (reader: number, key: number, operand: number, written: number, update: number) => void,
  ): void {
    const { firstAccess, isWrite, accessKey, operand } = this.history;
    const [written, updates] = [this.#written, this.#updates];
    const [first, end] = [firstAccess[reader]!, firstAccess[reader + 1]!];
    for (let at = first; at < end; at++) if (isWrite[at]) updates[accessKey[at]!] = operand[at]!;
    for (let at = first; at < end; at++) {
      const key = accessKey[at]!;
      if (isWrite[at]) written[key] = operand[at]!;
      else if (operand[at] !== none) visit(reader, key, operand[at]!, written[key]!, updates[key]!);
    }
    for (let at = first; at < end; at++) written[accessKey[at]!] = updates[accessKey[at]!] = none;
  }
}
