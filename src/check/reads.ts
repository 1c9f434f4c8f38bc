/**
 * Checks reads online, from the versions and positions in response headers. It keeps no history and does no search. It
 * runs next to the clients, and compares the responses that it sees in one order.
 *
 * It does not notice a key that a scan lacks, and learns no version from a response that a session repeats. The check of
 * a whole history covers both. The mutants RD-1 to RD-10 test this checker.
 */
import type { Operation, OperationResult } from "../sdk/core/operation.ts";
import type { ReadKind, ResponseHeader } from "../sdk/core/read-kind.ts";
import { LinearizableReads } from "./linearizable-reads.ts";
import type { Violation } from "./violation.ts";

/** A stale replica serves many reads, and more reports would only bury the first. */
const maxViolations = 10;
/** The number of positions whose states are remembered. */
const remembered = 4096;

export class ReadChecker {
  /** The kind of read that clients ask for. */
  readonly by: ReadKind;
  /** This is false until the first read, so a load without reads pays nothing. */
  hasReads: boolean;
  readonly violations: Violation[] = [];
  /** The number of each client that has joined, by its index. */
  readonly #clients: number[] = [];
  readonly #linearizable = new LinearizableReads(({ key, client, version, other }) =>
    this.violated(
      `key ${JSON.stringify(key)}: client ${this.#clients[client]} read version ${version}, but client ${this.#clients[other.client]} had an ` +
        `answer with version ${other.version} before that read began`,
    ),
  );
  /** With local reads, this says whether the open request of each index is a read. */
  readonly #isReading: boolean[] = [];
  /** The highest position that each client has seen. */
  readonly #positions = new Map<number, number>();
  /** The state that a local read saw at each position, indexed modulo `remembered`. */
  readonly #states = new Map<number, ResponseHeader & { readonly client: number }>();
  #localReads = 0;
  /** This is the highest position that any client has seen. */
  #highest = 0;
  #sharesPositions = false;

  constructor(by: ReadKind = "log") {
    this.by = by;
    this.hasReads = by !== "log" && by !== "snapshot";
  }

  /** Returns the number of reads that there was something to compare with. A read of several keys counts for each. */
  get examined(): number {
    return this.#linearizable.examined + this.#localReads;
  }

  /** Lets each later local read wait for all that any client has seen, which makes it linearizable. */
  sharePositions(): void {
    this.#sharesPositions = true;
  }

  get minPosition(): number {
    return this.#sharesPositions ? this.#highest : 0;
  }

  /** Returns the index by which the other methods know this client. */
  join(client: number): number {
    return this.#clients.push(client) - 1;
  }

  /** Records that a client is about to send a request for the first time. A write may be reported later, up to its response. */
  began(index: number, operation: Operation, isRead: boolean): void {
    if (this.by === "snapshot") return; // These reads return old versions, so only a history can check them.
    this.hasReads = true;
    if (this.by === "local") this.#isReading[index] = isRead;
    else this.#linearizable.called(index, operation, isRead);
  }

  /** Checks the response to that request. Once `hasReads` is set, call it for every operation. */
  answered(index: number, result: OperationResult, seen: ResponseHeader): void {
    if (this.by === "local") this.#checkSequential(this.#clients[index]!, this.#isReading[index]!, seen);
    else this.#linearizable.answered(index, result, seen.versions);
  }

  /** With local reads, returns the highest position that the client has seen. */
  positionOf(client: number): number | undefined {
    return this.by === "local" ? this.#positions.get(client) : undefined;
  }

  /** Checks that no client goes back in time, and that all clients see states of one order. */
  #checkSequential(client: number, isRead: boolean, seen: ResponseHeader): void {
    const { position, mark } = seen;
    const before = this.#positions.get(client) ?? 0;
    if (position > before) this.#positions.set(client, position);
    if (position > this.#highest) this.#highest = position;
    if (!isRead) return;
    this.#localReads++;
    if (position < before)
      this.violated(`client ${client} read the state after ${position} commands, but had seen that after ${before}`);
    const other = this.#states.get(position % remembered);
    if (other?.position !== position) this.#states.set(position % remembered, { ...seen, client });
    else if (other.mark !== mark)
      this.violated(
        `clients ${other.client} and ${client} each read a state after ${position} commands, but not after the same: ` +
          "no one order has both",
      );
  }

  /** Clients also report here what their workload finds wrong with a read. */
  violated(detail: string, check: Violation["check"] = "reads"): void {
    if (this.violations.length < maxViolations) this.violations.push({ check, detail });
  }
}
