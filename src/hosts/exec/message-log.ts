/**
 * Keeps the messages of a run on disk, because only the check after the run says whether they are needed. The file is unlinked
 * at once, so nothing remains of it however paxbench ends.
 */
import { closeSync, openSync, readSync, unlinkSync, writeSync } from "node:fs";
import type { Micros } from "../../sdk/core/ids.ts";
import { mebibyte } from "../../sdk/core/option.ts";

interface Party {
  readonly name: string;
  readonly site: number;
}

export interface LoggedMessage {
  readonly from: Party;
  readonly to: Party;
  /** A long line is cut short. */
  readonly line: string;
  readonly sentAt: Micros;
  /** When it arrived, or would have. */
  readonly at: Micros;
  readonly hasArrived: boolean;
}

const maxLine = 2 ** 14;
const blockLength = 2 ** 18;
/** The log ends here, or when the disk is full. */
const maxBytes = 1024 * mebibyte;
/** At most this much is read back at once. */
const maxReadBytes = 128 * mebibyte;

export class MessageLog {
  readonly #file: number;
  /** Each block has messages that were sent from `from` on, and arrived until `until`. */
  readonly #blocks: {
    readonly from: Micros;
    readonly until: Micros;
    readonly start: number;
    readonly length: number;
  }[] = [];
  readonly #sites = new Map<string, number>();
  #text = "";
  #span = { from: Infinity, until: 0 };
  #bytes = 0;

  constructor(path: string) {
    this.#file = openSync(path, "w+");
    unlinkSync(path);
  }

  add(from: Party, to: Party, line: string, sentAt: Micros, at: Micros, hasArrived: boolean): void {
    if (this.#bytes >= maxBytes) return;
    this.#sites.set(from.name, from.site);
    if (sentAt < this.#span.from) this.#span.from = sentAt;
    if (at > this.#span.until) this.#span.until = at;
    const content =
      line.length > maxLine ? `"beginning":${JSON.stringify(line.slice(0, maxLine))}` : `"message":${line.trimEnd()}`;
    this.#text += `{"from":"${from.name}","to":"${to.name}","sentAt":${sentAt},"at":${at},"arrived":${hasArrived},${content}}\n`;
    if (this.#text.length >= blockLength) this.#flush();
  }

  /** Returns the latest `most` of the messages that were sent in this time. */
  between(from: Micros, until: Micros, most: number): LoggedMessage[] {
    const found: LoggedMessage[][] = [];
    let count = 0;
    for (const text of this.#backwards(from, until)) {
      const lines = text.split("\n").slice(0, -1);
      const messages = lines.map((line) => this.#parse(line)).filter(({ sentAt }) => sentAt >= from && sentAt <= until);
      found.push(messages);
      if ((count += messages.length) >= most) break;
    }
    return found.toReversed().flat().slice(-most);
  }

  /** Returns the log as JSON Lines. If it is too long, this is the part that leads up to `failedAt`. */
  jsonLines(failedAt: Micros): string {
    this.#flush();
    return [...this.#backwards(0, this.#bytes > maxReadBytes ? failedAt : Infinity)].toReversed().join("");
  }

  close(): void {
    closeSync(this.#file);
  }

  /** Yields the blocks of this time, the latest first. */
  *#backwards(from: Micros, until: Micros): Generator<string> {
    this.#flush();
    let read = 0;
    for (const block of this.#blocks.toReversed()) {
      if (block.until < from || block.from > until) continue;
      if ((read += block.length) > maxReadBytes) return;
      const bytes = Buffer.alloc(block.length);
      readSync(this.#file, bytes, 0, block.length, block.start);
      yield bytes.toString();
    }
  }

  #flush(): void {
    const [start, bytes] = [this.#bytes, Buffer.from(this.#text)];
    try {
      const length = writeSync(this.#file, bytes);
      this.#blocks.push({ ...this.#span, start, length });
      this.#bytes += length;
    } catch {
      this.#bytes = maxBytes;
    }
    [this.#text, this.#span] = ["", { from: Infinity, until: 0 }];
  }

  #parse(text: string): LoggedMessage {
    const [, from, to, sentAt, at, hasArrived, field, line] =
      /^\{"from":"(.*?)","to":"(.*?)","sentAt":(\d+),"at":(\d+),"arrived":(\w+),"(\w+)":(.*)\}$/s.exec(text)!;
    const party = (name: string): Party => ({ name, site: this.#sites.get(name) ?? 0 });
    return {
      from: party(from!),
      to: party(to!),
      line: field === "message" ? line! : (JSON.parse(line!) as string),
      sentAt: Number(sentAt),
      at: Number(at),
      hasArrived: hasArrived === "true",
    };
  }
}
