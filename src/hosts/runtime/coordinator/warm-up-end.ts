/** Decides when a warm-up of `--warmup jit` or `--warmup auto` has lasted long enough. */
import type { LoadSettings } from "../../../cluster/client/load-settings.ts";
import { second, type Micros } from "../../../sdk/core/ids.ts";
import { shortestCompilation, ThreadMeter, type ThreadTimes, watchCompiler } from "./compiler-watch.ts";
import { compileLimit } from "./limits.ts";

/** A warm-up that cannot watch the compiler lasts at least this long. docs/accuracy.md has the measurement. */
const usualCompilation: Micros = 8 * second;

/** Returns the least that an automatic warm-up of new nodes takes on this machine. */
export const shortestWarmup = (): Micros =>
  watchCompiler(0, ThreadMeter.of([]).read) === null ? usualCompilation : shortestCompilation;

/** `read` is absent if the nodes are not this run's own, as with `--cluster`. */
export function warmUpEnd(
  until: LoadSettings["untilSteady"],
  isWarm: boolean,
  began: Micros,
  read?: () => ThreadTimes,
) {
  const isCompiled = read === undefined ? null : watchCompiler(began, read, isWarm);
  const shortestUnwatched = until === "jit" && read !== undefined && !isWarm ? usualCompilation : 0;
  let hasCompiled = false;
  return {
    hasCompiled: (): boolean => hasCompiled,
    isReached(now: Micros, isLevel: boolean): boolean {
      const took = now - began;
      if (isCompiled === null) return isLevel && took >= shortestUnwatched;
      hasCompiled ||= isCompiled(now) && (isWarm || took >= shortestCompilation);
      return until === "jit" ? hasCompiled : isLevel && (hasCompiled || took >= compileLimit);
    },
  };
}
