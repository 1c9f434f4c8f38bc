/** Simplifies histories with appends before the search, by inferring where each append took effect. */
import type { KvStates } from "./kv-states.ts";
import { lost, type State } from "./model.ts";

/** The guard that holds in every state. */
export const any = -1;

export interface Appends {
  /** These appends certainly took effect, whether or not they returned. */
  readonly settled: ReadonlySet<number>;
  /** These are the states that the remaining appends may extend on the way to an observed string, and those that they then produce. */
  readonly extended: ReadonlySet<State>;
  readonly produced: ReadonlySet<State>;
}

/**
 * Most appends have distinct texts, so an observed string shows where each took effect. This function turns such
 * appends into operations with a guard and an effect, like a cas:
 *
 * - If only one append can have produced a string that certainly existed, then it did, from that string without its
 *   ending. That shorter string certainly existed too, so the rule repeats back to a write.
 * - An append leads to `lost` if it produces no observed string, and no prefix that other appends could extend to one.
 *
 * The others, mostly texts that were appended more than once, remain appends.
 *
 * `texts` has the text of each append, and `certain` the states that certainly existed. The `excluded` states of
 * mismatches count as observed. The function updates `guards` and `effects`.
 */
export const settleAppends = (
  states: KvStates,
  texts: ReadonlyMap<number, string>,
  certain: readonly State[],
  excluded: Int32Array,
  guards: Int32Array,
  effects: Int32Array,
): Appends => {
  const unsettled = new Map<string, Set<number>>();
  for (const [operation, text] of texts) unsettled.set(text, (unsettled.get(text) ?? new Set()).add(operation));
  const appended = new Set(unsettled.keys());
  const lengths = [...new Set(Array.from(unsettled.keys(), ({ length }) => length))];
  /** The states that operations other than appends produce. */
  const written = new Set(effects.filter((effect, operation) => !texts.has(operation) && effect !== guards[operation]));

  const empty = states.of("");
  const endsWithOneOf = (state: State, ends: { has(text: string): boolean }): string[] =>
    lengths
      .map((length) => states.ending(state, length))
      .filter((text) => text !== undefined && ends.has(text)) as string[];
  /** Returns whether any operation can have produced `state`. */
  const possible = (state: State): boolean =>
    state === empty || written.has(state) || endsWithOneOf(state, appended).length > 0;
  /** Returns the unsettled texts that `state` ends with, and whose removal leaves a possible state. */
  const endings = (state: State): string[] =>
    endsWithOneOf(state, unsettled).filter((text) => possible(states.without(state, text.length)));
  /** Returns the state before `text` was appended, if there is only one candidate. */
  const before = (state: State, text: string): State | undefined => {
    const shorter = states.without(state, text.length);
    if (shorter !== empty) return shorter;
    return written.has(empty) || appended.has("") ? undefined : states.of(null);
  };

  const settled = new Set<number>();
  const visited = new Set<State>();
  for (let todo = [...certain], state = todo.pop(); state !== undefined; state = todo.pop()) {
    if (visited.has(state) || written.has(state)) continue;
    visited.add(state);
    const [text, another] = endings(state);
    if (text === undefined || another !== undefined) continue;
    const [operation, twin] = unsettled.get(text)!;
    const from = before(state, text);
    if (twin !== undefined || from === undefined) continue;
    guards[operation!] = from;
    effects[operation!] = state;
    settled.add(operation!);
    unsettled.delete(text);
    todo.push(from);
  }

  const useful = new Set<string>();
  const [extended, produced] = [new Set<State>(), new Set<State>()];
  visited.clear();
  for (
    let todo = [...guards, ...excluded].filter((guard) => guard !== any), state = todo.pop();
    state !== undefined;
    state = todo.pop()
  ) {
    if (visited.has(state)) continue;
    visited.add(state);
    for (const text of endings(state)) {
      useful.add(text);
      const shorter = states.without(state, text.length);
      produced.add(state);
      extended.add(shorter);
      if (shorter === empty) extended.add(states.of(null));
      todo.push(shorter);
    }
  }
  for (const [text, operations] of unsettled) {
    if (!useful.has(text)) for (const operation of operations) effects[operation] = lost;
  }
  return { settled, extended, produced };
};
