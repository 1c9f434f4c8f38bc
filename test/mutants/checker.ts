import type { Edit } from "./mutant.ts";

/** A mistake in the linearizability checker, or in the reader of its histories. */
export interface CheckerMutant {
  readonly id: string;
  readonly what: string;
  readonly edits: readonly Edit[];
}

const at = (file: string, find: string, replace: string): Edit => ({ file: `src/check/${file}`, find, replace });
const inSearch = (file: string, find: string, replace: string): Edit => at(`linearizability/${file}`, find, replace);

export const checkerMutants: readonly CheckerMutant[] = [
  {
    id: "L-1",
    what: "operations that never return are dropped",
    edits: [at("event-reader.ts", "for (const { operation } of this.#open.values()) this.leaveOpen(operation);", "")],
  },
  {
    id: "L-2",
    what: "an operation that failed counts as done",
    edits: [at("history-reader.ts", 'if (type === "fail" && !operation.mismatch)', "if (false)")],
  },
  {
    id: "L-3",
    what: "an operation that failed counts as of unknown outcome",
    edits: [
      at(
        "history-reader.ts",
        'if (type === "fail" && !operation.mismatch)',
        'if (type === "fail" && !operation.mismatch) return this.#record(operation); if (false)',
      ),
    ],
  },
  {
    id: "L-4",
    what: "info counts as failed",
    edits: [at("history-reader.ts", 'type === "fail" && !op', 'type !== "ok" && !op')],
  },
  {
    id: "L-5",
    what: "info counts as returned",
    edits: [at("history-reader.ts", 'if (type !== "info") {', "{")],
  },
  {
    id: "L-6",
    what: "real time is ignored: everything was called at the beginning",
    edits: [
      inSearch(
        "timeline.ts",
        "calls < returned && closed[byCall[calls]!]!.called < at; calls++",
        "calls < returned; calls++",
      ),
    ],
  },
  {
    id: "L-7",
    what: "what was visited is told without the state",
    edits: [
      inSearch("memo.ts", "rows[at] !== state || ", ""),
      inSearch("memo.ts", "Math.imul(state, 0xcc9e2d51)", "0"),
    ],
  },
  {
    id: "L-8",
    what: "what was visited is told without the operations open",
    edits: [
      inSearch("memo.ts", " || !this.#equals(at + 1, words)", " || rows[at + 1] !== words[0]"),
      inSearch("memo.ts", "i < from + this.#words", "i < from + 1"),
    ],
  },
  {
    id: "L-9",
    what: "a configuration covers those that used fewer unknown outcomes",
    edits: [
      inSearch(
        "memo.ts",
        "if (this.#within(rows, used, unknown, 0)) return false;",
        "if (this.#within(unknown, 0, rows, used)) return false;",
      ),
    ],
  },
  {
    id: "L-10",
    what: "going back leaves what was let in",
    edits: [inSearch("frontier.ts", "        this.occupant[slot[called]!] = before[called]!;\n", "")],
  },
  {
    id: "L-11",
    what: "a cas swaps whatever is there",
    edits: [inSearch("kv-machine.ts", "      return expected;\n", "      return undefined;\n")],
  },
  {
    id: "L-12",
    what: "a cas with unknown outcome swaps whatever is there",
    edits: [
      inSearch(
        "kv-machine.ts",
        "      return expected;\n",
        "      return returned < Infinity ? expected : undefined;\n",
      ),
    ],
  },
  {
    id: "L-13",
    what: "what a swap found is not looked at",
    edits: [
      inSearch(
        "kv-machine.ts",
        '    case "read":\n    case "swap":\n',
        '    case "swap":\n      return undefined;\n    case "read":\n',
      ),
    ],
  },
  {
    id: "L-14",
    what: "a state that one remaining operation asks for is merged with those nobody asks for",
    edits: [inSearch("kv-machine.ts", "this.#wanted[state]! > fewer", "this.#wanted[state]! > fewer + 1")],
  },
  {
    id: "L-15",
    what: "a state still asked for may not be left, even if it can be made again",
    edits: [inSearch("kv-machine.ts", " && this.#makers[state] === 0)", ")")],
  },
  {
    id: "L-16",
    what: "a cas that fits goes first, and nothing else is tried",
    edits: [
      inSearch("kv-machine.ts", "return guard === state && this.#isReadOnly(operation);", "return guard === state;"),
    ],
  },
  {
    id: "L-17",
    what: "of alike operations the first goes first, called or not",
    edits: [
      inSearch(
        "search.ts",
        "    if (twin < 0) return false;\n    return twin <",
        "    if (twin >= 0) return this.#frontier.taken[twin] === 0;\n    return twin <",
      ),
    ],
  },
  {
    id: "L-18",
    what: "an unknown outcome is left out unless it helps the operation due",
    edits: [
      inSearch(
        "search.ts",
        "if (next >= due && taken[next] === 0) helps",
        "if (next === due && taken[next] === 0) helps",
      ),
    ],
  },
  {
    id: "L-19",
    what: "two unknown outcomes that touch nothing in common never stand side by side",
    edits: [
      inSearch(
        "search.ts",
        "operation < this.#timeline.returned && this.#machine.independent",
        "this.#machine.independent",
      ),
    ],
  },
  {
    id: "L-20",
    what: "of two ways in which a string can have come about the first is taken for the only one",
    edits: [
      inSearch(
        "kv-appends.ts",
        "if (text === undefined || another !== undefined) continue;",
        "if (text === undefined) continue;",
      ),
    ],
  },
  {
    id: "L-21",
    what: "a string that begins with an append was absent before, never empty",
    edits: [
      inSearch(
        "kv-appends.ts",
        'return written.has(empty) || appended.has("") ? undefined : states.of(null);',
        "return states.of(null);",
      ),
    ],
  },
  {
    id: "L-22",
    what: "a transaction is checked with its first key alone",
    edits: [
      inSearch(
        "kv.ts",
        "stepsOf(operation).map(({ key }) => key)",
        "stepsOf(operation).slice(0, 1).map(({ key }) => key)",
      ),
    ],
  },
  {
    id: "L-23",
    what: "where operations join keys, each key is checked by itself and no more",
    edits: [
      inSearch(
        "check.ts",
        "const outcome = search.advance(turn);",
        "const outcome = search.advance(turn); if (task.partition.keys.length > 1) { more.push(...startProjections(task, model).map((part) => ({ ...part, whole: true }))); continue; }",
      ),
    ],
  },
  {
    id: "L-24",
    what: "what a transaction reads, its own writes before it have no part in",
    edits: [
      inSearch(
        "store-machine.ts",
        "      store = this.#states.set(store, key, after);\n      if (repeats)",
        "      store = this.#states.set(store, key, repeats ? this.#states.get(state, key) : after);\n      if (repeats)",
      ),
    ],
  },
  {
    id: "L-25",
    what: "a scan does not tell what is absent",
    edits: [inSearch("kv-steps.ts", "      ...inRange.map((key) => ({ ...read, key, result: null })),\n", "")],
  },
  {
    id: "L-26",
    what: "a scan with a full result tells what is absent behind it",
    edits: [inSearch("kv-steps.ts", "result!.length < limit ? bound", "true ? bound")],
  },
  {
    id: "L-27",
    what: "a scan may have more in it than was asked for, in any order",
    edits: [inSearch("store-machine.ts", "    if (impossible) return refused;\n", "")],
  },
  {
    id: "L-28",
    what: "when the time is up, what is not refuted holds",
    edits: [
      inSearch(
        "check.ts",
        '        return { linearizable: "unknown", reason: "time"',
        '        if (left.length > 0) return { linearizable: true };\n        return { linearizable: "unknown", reason: "time"',
      ),
    ],
  },
  {
    id: "L-29",
    what: "what does not fit into memory holds",
    edits: [
      inSearch(
        "check.ts",
        'if (task.whole && outcome === "more") outOfMemory',
        'if (task.whole && outcome !== "more") outOfMemory',
      ),
    ],
  },
  {
    id: "L-30",
    what: "there is no order if none agrees with the guess",
    edits: [inSearch("search.ts", "else if (this.#stalled >= 0) this.#suspendGuess();", "")],
  },
  {
    id: "L-31",
    what: "a state that only an unresolved append extends is lost",
    edits: [inSearch("kv-machine.ts", "for (const state of extended) this.#wanted[state] = 1;", "")],
  },
];
