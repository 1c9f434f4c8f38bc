/** Validates `--read-by` against the kinds of read that each protocol supports. */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { readKinds, type ReadKind } from "../../../sdk/core/read-kind.ts";
import { loadProtocol, refusalOfOptions } from "../../../hosts/plugins/modules.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";
import { readsOfSystem } from "../draft/systems.ts";
import { UnfitProtocol, type Conflict } from "./conflicts.ts";

const readsOf = async (subject: SystemUnderTest): Promise<Partial<Record<ReadKind, unknown>>> => {
  if (!isProtocol(subject)) return readsOfSystem(subject);
  const protocol = await loadProtocol(subject.url);
  return { ...protocol.reads, snapshot: capabilitiesOf(protocol).transactions };
};

/** These promise the same as a protocol's default reads, so one run may mix them. */
const linearizable = ["index", "lease", "quorum"] as const;

/** Returns the protocols to which `--read-by` applies. If none has such reads, it returns all, and each has a conflict. */
export const readersOf = async (
  typed: string | undefined,
  protocols: readonly SystemUnderTest[],
): Promise<readonly SystemUnderTest[]> => {
  const kind = linearizable.find((each) => each === typed?.toLowerCase());
  if (kind === undefined) return protocols;
  const reads = await Promise.all(protocols.map(readsOf));
  const readers = protocols.filter((_, index) => reads[index]![kind] === true);
  return readers.length === 0 ? protocols : readers;
};

/** Parses `--read-by`. May throw a `UsageError`. */
export const readKindOf = (typed = "log"): ReadKind => {
  const kind = readKinds.find((each) => each === typed.toLowerCase());
  if (kind === undefined) throw new UsageError(`--read-by ${typed}: allowed: ${readKinds.join(", ")}`).about("read-by");
  return kind;
};

/** Returns a conflict unless the protocol supports this kind of read. */
export const readConflict = async (kind: ReadKind, subject: SystemUnderTest, replicas: number): Promise<Conflict> => {
  if (kind === "log") return undefined;
  const { name, url, options } = subject;
  const reads = await readsOf(subject);
  const has = reads[kind];
  if (has === true) {
    if (!isProtocol(subject) || kind === "snapshot") return undefined;
    const refusal = refusalOfOptions(await loadProtocol(url), replicas, options, kind, name);
    return refusal === null ? undefined : new UnfitProtocol(name, refusal.message, refusal.keys);
  }
  const why = typeof has === "string" ? `, because ${has}` : "";
  const allowed = readKinds.filter((each) => each === "log" || reads[each] === true);
  const message = `--read-by ${kind}: ${name} has no such reads${why}; allowed: ${allowed.join(", ")}`;
  return new UnfitProtocol(name, message, ["read-by", "protocol"]);
};
