/** Keeps the events of a history in flat memory. As objects, the garbage collector would copy and mark each of them while the load runs. */
import { Reader, Writer } from "../sdk/core/bytes.ts";
import type { Micros } from "../sdk/core/ids.ts";
import { readOperation, readResult, writeOperation, writeResult } from "../sdk/core/operation.ts";
import type { Operation, OperationResult } from "../sdk/core/operation.ts";
import { readText, writeText } from "../sdk/core/text.ts";

const types = ["called", "returned", "failed", "abandoned", "repeated"] as const;
type Plain = Exclude<(typeof types)[number], "called" | "returned">;

export type LoggedEvent = { readonly client: number; readonly now: Micros } & (
  | { readonly type: "called"; readonly operation: Operation; readonly end: string | undefined }
  | { readonly type: "returned"; readonly result: OperationResult; readonly position: number | undefined }
  | { readonly type: Plain; readonly number: number }
);

/** An event has four numbers: its type, client and time, and one whose meaning depends on the type. */
const numbersEach = 4;
const none = -1;
/** The log grows by blocks, so that it is never copied as a whole. */
const blockNumbers = 1024 * numbersEach;

interface Block {
  readonly numbers: Float64Array;
  /** The encoded operations and results of the events. */
  readonly bytes: Uint8Array;
}

export class EventLog {
  readonly #blocks: Block[] = [];
  /** It grows up to the size of a block, because the fuzzer makes thousands of tiny histories in a second. */
  #numbers = new Float64Array(16 * numbersEach);
  #length = 0;
  readonly #bytes = new Writer();

  called(client: number, now: Micros, operation: Operation, end: string | undefined): void {
    this.#add(0, client, now, end === undefined ? none : 0);
    writeOperation(this.#bytes, operation);
    if (end !== undefined) writeText(this.#bytes, end);
  }

  returned(client: number, now: Micros, result: OperationResult, position = none): void {
    this.#add(1, client, now, position);
    writeResult(this.#bytes, result);
  }

  add(type: Plain, client: number, now: Micros, number = none): void {
    this.#add(types.indexOf(type), client, now, number);
  }

  /** Returns the events in order, and forgets them. */
  *take(): Generator<LoggedEvent> {
    if (this.#length > 0) this.#endBlock();
    for (const { numbers, bytes } of this.#blocks.splice(0)) {
      const reader = new Reader(bytes);
      for (let at = 0; at < numbers.length; at += numbersEach) {
        const [type, client, now, number] = [
          types[numbers[at]!]!,
          numbers[at + 1]!,
          numbers[at + 2]!,
          numbers[at + 3]!,
        ];
        if (type === "called")
          yield {
            type,
            client,
            now,
            operation: readOperation(reader),
            end: number === none ? undefined : readText(reader),
          };
        else if (type === "returned")
          yield { type, client, now, result: readResult(reader), position: number === none ? undefined : number };
        else yield { type, client, now, number };
      }
    }
  }

  #add(type: number, client: number, now: Micros, number: number): void {
    if (this.#length === this.#numbers.length) this.#makeRoom();
    const numbers = this.#numbers;
    const at = this.#length;
    numbers[at] = type;
    numbers[at + 1] = client;
    numbers[at + 2] = now;
    numbers[at + 3] = number;
    this.#length = at + numbersEach;
  }

  #makeRoom(): void {
    if (this.#length === blockNumbers) return this.#endBlock();
    const larger = new Float64Array(4 * this.#length);
    larger.set(this.#numbers);
    this.#numbers = larger;
  }

  #endBlock(): void {
    this.#blocks.push({ numbers: this.#numbers.slice(0, this.#length), bytes: this.#bytes.copy() });
    this.#length = 0;
    this.#bytes.reset();
  }
}
