/** Renames and drops the fields of good and broken histories in every format. No verdict may change in silence. */
// @module-tag simulation
import { createRandom, type Random } from "paxbench";
import { describe, expect, test } from "vitest";
import { fieldMapOf, Names } from "../../src/check/foreign/names.ts";
import { HistoryReader } from "../../src/check/history-reader.ts";
import type { KeyOperation } from "../../src/check/history.ts";
import { checkLinearizability, checkTransactions, kv } from "../../src/check/index.ts";
import { transactionModels } from "../../src/check/serializability/models.ts";
import { TransactionReader } from "../../src/check/serializability/reader.ts";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { seedGroups } from "../support/seeds.ts";
import { formats, type Format, type Json } from "./formats.ts";
import { linearizableHistory } from "./linearizability/histories.ts";
import { sampled } from "../support/wide.ts";

type Case = Format & { readonly model: "kv" | "rw-register" | "list-append" };

const mixes = { "rw-register": ["read", "write"], "list-append": ["read", "append"] } as const;
/** The other formats lack keys or appends. */
const ofEveryModel = ["our events", "concatenated logs", "EDN", "Elle"];

const cases: readonly Case[] = formats.flatMap((format): Case[] => [
  { ...format, model: "kv" },
  ...(ofEveryModel.includes(format.name) ? transactionModels : []).map((model) => ({
    ...format,
    model,
    history: (random: Random) =>
      linearizableHistory(random, {
        operations: 12,
        clients: 3,
        keys: 2,
        mix: mixes[model],
        value: (_, n) => `v${n} `,
        unknown: 0.1,
      }),
  })),
]);

const resultOf = (format: Case, records: readonly Json[], fields: readonly string[] = []) => {
  const names = new Names(fieldMapOf(fields));
  const reader = format.model === "kv" ? new HistoryReader(names) : new TransactionReader(format.model, null, names);
  try {
    reader.read("h", records.map(format.line ?? ((record) => JSON.stringify(record))));
    reader.end();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { refusal: error.message };
  }
  const verdict =
    reader instanceof HistoryReader
      ? checkLinearizability(reader.operations, kv).linearizable
      : hasOrder(checkTransactions(reader.history));
  return { verdict, readAs: reader.form };
};

/** An order that proves nothing counts too, as it does for `checkLinearizability`. */
const hasOrder = ({ valid, provesNothing }: ReturnType<typeof checkTransactions>) =>
  provesNothing !== undefined || valid;

/** Makes the last read return the value of another operation or, in the first history, one that was never written. */
const broken = (random: Random, history: KeyOperation[], isFirst: boolean): KeyOperation[] => {
  const at = history.findLastIndex(({ f, returned }) => f === "read" && returned < Infinity);
  return at < 0
    ? history
    : history.with(at, {
        ...history[at]!,
        version: history[at]!.version === 0 ? 1 : history[at]!.version,
        result: (isFirst ? null : history[random.below(history.length)]!.value) ?? "none",
      });
};

/** Yields each field with its path and the mapping that has it. */
function* fieldsIn(value: unknown, path = ""): Generator<readonly [path: string, owner: Json, name: string]> {
  if (Array.isArray(value)) for (const item of value) yield* fieldsIn(item, path);
  else if (typeof value === "object" && value !== null) {
    for (const [name, inner] of Object.entries(value)) {
      yield [`${path}/${name}`, value as Json, name];
      yield* fieldsIn(inner, `${path}/${name}`);
    }
  }
}

/**
 * A file without one of these fields is a valid file with another meaning. Dropping it may therefore change the verdict,
 * provided that `readAs` states the assumption. Without keys or times, there is nothing to state.
 */
const optional: readonly (readonly [path: RegExp, statement: RegExp])[] = [
  [/^\/process$/, /time goes back/],
  [/^\/(?:Return|end)$/, /without a return/],
  [/^\/(?:Input\/(?:Value|To)|Output(?:\/Value)?|Value(?:\/Value)?|value)$/, /without a (?:value|result|new value)/],
  [/^\/(?:ok|Output(?:\/Ok)?)$/, /without a flag/],
  [/^\/Output\/Version$/, /a get without a version/],
];
const meansOneRegister = /^\/(?:Input\/|Value\/)?key$/i;
/** An omitted error or warning flag is success, an omitted string is empty, and logs without times are in the order of their lines. */
const isUnnoticeable = (format: Format, path: string, isEverywhere: boolean): boolean =>
  (isEverywhere && (meansOneRegister.test(path) || path === "/time")) ||
  (format.name.endsWith("omitempty") && /^\/Output(?:\/Err)?$/.test(path)) ||
  /^\/Output\/(?:Exists|Unknown)$/.test(path) ||
  (format.name === "etcd" && path.endsWith("/Value/Value"));

const expectSameVerdicts = (format: Case, seeds: readonly number[]) => {
  const verdicts = new Set<unknown>();
  for (const seed of seeds) {
    const random = createRandom(seed, format.name);
    const good = format.history(random);
    const records = format.records(seed % 2 === 0 ? broken(random, good, seed === 2) : good);
    const { verdict, refusal } = resultOf(format, records);
    expect(refusal, `seed ${seed}`).toBeUndefined();
    expect(verdict === true || seed % 2 === 0, `seed ${seed}`).toBe(true);
    verdicts.add(verdict);

    for (const path of new Set(fieldsIn(records).map(([path]) => path))) {
      for (const [newName, isEverywhere] of [
        ["xyz", true],
        ["xyz", false],
        [null, true],
        [null, false],
      ] as const) {
        const edited = JSON.parse(JSON.stringify(records)) as Json[];
        const all = [...fieldsIn(edited)].filter(([other]) => other === path);
        for (const [, owner, name] of isEverywhere ? all : [all[random.below(all.length)]!]) {
          if (newName !== null) owner[newName] = owner[name];
          delete owner[name];
        }
        const edit = `${path} ${newName === null ? "dropped" : "renamed"} ${isEverywhere ? "everywhere" : "once"}`;
        const result = resultOf(format, edited);
        const isStated = optional.some(([field, statement]) => field.test(path) && statement.test(result.readAs ?? ""));
        if (newName === null && (isStated || isUnnoticeable(format, path, isEverywhere))) continue;
        const isRefused = /^h:\d+: .*(?:allowed|; (?:give|spell|put|use|\w+ must|a \w+ must) )/.test(
          result.refusal ?? "",
        );
        expect(isRefused ? verdict : result.verdict, `seed ${seed}: ${edit}: ${result.refusal ?? result.readAs}`).toBe(
          verdict,
        );
        if (result.refusal === undefined || newName === null || !isEverywhere || format.name === "a text log") continue;
        // The refusal names a mapping, and that mapping restores the verdict.
        const [, mapping] = /--fields (\w+=xyz)/.exec(result.refusal) ?? [];
        expect(mapping, `seed ${seed}: ${edit}: ${result.refusal}`).toBeDefined();
        expect(resultOf(format, edited, [mapping!]), `seed ${seed}: ${edit}: ${mapping}`).toMatchObject({ verdict });
      }
    }
  }
  return verdicts;
};

describe.each(cases)("$name, $model: a renamed or dropped field gives the same verdict, or a refusal", (format) => {
  sampled(test, seedGroups(4, 15))("with $name", ({ seeds }) => {
    expect([...expectSameVerdicts(format, seeds)]).toEqual(
      seeds.includes(2) ? [true, false] : expect.arrayContaining([true]),
    );
  });
});
