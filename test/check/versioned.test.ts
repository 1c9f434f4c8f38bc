/** Versioned puts, from the file to the verdict, against a search of all orders under the labs' specification. */
import { createRandom, type Random } from "paxbench";
import { checkLinearizability, checkSequential, kv, readHistory } from "paxbench/check";
import { expect, test } from "vitest";
import type { KeyOperation } from "../../src/check/history.ts";
import { witnessText } from "../../src/check/linearizability/witness-text.ts";
import { seeds } from "../support/seeds.ts";
import { labRecords, versionedHistory } from "./formats.ts";
import { simulation } from "../support/kinds.ts";

interface Lab {
  ClientId: number;
  Call: number;
  Return: number;
  Input: { Op: number; Key: string; Value: string; Version: number };
  Output: { Value: string; Version: number; Err: string };
}

type State = Readonly<Record<string, readonly [value: string, version: number]>>;

/** Returns the state after a record, or null if the server cannot have replied so. */
const step = (state: State, { Input, Output, Return }: Lab): State | null => {
  const [value, version] = state[Input.Key] ?? ["", 0];
  if (Input.Op === 0) {
    const fits = Output.Err === "ErrNoKey" ? version === 0 : Output.Value === value && Output.Version === version;
    return fits || Return < 0 ? state : null;
  }
  const matches = Input.Version === version;
  const replies = matches ? ["OK"] : version === 0 ? ["ErrNoKey", "ErrVersion"] : ["ErrVersion"];
  if (Return >= 0 && Output.Err !== "ErrMaybe" && !replies.includes(Output.Err)) return null;
  return matches ? { ...state, [Input.Key]: [Input.Value, version + 1] } : state;
};

const hasOrder = (left: readonly Lab[], precedes: (a: Lab, b: Lab) => boolean, state: State = {}): boolean =>
  left.every(({ Return }) => Return < 0) ||
  left.some((next, i) => {
    const after = left.some((other) => precedes(other, next)) ? null : step(state, next);
    return after !== null && hasOrder(left.toSpliced(i, 1), precedes, after);
  });

const inRealTime = (a: Lab, b: Lab): boolean => a.Return >= 0 && a.Return < b.Call;

const mutate = (random: Random, { Input, Output }: Lab): void => {
  const part = random.below(3);
  if (Input.Op === 1 && part === 0) Input.Version = random.below(3);
  else if (Input.Op === 1) Output.Err = ["OK", "ErrVersion", "ErrNoKey", "ErrMaybe"][random.below(4)]!;
  else if (part === 0) Object.assign(Output, { Value: "", Version: 0, Err: "ErrNoKey" });
  else
    Object.assign(Output, { Err: "OK" }, part === 1 ? { Version: random.below(3) } : { Value: `v${random.below(3)}` });
};

test("verdicts are those of trying all orders, for both kinds of consistency", simulation, () => {
  const verdicts = new Set<string>();
  for (const seed of seeds(2000)) {
    const random = createRandom(seed, "versioned");
    const records = labRecords(versionedHistory(random, 7, 1 + random.below(2))) as unknown as Lab[];
    for (let count = random.below(3); count > 0; count--) mutate(random, records[random.below(records.length)]!);
    if (records.every(({ Input }) => Input.Op === 0)) continue;
    const operations = readHistory(records);
    const expected = [
      hasOrder(records, inRealTime),
      hasOrder(records, (a, b) => a.ClientId === b.ClientId && inRealTime(a, b)),
    ];
    expect(
      [checkLinearizability(operations, kv).linearizable, checkSequential(operations).sequential],
      `seed ${seed}`,
    ).toEqual(expected);
    verdicts.add(expected.join());
  }
  expect(verdicts).toEqual(new Set(["true,true", "false,true", "false,false"]));
});

const inTurn = (...steps: (readonly [object, object])[]): object[] =>
  steps.map(([Input, Output], i) => ({ Input: { Key: "k", ...Input }, Output, Call: 10 * i + 1, Return: 10 * i + 2 }));
const put = (Value: string, Version: number | undefined, Err: string) => [{ Op: 1, Value, Version }, { Err }] as const;
const get = (Value: string, Version?: number) => [{ Op: 0 }, { Value, Version, Err: "OK" }] as const;

test.each([
  ["a rejected put has no effect", [put("a", 0, "OK"), put("b", 0, "ErrVersion"), get("b", 1)], false],
  ["two puts cannot succeed with one version", [put("a", 0, "OK"), put("b", 0, "OK")], false],
  ["a matching put cannot be rejected", [put("a", 0, "OK"), put("b", 1, "ErrVersion")], false],
  [
    "ErrMaybe with a matching version has taken effect",
    [put("a", 0, "OK"), put("b", 1, "ErrMaybe"), get("a", 1)],
    false,
  ],
  ["ErrMaybe with another version has not", [put("a", 0, "OK"), put("b", 0, "ErrMaybe"), get("a", 1)], true],
  ["a get sees the version", [put("a", 0, "OK"), get("a", 2)], false],
  ["a get need not record the version", [put("a", 0, "OK"), get("a")], true],
  ["omitempty omits version 0", [put("a", undefined, "OK"), put("b", undefined, "OK"), get("b", 1)], false],
  [
    "without any versions, ErrMaybe is an unknown outcome",
    [put("a", undefined, "OK"), put("b", undefined, "ErrMaybe"), get("a")],
    true,
  ],
])("%s", (_, steps, verdict) =>
  expect(checkLinearizability(readHistory(inTurn(...steps)), kv).linearizable).toBe(verdict),
);

test("the witness shows versions and replies", () => {
  const verdict = checkLinearizability(
    readHistory(inTurn(put("a", 0, "OK"), put("b", 0, "ErrVersion"), get("b", 1))),
    kv,
  );
  expect(verdict.linearizable === false && witnessText(verdict.witness, kv)).toMatch(
    /write "b" if v0 → ErrVersion +→ "a" v1\n[^]*read → "b" v1$/,
  );
});

test("a long history is decided, also if its last read is stale", simulation, () => {
  const history = versionedHistory(createRandom(1, "long"), 1500, 1);
  const last = history.findLastIndex(({ f, returned }) => f === "read" && returned < Infinity);
  const stale: KeyOperation[] = history.with(last, { ...history[last]!, version: 1 });
  const limits = { clock: () => 0, deadline: 1, memory: 2 ** 24 };
  expect([history, stale].map((each) => checkLinearizability(each, kv, limits).linearizable)).toEqual([true, false]);
});
