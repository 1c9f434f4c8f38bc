/** One copy of a machine's state. It makes each command atomic, so that one which throws has no effect. */
import { createRandom, type Random } from "../../../sdk/core/random.ts";
import { canonical, machineLimits, messageOf, type Call } from "./calls.ts";
import { CommandError, type Machine } from "./index.ts";
import { decodeSnapshot, encodeSnapshot } from "./snapshot.ts";

/** The calls that a rollback repeats have this many bytes at most, or as many as the snapshot if that is larger. */
const minLogBytes = 2 ** 18;

export class Instance {
  readonly #machine: Machine;
  #state: unknown;
  /** The state is that of this snapshot, or else the initial one, after these calls. */
  #base: Uint8Array | null;
  #log: string[] = [];
  #logBytes = 0;

  /** Throws what the machine throws. */
  constructor(machine: Machine, snapshot: Uint8Array | null = null) {
    this.#machine = machine;
    this.#base = snapshot;
    this.#state = this.#restored();
  }

  /** Returns the text of an `Outcome`. */
  apply(call: string, isReadOnly: boolean): string {
    let outcome: string;
    try {
      const result = canonical(this.#run(call));
      if (result.length > machineLimits.resultBytes)
        throw new RangeError(`the result has ${result.length} bytes; allowed: ${machineLimits.resultBytes}`);
      outcome = `{"result":${result}}`;
    } catch (error) {
      if (!(error instanceof CommandError)) {
        if (!isReadOnly) this.#rollBack();
        return canonical({ error: messageOf(error), unexpected: true });
      }
      outcome = canonical({ error: messageOf(error) });
    }
    if (isReadOnly) return outcome;
    // A failed call is logged too, so that replicas agree even if the machine has changed something before it threw.
    this.#log.push(call);
    this.#logBytes += call.length;
    if (this.#logBytes > Math.max(minLogBytes, this.#base?.length ?? 0)) this.snapshot();
    return outcome;
  }

  /** Only the machine knows the size of its state, so this goes by the last snapshot and the calls since. */
  snapshotBytes(): number {
    return (this.#base?.length ?? 0) + this.#logBytes;
  }

  /** Throws if the machine does, or returns what cannot be stored. */
  snapshot(): Uint8Array {
    let snapshot: Uint8Array;
    try {
      snapshot = encodeSnapshot(this.#machine.snapshot(this.#state));
    } catch (error) {
      throw new Error(`machine ${this.#machine.name}: snapshot failed: ${messageOf(error)}`, { cause: error });
    }
    [this.#base, this.#log, this.#logBytes] = [snapshot, [], 0];
    return snapshot;
  }

  #run(call: string): unknown {
    const [now, seed, command] = JSON.parse(call) as Call;
    // A generator takes only 32 bits of its seed, which would repeat a command's numbers after some thousand commands.
    let halves: Random[] | undefined;
    const random = (): number => {
      halves ??= [createRandom(seed % 2 ** 26, "low"), createRandom(Math.floor(seed / 2 ** 26), "high")];
      return (halves[0]!.unit() + halves[1]!.unit()) % 1;
    };
    const result = this.#machine.apply(this.#state, command, { now, random });
    // A promise fails its command, and its rejection must not end the process.
    if (result instanceof Promise) result.catch(() => {});
    return result;
  }

  #restored(): unknown {
    const [machine, base] = [this.#machine, this.#base];
    try {
      if (base === null) return machine.create();
      return machine.restore(decodeSnapshot(base));
    } catch (error) {
      throw new Error(`machine ${machine.name}: ${base === null ? "create" : "restore"} failed: ${messageOf(error)}`, {
        cause: error,
      });
    }
  }

  /** It ends with a snapshot, so that a series of failures does not repeat the same calls each time. */
  #rollBack(): void {
    this.#state = this.#restored();
    for (const call of this.#log) {
      try {
        this.#run(call);
      } catch {
        // It has failed the first time too.
      }
    }
    if (this.#log.length > 0) this.snapshot();
  }
}
