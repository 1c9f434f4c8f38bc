/**
 * The workload `conflict` with a rate that changes every 50 ms, for `npm run bench -- neutrality --paired`. After each
 * round of all rates it appends a line to `roundsFile`, with the operations per second that were drawn at each.
 */
import { appendFileSync } from "node:fs";
import { createRandom, defineWorkload, type Workload } from "paxbench";
import conflict from "../../workloads/conflict/index.ts";

export const rates = [0, 0.02, 0.1, 0.3, 0.5, 1];
export const roundsFile = "rounds.ndjson";

/** ms. Requests at the previous rate are still under way at the start of a slice, so that part is not counted. */
const [slice, lead] = [50, 10];
const drawsPerClockReading = 64;

/** A random order in each round keeps periodic work, such as garbage collection, from always hitting the same rate. */
const random = createRandom(1, "rates");
const waiting = [...rates.keys()].slice(1);
const round = rates.map(() => 0);
let [current, draws, began] = [0, 0, performance.now()];
let counted: { readonly at: number; readonly draws: number } | null = null;

/** Returns true when the next slice begins. */
const tick = (now: number): boolean => {
  if (counted === null) {
    if (now - began >= lead) counted = { at: now, draws };
    return false;
  }
  if (now - began < slice) return false;
  round[current] = ((draws - counted.draws) * 1000) / (now - counted.at);
  if (waiting.length === 0) {
    appendFileSync(roundsFile, `${JSON.stringify(round)}\n`);
    waiting.push(...rates.keys());
  }
  current = waiting.splice(random.below(waiting.length), 1)[0]!;
  [began, counted] = [now, null];
  return true;
};

/** All clients share one object of settings, which the built-in workload reads at each draw. */
let settings: { conflict: number } | undefined;

export default defineWorkload<object>({
  ...(conflict as Workload),
  name: "alternating-conflicts",
  create(env, options) {
    const shared = (settings ??= { ...options, conflict: rates[current]! });
    const source = (conflict as Workload).create(env, shared);
    return {
      next(sequence, slot) {
        if (++draws % drawsPerClockReading === 0 && tick(performance.now())) shared.conflict = rates[current]!;
        return source.next(sequence, slot);
      },
    };
  },
});
