/** Reads a list in a flag or in `--set`, as in `--conflict 0,0.3,1`, as values to vary. */
import { UsageError } from "../../sdk/core/errors.ts";
import { notice } from "../../sdk/text/notices.ts";
import { runDefaults } from "../plan/flags.ts";
import { harnessName } from "../plan/precedence.ts";
import { haveSameKeys, isSameKey, pointOf } from "./impossible.ts";
import { type SweepFlags } from "./overrides.ts";
import { flagKeys, problemOfKey, valuesOf, variedFlags } from "./vary.ts";
import { settingName, settingValue } from "../../sdk/core/setting.ts";

/** A value of the command line that looks like a list or a range. */
export interface List {
  readonly key: string;
  readonly text: string;
  /** The argument of `--set`, if the value is not that of a flag. */
  readonly setting?: string;
}

/** A part with a leading zero, as in 0,02 or 10,000, belongs to one number. */
export const isList = (text: string): boolean =>
  /,|\d(?:[a-zµ%]*|(?:[KMG]i)?B) ?\.\. ?[\d.]/.test(text) && !/,0\d|=/.test(text);

/** Commas also separate the sites of one placement, so several placements need plus signs. */
const isSeveral = ({ key, text }: List): boolean =>
  isList(text) && (key !== "sites" || text.split(",").every((item) => item.includes("+")));

const valuesIn = ({ flags, typed }: SweepFlags): List[] => [
  ...variedFlags.filter((key) => typed.has(key)).map((key) => ({ key, text: String(flags[key]) })),
  ...flags.set.map((setting) => ({ key: settingName(setting), text: settingValue(setting), setting })),
];

export const listsIn = (given: SweepFlags): List[] =>
  valuesIn(given).filter((list) => isSeveral(list) && problemOfKey(list.key) === null);

/** Returns true if the user may have meant some value as a list, even if it is none, such as 1,000. */
export const mayHaveLists = (given: SweepFlags): boolean =>
  valuesIn(given).some(({ text }) => text.includes(",") || isList(text));

const spelling = ({ key, text, setting }: List): string => (setting ? `--set ${setting}` : `--${key} ${text}`);

/** Returns the command line with `--vary` in place of the list. May throw a `UsageError`. */
export const withVaried = (given: SweepFlags, list: List): SweepFlags => {
  const { key, text, setting } = list;
  const values = valuesOf(text.split(","));
  if (typeof values === "string") throw new UsageError(`${spelling(list)}: ${values}`);
  if (/^\d{1,2}(?:,\d{3})+$/.test(text))
    notice(`${spelling(list)} is read as ${values.length} values, not as one number`);
  const placeOf = (axis: string): number =>
    given.order?.findIndex((each) => [each, `${harnessName}.${each}`].includes(settingName(axis))) ?? 0;
  const owner = setting === undefined && flagKeys.includes(key) ? `${harnessName}.` : "";
  return {
    ...given,
    flags: {
      ...given.flags,
      ...(setting === undefined && { [key]: (runDefaults as Record<string, string>)[key] }),
      set: given.flags.set.filter((each) => each !== setting),
    },
    typed: new Set([...given.typed].filter((name) => setting !== undefined || name !== key)),
    vary: [...given.vary, `${owner}${key}=${text}`].sort((a, b) => placeOf(a) - placeOf(b)),
  };
};

/** Returns the list that a refusal is about. */
export const refusedList = ({ keys }: UsageError, lists: readonly List[]): List | undefined =>
  keys.flatMap((key) => lists.filter((list) => isSameKey(list.key, key)))[0];

/** Returns true if one of its values is refused as the whole was, which suggests that it was meant as one, such as 0,3 for 0.3. */
export const wasOneValue = ({ key, text }: List, ofWhole: UsageError, ofValue: UsageError): boolean => {
  const suspects = text.split(",").slice(0, /^\d+,\d+\D*$/.test(text) ? 2 : 1);
  return haveSameKeys(ofWhole, ofValue) && suspects.some((value) => value.trim() === pointOf(ofValue)[key]);
};
