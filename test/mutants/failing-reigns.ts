/** Measures how strong the reigns are against the code that this thread has loaded, which may have a mutant's edits. */
import { runWalk } from "../../src/extras/fuzz/run-walk.ts";
import { Habits } from "../../src/extras/walk/reigns/habits.ts";
import { Reigns } from "../../src/extras/walk/reigns/reigns.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { seeds } from "../support/seeds.ts";
import { loadSubject } from "./hunter.ts";

/** Counts how many of that many walks fail. Unlike the time until the first failure, that number varies little by chance. */
export const failingReigns = async (protocol: string, replicas: number, walks: number): Promise<number> => {
  const subject = await loadSubject({ protocol });
  const habits = new Habits();
  return seeds(walks).filter((seed) => {
    const given = { seed, nth: 0, replicas, clients: replicas, short: true, syncsAtOnce: true, options: {}, steps: [] };
    const random = createRandom(seed, "reigns");
    return runWalk(subject, given, (walk) => new Reigns(walk, random, habits).steps()).findings.length > 0;
  }).length;
};
