/** Decides small histories by trying every execution. It knows nothing of dependency graphs. */
import type { IsolationLevel } from "../../../src/check/index.ts";
import type { Event, Micro } from "./store.ts";

interface Transaction {
  readonly called: number;
  returned: number;
  type: Event["type"];
  micros: readonly Micro[];
}

/** The values that were written to each key, in order. */
type State = Readonly<Record<number, readonly number[]>>;

const withWrite = (state: State, [f, key, value]: Micro): State =>
  f === "r" ? state : { ...state, [key]: [...(state[key] ?? []), value as number] };

const readsFit = ({ type, micros }: Transaction, snapshot: State): boolean => {
  let state = snapshot;
  return micros.every((micro) => {
    const [f, key, value] = micro;
    state = withWrite(state, micro);
    if (f !== "r" || type !== "ok") return true;
    return Array.isArray(value) ? String(value) === String(state[key] ?? []) : value === (state[key]?.at(-1) ?? null);
  });
};

export const isValid = (events: readonly Event[], level: IsolationLevel): boolean => {
  const all: Transaction[] = [];
  const open = new Map<number, Transaction>();
  events.forEach(({ process, type, value }, at) => {
    if (type === "invoke")
      all.push(open.set(process, { called: at, returned: Infinity, type, micros: value }).get(process)!);
    else Object.assign(open.get(process)!, { type, micros: value, returned: type === "ok" ? at : Infinity });
  });
  // `states` has the state after each commit so far.
  const canFinish = (left: readonly Transaction[], states: readonly State[]): boolean =>
    left.every(({ type }) => type !== "ok") ||
    left.some((next) => {
      if (level === "strict-serializable" && left.some(({ returned }) => returned < next.called)) return false;
      const now = states.at(-1)!;
      const fits = (level === "snapshot-isolation" ? states : [now]).some(
        (snapshot) =>
          next.micros.every(([f, key]) => f === "r" || snapshot[key] === now[key]) && readsFit(next, snapshot),
      );
      const others = left.filter((other) => other !== next);
      return fits && canFinish(others, [...states, next.micros.reduce(withWrite, now)]);
    });
  return canFinish(
    all.filter(({ type }) => type !== "fail"),
    [{}],
  );
};
