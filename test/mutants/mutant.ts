/**
 * A mutant: a correct protocol, or the engine around it, with one known mistake put in. Mutants test the checkers,
 * as the checkers test the protocols.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { CaseLimits } from "../../src/extras/fuzz/case.ts";
import type { Finding } from "../../src/extras/fuzz/run-case.ts";
import { resolvePlugin } from "../../src/hosts/plugins/modules.ts";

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
  /**
   * How many seeds, from 1 on, the long tier may take to find it. Use ten times what was measured or more, because any
   * change of a protocol or of the faults reshuffles the seeds. It is null if only the campaign has time to find it.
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

const root = fileURLToPath(new URL("../../", import.meta.url));

/** Returns the edited files. Throws if a text to replace does not occur exactly once. */
export const mutated = (mutant: Pick<Mutant, "id" | "edits">): Map<string, string> => {
  const files = new Map<string, string>();
  for (const { file, find, replace } of mutant.edits) {
    const text = files.get(file) ?? readFileSync(join(root, file), "utf8");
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

/** The location of a mutated copy, for the worker that loads it. */
export interface Copy {
  readonly folder: string;
  /** The URLs of the `src` folder and of the protocol. */
  readonly source: string;
  readonly protocol: string;
}

/**
 * Calls `use` with a temporary, mutated copy. For a protocol it copies the protocol's folder, which is then loaded by
 * path like a plug-in. For the engine it copies all of src, which loads the original protocol.
 */
export const withCopy = async <T>(mutant: Mutant, use: (copy: Copy) => Promise<T>): Promise<T> => {
  const files = mutated(mutant);
  const folder = mkdtempSync(join(tmpdir(), "paxbench-mutant-"));
  try {
    const module = relative(root, fileURLToPath(resolvePlugin("protocol", mutant.protocol, root)));
    // A variant's folder is inside that of its protocol, so copy the outer one.
    const protocol = module.split("/").slice(0, 2).join("/");
    const copied = new Set([...files.keys()].map((file) => (file.startsWith("src/") ? "src" : protocol)));
    for (const part of [...copied, "bin"]) cpSync(join(root, part), join(folder, part), { recursive: true });
    cpSync(join(root, "package.json"), join(folder, "package.json"));
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    for (const [file, text] of files) writeFileSync(join(folder, file), text);
    const home = (part: string): string => (copied.has(part) ? folder : root);
    return await use({
      folder,
      source: pathToFileURL(join(home("src"), "src/")).href,
      protocol: pathToFileURL(join(home(protocol), module)).href,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
};

/** Calls `use` with a temporary, mutated copy of the whole project, in which its own tests can run. */
export const withProject = <T>(mutant: Mutant, use: (folder: string) => T): T => {
  const files = mutated(mutant);
  const folder = mkdtempSync(join(tmpdir(), "paxbench-mutant-"));
  try {
    for (const part of ["bin", "src", "protocols", "workloads", "test"])
      cpSync(join(root, part), join(folder, part), { recursive: true });
    cpSync(join(root, "package.json"), join(folder, "package.json"));
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    for (const [file, text] of files) writeFileSync(join(folder, file), text);
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
};
