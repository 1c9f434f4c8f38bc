/**
 * A user's machine as a replica's state machine. It wraps the service's machine, which numbers the keys, counts their writes, and
 * applies all operations that are no calls. Snapshots have the format `userFormat`:
 *
 *     machine's name | its snapshot | the inner machine's format | the inner machine's section
 */
import { DecodeError, type Reader, type Writer } from "../../../sdk/core/bytes.ts";
import {
  isCallNext,
  isReadOnly,
  readOperation,
  type Operation,
  type OperationResult,
} from "../../../sdk/core/operation.ts";
import { hashText } from "../../../sdk/core/random.ts";
import { readText, writeText } from "../../../sdk/core/text.ts";
import { userFormat, type AccessListener, type StateMachine } from "../../engine/machine.ts";
import { ServiceMachine } from "../service/machine.ts";
import { bytesOf, textOf } from "./calls.ts";
import type { Machine } from "./index.ts";
import { Instance } from "./instance.ts";

export const replicated = (machine: Machine) => (): StateMachine => new Replicated(machine);

class Replicated extends ServiceMachine {
  readonly #machine: Machine;
  #instance: Instance;

  constructor(machine: Machine) {
    super();
    this.#machine = machine;
    this.#instance = new Instance(machine);
  }

  override apply(encoded: Reader, listener: AccessListener): OperationResult {
    if (!isCallNext(encoded)) return super.apply(encoded, listener);
    const operation = readOperation(encoded) as Operation & { type: "txn" };
    this.kv.applyDecoded({ type: "txn", operations: operation.operations }, listener);
    if (!isReadOnly(operation)) this.backups.discardParts();
    return this.#call(operation.call!, isReadOnly(operation));
  }

  override read(operation: Operation): OperationResult {
    const result = super.read(operation);
    return operation.type === "txn" && operation.call !== undefined ? this.#call(operation.call, true) : result;
  }

  override digest(): string {
    const snapshot = this.#instance.snapshot();
    let text = "";
    for (let at = 0; at < snapshot.length; at += 8192) text += String.fromCharCode(...snapshot.subarray(at, at + 8192));
    return `${this.#machine.name} of ${snapshot.length - 1} bytes, ${hashText(text).toString(16)}; ${super.digest()}`;
  }

  override get snapshotFormat(): number {
    return userFormat;
  }

  override snapshotBytes(): number {
    return this.#instance.snapshotBytes() + super.snapshotBytes();
  }

  override snapshot(writer: Writer, canonical?: boolean): void {
    const own = this.#instance.snapshot();
    writeText(writer, this.#machine.name);
    writer.uint(own.length);
    writer.raw(own);
    writer.byte(super.snapshotFormat);
    super.snapshot(writer, canonical);
  }

  override install(reader: Reader): void {
    const name = readText(reader);
    if (name !== this.#machine.name)
      throw new DecodeError(`the snapshot is of the machine ${name}, not of ${this.#machine.name}`);
    this.#instance = new Instance(this.#machine, new Uint8Array(reader.raw(reader.uint())));
    super.install(reader, reader.byte());
  }

  #call(call: Uint8Array, readsOnly: boolean): OperationResult {
    return {
      ok: true,
      value: bytesOf(`[[${this.lastVersions().join()}],${this.#instance.apply(textOf(call), readsOnly)}]`),
    };
  }
}
