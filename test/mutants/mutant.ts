/**
 * A mutant: a correct protocol, or the engine around it, with one known mistake put in. Mutants test the checkers,
 * as the checkers test the protocols.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { Worker } from "node:worker_threads";
import type { CaseLimits } from "../../src/extras/fuzz/case.ts";
import type { Finding } from "../../src/extras/fuzz/run-case.ts";

export type Check = Finding["kind"];

/** `find` must occur exactly once in `file`, so that the edit changes the intended code. */
export interface Edit {
  /** The path from the project's root. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/** A test with a hand-written schedule, which must fail with the mutant. */
export interface Schedule {
  readonly file: string;
  /** The end of the test's full name. */
  readonly test: string;
}

export interface Mutant {
  readonly id: string;
  /** The protocol that is fuzzed. For a mistake in the engine, it is the protocol that runs on that engine. */
  readonly protocol: string;
  /** The default is `mixed`. */
  readonly workload?: string | undefined;
  /** The mistake, in one sentence without a full stop. */
  readonly what: string;
  readonly edits: readonly Edit[];
  /** One of these checks must fail. If only others do, they have found a different mistake, perhaps in the edits. */
  readonly caughtBy: readonly Check[];
  /** These checks fail in its runs even without the mistake, because the runs ask for what the correct code refuses. */
  readonly failsAnyway?: readonly Check[];
  /**
   * This says how many seeds, from 1 on, the search may take to find it. Use ten times what was measured or more,
   * because any change of a protocol or of the faults reshuffles the seeds. It is null if the tests rely on `schedule`
   * alone.
   */
  readonly bound: number | null;
  /** The settings that every run needs for the mistake to matter, or to be found soon. */
  readonly limits?: CaseLimits;
  /** The protocol's options, as typed after `--set`. */
  readonly set?: Readonly<Record<string, string>>;
  readonly schedule?: Schedule;
  /** Why random seeds do not find it, or only with other options. */
  readonly why?: string;
}

const root = new URL("../../", import.meta.url);

/** Returns the edited files. Throws if a text to replace does not occur exactly once. */
export const mutated = (mutant: Pick<Mutant, "id" | "edits">): Map<string, string> => {
  const files = new Map<string, string>();
  for (const { file, find, replace } of mutant.edits) {
    const text = files.get(file) ?? readFileSync(new URL(file, root), "utf8");
    const occurrences = text.split(find).length - 1;
    if (occurrences !== 1)
      throw new Error(`${mutant.id}: ${file} has ${occurrences} of what is to be replaced: ${find}`);
    files.set(
      file,
      text.replace(find, () => replace),
    );
  }
  return files;
};

/**
 * Calls an exported function of a module in a new thread, which loads the mutant's edits. Each mutant needs its own
 * thread, because a thread keeps the modules that it has loaded. Rejects if loading or the function throws.
 */
export const callMutated = async <T>(
  mutant: Pick<Mutant, "id" | "edits">,
  module: string,
  name: string,
  ...args: unknown[]
): Promise<T> => {
  const worker = new Worker(new URL("thread.ts", import.meta.url), {
    workerData: { module, name, args },
    env: { ...process.env, ...environmentOf(mutant) },
  });
  try {
    return ((await once(worker, "message")) as [T])[0];
  } finally {
    await worker.terminate();
  }
};

/** Returns the variable that register.ts reads. Types are stripped here, to spare each thread loading the parser. */
export const environmentOf = (mutant: Pick<Mutant, "id" | "edits">): Record<string, string> => ({
  PAXBENCH_TEST_MUTATED: JSON.stringify(
    Array.from(mutated(mutant), ([file, text]) => [new URL(file, root), stripTypeScriptTypes(text)]),
  ),
});
