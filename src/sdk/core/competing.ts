/**
 * Lets the clients of a run compete for the same value; see `Workload.competes`. It assumes that operations take effect in the
 * order in which they are drawn. That needs no replies, and holds often enough however many clients share a key.
 */
import { sameBytes } from "./bytes.ts";
import { isOperation, type KeyOperation, type Operation } from "./operation.ts";
import { mixBits } from "./random.ts";
import type { Draw, OperationSource, Workload } from "./workload.ts";

/** Says what a key probably holds, and what it held before. Null means that it is absent, or that its value is unknown. */
interface Guess {
  value: Uint8Array | null;
  replaced: Uint8Array | null;
  byCas: boolean;
}

/** These shares of the compare-and-swaps expect the value that another one, or a plain write, has just replaced. */
const [afterCas, afterWrite] = [0.6, 0.1];
/** A value that appends have made longer than this is not followed further. */
const maxAppended = 1024;

/** Returns the workload for one run. Its clients share their guesses, so it must not serve a second run. */
export const competing = <W extends Pick<Workload, "create" | "competes">>(workload: W): W => {
  if (workload.competes !== true) return workload;
  const guesses = new Map<string, Guess>();
  let choices = 0;

  const expectedOf = ({ value, replaced, byCas }: Guess): Uint8Array | null =>
    mixBits(++choices) < (byCas ? afterCas : afterWrite) * 2 ** 32 ? (replaced ?? value) : (value ?? replaced);

  const onKey = (drawn: KeyOperation): KeyOperation => {
    if (drawn.type === "get") return drawn;
    let guess = guesses.get(drawn.key);
    if (guess === undefined) guesses.set(drawn.key, (guess = { value: null, replaced: null, byCas: false }));
    const operation: KeyOperation =
      drawn.type === "cas" && drawn.expected !== null
        ? { type: "cas", key: drawn.key, expected: expectedOf(guess) ?? drawn.expected, value: drawn.value }
        : drawn;
    if (operation.type === "cas" && !sameBytes(operation.expected, guess.value)) return operation;
    guess.replaced = guess.value;
    guess.value = valueAfter(operation, guess.value);
    guess.byCas = operation.type === "cas";
    return operation;
  };

  const aimed = (operation: Operation): Operation => {
    if (operation.type === "scan") return operation;
    if (operation.type !== "txn") return onKey(operation);
    const operations = operation.operations.map(onKey);
    return operations.every((each, i) => each === operation.operations[i]) ? operation : { ...operation, operations };
  };

  const create: Workload["create"] = (env, options) => new AimedSource(workload.create(env, options), aimed);
  return { ...workload, competes: false, create };
};

/** This is a class, because a closure for each client would take three objects. */
class AimedSource implements OperationSource {
  readonly #source: OperationSource;
  readonly #aimed: (operation: Operation) => Operation;

  constructor(source: OperationSource, aimed: (operation: Operation) => Operation) {
    this.#source = source;
    this.#aimed = aimed;
  }

  next(sequence: number, slot?: number): Draw {
    const draw = this.#source.next(sequence, slot);
    // The client reports an invalid draw.
    if (!isOperation(draw?.operation)) return draw;
    const operation = this.#aimed(draw.operation);
    return operation === draw.operation ? draw : { ...draw, operation };
  }
}

const valueAfter = (operation: KeyOperation, before: Uint8Array | null): Uint8Array | null => {
  if (!("value" in operation)) return null;
  if (operation.type !== "append" || before === null) return operation.value;
  if (before.length > maxAppended) return null;
  const joined = new Uint8Array(before.length + operation.value.length);
  joined.set(before);
  joined.set(operation.value, before.length);
  return joined;
};
