/**
 * Gives every log the order that a layer relies on, which is known as primary order.
 *
 * Paxos decides each slot by itself. A new leader may fill a slot with a no-op and keep the next one, or revive a proposal
 * that its predecessor never saw. So a leader numbers its proposals, and all replicas skip those that are out of turn.
 * Journals hold these numbers, in commands and in front of snapshots, so they must stay readable.
 */
import { invariant } from "../core/assert.ts";
import { Reader, Writer } from "../core/bytes.ts";
import { noop, type Command } from "../core/command.ts";

/** A key is below this, and the numbers of proposals wrap around here. */
const keyLimit = 2 ** 31;
const addedKeys = 3;
/** The upper part of a ballot is below this. Real keys are hashes, so they seldom are. */
const upperLimit = 2 ** 10;

/**
 * Returns the command as it enters the log. A leader's first proposal has the number 0. The ballot and the number follow
 * the command's keys, so that its payload is not copied and traces can read it. At worst, they cause a false conflict.
 */
export const numbered = ({ id, readOnly, keys, payload }: Command, ballot: number, number: number): Command => {
  const upper = Math.floor(ballot / keyLimit);
  invariant(upper < upperLimit, "under a layer, a ballot is below 2^41");
  return { id, readOnly, keys: [...keys, upper, ballot % keyLimit, number % keyLimit], payload };
};

/**
 * One log may have entries with and without numbers. A command whose own keys pass this test must always be numbered,
 * or its keys would be taken for a number.
 */
export const isNumbered = ({ keys }: Command): boolean => keys.length >= addedKeys && keys.at(-3)! < upperLimit;

const ballotOf = ({ keys }: Command): number => keys.at(-3)! * keyLimit + keys.at(-2)!;

export class ProposalOrder {
  /** The latest ballot of which a proposal was executed, and how many of them were. This is replicated state. */
  #ballot = 0;
  #executed = 0;

  /** Takes the next numbered entry of the log. Returns its command, or `noop` if it is out of turn. */
  next(entry: Command): Command {
    const { id, readOnly, keys, payload } = entry;
    const ballot = ballotOf(entry);
    const expected = ballot === this.#ballot ? this.#executed : 0;
    if (ballot < this.#ballot || keys.at(-1) !== expected % keyLimit) return noop;
    this.#ballot = ballot;
    this.#executed = expected + 1;
    return { id, readOnly, keys: keys.slice(0, -addedKeys), payload };
  }

  hasExecuted(ballot: number, number: number): boolean {
    return ballot === this.#ballot && number < this.#executed;
  }

  /** Returns a snapshot that has this state and that of the state machine. */
  snapshot(machine: Uint8Array): Uint8Array {
    const writer = new Writer();
    writer.uint(this.#ballot);
    writer.uint(this.#executed);
    writer.raw(machine);
    return writer.bytes.subarray(0, writer.length);
  }

  /** `install` gets the state machine's part. If it throws, nothing changes here. */
  install(snapshot: Uint8Array, install: (machine: Uint8Array) => void): void {
    const reader = new Reader(snapshot);
    const [ballot, executed] = [reader.uint(), reader.uint()];
    install(snapshot.subarray(reader.position));
    [this.#ballot, this.#executed] = [ballot, executed];
  }
}
