/**
 * Keeps the messages of a run on disk, because only the check after the run says which of them a diagram needs. The file is unlinked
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

const maxLine = 2000;
const blockLength = 2 ** 18;
/** The log ends here, or when the disk is full. */
const maxBytes = 1024 * mebibyte;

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
    this.#text += `${from.name} ${to.name} ${sentAt} ${at} ${hasArrived ? 1 : 0} ${line.length > maxLine ? line.slice(0, maxLine) : line}\n`;
    // The beginning of a line keeps all of it in memory until it is written.
    if (this.#text.length >= blockLength || line.length >= blockLength) this.#flush();
  }

  /** Returns the latest `most` of the messages that were sent in this time. */
  between(from: Micros, until: Micros, most: number): LoggedMessage[] {
    this.#flush();
    const found: LoggedMessage[][] = [];
    let count = 0;
    for (const block of this.#blocks.toReversed()) {
      if (block.until < from || block.from > until || count >= most) continue;
      const bytes = Buffer.alloc(block.length);
      readSync(this.#file, bytes, 0, block.length, block.start);
      const lines = bytes.toString().split("\n").slice(0, -1);
      const messages = lines.map((line) => this.#parse(line)).filter(({ sentAt }) => sentAt >= from && sentAt <= until);
      count += messages.length;
      found.push(messages);
    }
    return found.toReversed().flat().slice(-most);
  }

  close(): void {
    closeSync(this.#file);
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
    const [, from, to, sentAt, at, hasArrived, line] = /^(\S+) (\S+) (\d+) (\d+) (\d) (.*)$/s.exec(text)!;
    const party = (name: string): Party => ({ name, site: this.#sites.get(name) ?? 0 });
    return {
      from: party(from!),
      to: party(to!),
      line: line!,
      sentAt: Number(sentAt),
      at: Number(at),
      hasArrived: hasArrived === "1",
    };
  }
}
