/** Takes the CPU profiles of `--cpu-prof`. */
import { writeFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { phase, type Phase } from "./phase.ts";

/** A CPU profile of the thread that creates it. V8 takes a sample every millisecond. */
export class Profile {
  // Few runs need this module, so it is loaded late.
  readonly #session = new (process.getBuiltinModule("node:inspector").Session)();

  start(): void {
    this.#session.connect();
    this.#post("Profiler.enable");
    this.#post("Profiler.start");
  }

  /** Returns the profile in the format of a `.cpuprofile` file. */
  stop(): Profiler.Profile {
    const { profile } = this.#post("Profiler.stop") as { readonly profile: Profiler.Profile };
    this.#session.disconnect();
    return profile;
  }

  /** A thread's session with its own inspector answers before `post` returns. */
  #post(method: string): unknown {
    let response: unknown;
    this.#session.post(method, (error, result) => {
      if (error !== null) throw error;
      response = result;
    });
    return response;
  }
}

/** Runs `work` and writes its profile to `file`, even if it throws. If `file` is null, no profile is taken. */
export const profiled = <T>(file: string | null, work: () => T): T => {
  if (file === null) return work();
  const profile = new Profile();
  profile.start();
  try {
    return work();
  } finally {
    writeFileSync(file, JSON.stringify(profile.stop()));
  }
};

/** Returns the last `window` µs of a profile. */
export const lastOf = (profile: Profiler.Profile, window: number): Profiler.Profile => {
  const { samples = [], timeDeltas = [], endTime } = profile;
  const from = endTime - window;
  let at = profile.startTime;
  const first = timeDeltas.findIndex((delta) => (at += delta) >= from);
  if (first < 0) return { ...profile, startTime: from, samples: [], timeDeltas: [] };
  const kept = samples.slice(first);
  const hits = Map.groupBy(kept, (node) => node);
  return {
    nodes: profile.nodes.map((node) => ({ ...node, hitCount: hits.get(node.id)?.length ?? 0 })),
    startTime: from,
    endTime,
    samples: kept,
    timeDeltas: [at - from, ...timeDeltas.slice(first + 1)],
  };
};

/**
 * Writes a node's profile of the measured window to `<prefix>-<node>.cpuprofile`. It must be created in the node's
 * thread. Sampling begins before the load, because starting it blocks the thread until V8 has listed all its code.
 */
export class NodeProfile {
  readonly #file: string;
  readonly #profile = new Profile();
  #opened = 0;
  #taken: Profiler.Profile | null = null;

  constructor(prefix: string, node: string) {
    this.#file = `${prefix}-${node.replaceAll(" ", "-")}.cpuprofile`;
  }

  enter(entered: Phase): void {
    if (entered === phase.start) this.#profile.start();
    if (entered === phase.measure) this.#opened = performance.now();
    if (entered === phase.drain) this.#taken = lastOf(this.#profile.stop(), (performance.now() - this.#opened) * 1000);
    if (entered === phase.stop && this.#taken !== null) writeFileSync(this.#file, JSON.stringify(this.#taken));
  }
}
