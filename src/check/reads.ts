/**
 * Judges reads by what answers say about the state that gave them: no history is kept, and nothing is searched. It stands
 * where clients do, and compares those that it sees in one order.
 */
import { isReadOnly, keysOf, keysSeen, type Operation, type OperationResult } from "../core/operation.ts";
import type { ReadKind, Seen } from "../core/read-kind.ts";
import type { Violation } from "./violation.ts";

/** A stale replica answers many reads: more would only bury the first. */
const reported = 10;
/** Positions whose states are remembered. */
const remembered = 4096;

/** The highest version of a key that an answer has shown. */
interface Shown {
  readonly version: number;
  readonly client: number;
  /** Answers before that one. */
  readonly at: number;
}

/** A linearizable read that has no answer yet. */
interface Begun {
  readonly at: number;
  /** By its keys. Undefined: a scan, whose keys its answer will tell. */
  readonly least: readonly (Shown | undefined)[] | undefined;
}

export class ReadJudge {
  readonly violations: Violation[] = [];
  /** How clients ask for their reads. */
  readonly by: ReadKind;
  /** A load without reads pays nothing. */
  hasReads: boolean;
  #answers = 0;
  readonly #shown = new Map<string, Shown>();
  /** By client. */
  readonly #begun = new Map<number, Begun>();
  /** By client: the highest position that it was shown. */
  readonly #positions = new Map<number, number>();
  /** By position, modulo `remembered`: the state that a local read saw there. */
  readonly #states = new Map<number, Seen & { readonly client: number }>();

  constructor(by: ReadKind = "log") {
    this.by = by;
    this.hasReads = by !== "log";
  }

  /** A client is about to send a read for the first time. */
  began(client: number, operation: Operation): void {
    this.hasReads = true;
    if (this.by === "local") return;
    this.#begun.set(client, { at: this.#answers, least: keysOf(operation)?.map((key) => this.#shown.get(key)) });
  }

  /** Of any operation, once there are reads. */
  answered(client: number, operation: Operation, result: OperationResult, seen: Seen): void {
    if (this.by === "local") this.#judgeSequential(client, operation, seen);
    else this.#judgeLinearizable(client, operation, result, seen);
  }

  /** With local reads: how far the client has seen. */
  positionOf(client: number): number | undefined {
    return this.by === "local" ? this.#positions.get(client) : undefined;
  }

  /** Key by key, because a protocol need not order writes of different keys, nor have a read wait for them. */
  #judgeLinearizable(client: number, operation: Operation, result: OperationResult, { versions }: Seen): void {
    const begun = isReadOnly(operation) ? this.#begun.get(client) : undefined;
    const keys = keysSeen(operation, result);
    for (const [place, version] of versions.entries()) {
      const key = keys[place]!;
      const shown = this.#shown.get(key);
      if (shown === undefined || isBelow(shown.version, version))
        this.#shown.set(key, { version, client, at: this.#answers });
      if (begun === undefined) continue;
      const least = begun.least === undefined ? shown : begun.least[place];
      if (least === undefined || least.at >= begun.at || !isBelow(version, least.version)) continue;
      this.#violated(
        `key "${key}": client ${client} read version ${version}, but client ${least.client} had an answer with ` +
          `version ${least.version} before that read began`,
      );
    }
    this.#answers++;
  }

  /** No client goes back, and all see states of one order. */
  #judgeSequential(client: number, operation: Operation, seen: Seen): void {
    const { position, mark } = seen;
    const before = this.#positions.get(client) ?? 0;
    if (position > before) this.#positions.set(client, position);
    if (!isReadOnly(operation)) return;
    if (position < before)
      this.#violated(`client ${client} read the state after ${position} commands, but had seen that after ${before}`);
    const other = this.#states.get(position % remembered);
    if (other?.position !== position) this.#states.set(position % remembered, { ...seen, client });
    else if (other.mark !== mark)
      this.#violated(
        `clients ${other.client} and ${client} each read a state after ${position} commands, but not after the same: ` +
          "no one order has both",
      );
  }

  #violated(detail: string): void {
    if (this.violations.length < reported) this.violations.push({ check: "reads", detail });
  }
}

/** Versions wrap around. */
const isBelow = (version: number, other: number): boolean => ((version - other) | 0) < 0;
