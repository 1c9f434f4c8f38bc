/**
 * Checks that a protocol has at most one membership change in progress. A replica opens a change when it persists one
 * that it was asked to propose. If that change is ever executed, no other change may have been executed in between.
 */
import { commandName, wantedMembers, type Command, type CommandId } from "../../sdk/core/command.ts";

export class ConfChangeChecker {
  /** The changes that the replica was asked to propose, and has not yet persisted, forwarded or rejected. */
  readonly #asked = new Set<CommandId>();
  /** Maps each open change to the number of changes that had been executed when it was opened. */
  readonly #opened = new Map<CommandId, number>();
  /** While this is false, the engine need not call `persisted`. */
  isAsked = false;

  asked(command: Command): void {
    if (wantedMembers(command) === null) return;
    this.#asked.add(command.id);
    this.isAsked = true;
  }

  /** Notes that the replica can no longer open this change. */
  passed(id: CommandId): void {
    if (this.isAsked && this.#asked.delete(id)) this.isAsked = this.#asked.size > 0;
  }

  /** `changes` is the number of changes that have been executed. */
  persisted(record: object, changes: number): void {
    for (const id of this.#asked) {
      if (!holds(record, id)) continue;
      this.#opened.set(id, changes);
      this.passed(id);
    }
  }

  /** Notes that the change is executed after `changes` others. Returns the violation, or null. */
  executed(id: CommandId, changes: number): string | null {
    const then = this.#opened.get(id) ?? changes;
    this.#opened.delete(id);
    this.passed(id);
    if (then === changes) return null;
    return `began change ${changes + 1} of members (command ${commandName(id)}) while change ${then + 1} was open`;
  }
}

/** Searches a journal record of any shape for a command. */
const holds = (value: unknown, id: CommandId): boolean => {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return false;
  if ("payload" in value && "id" in value) return value.id === id;
  return Object.values(value).some((field) => holds(field, id));
};
