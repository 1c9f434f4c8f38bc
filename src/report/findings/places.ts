/** Values of what a sweep varies, as a person speaks of them. */
import { number } from "../text.ts";
import type { Course } from "./course.ts";
import { every, list } from "./words.ts";

/** How one value is called, and several. */
const names: Readonly<Record<string, { readonly one: (value: string) => string; readonly all: string }>> = {
  conflict: { one: (value) => `a conflict rate of ${value}`, all: "conflict rates" },
  clients: { one: (value) => `${value} client${value === "1" ? "" : "s"} per site`, all: "numbers of clients" },
  replicas: { one: (value) => `${value} replica${value === "1" ? "" : "s"}`, all: "numbers of replicas" },
  rate: { one: (value) => `an offered rate of ${value}`, all: "rates" },
};

const namesOf = (key: string) => (Object.hasOwn(names, key) ? names[key] : undefined);

/** Names a value in full the first time, and then by its number. */
export interface PlaceTeller {
  /** "Up to a conflict rate of 0.1 EPaxos leads", "EPaxos leads at all five conflict rates". */
  readonly along: (xs: readonly (string | number)[], said: string) => string;
  readonly one: (x: string | number) => string;
}

export function placeTeller(key: string, { places, partial }: Pick<Course, "places" | "partial">): PlaceTeller {
  const values = places.map(({ x }) => x);
  let named = false;
  const call = (x: string | number): string => {
    if (typeof x !== "number") return `${key} ${x}`;
    const value = named ? number(x) : (namesOf(key)?.one(number(x)) ?? `${key} ${number(x)}`);
    named = true;
    return value;
  };
  const one = (x: string | number): string => `${typeof x === "number" ? "at" : "with"} ${call(x)}`;
  const span = (own: readonly (string | number)[]): string => {
    const [first, last] = [own[0]!, own.at(-1)!];
    if (own.length === 1) return `${one(first)}${typeof first === "number" ? "" : ","}`;
    if (typeof first !== "number") return `with ${key} ${list(own.map(String))},`;
    if (first === values[0]) return `up to ${call(last)}`;
    return last === values.at(-1) ? `from ${call(first)} on` : `from ${call(first)} to ${call(last)}`;
  };
  return {
    one,
    along(xs, said) {
      const own = values.filter((x) => xs.includes(x));
      if (own.length < values.length) return `${span(own)} ${said}`;
      return partial.length > 0
        ? `${said} wherever all were run`
        : `${said} at ${every(own.length)} ${namesOf(key)?.all ?? `values of ${key}`}`;
    },
  };
}
