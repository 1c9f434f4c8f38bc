/** Validates `--read-by` against the kinds of read that each protocol supports. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { readKinds, type ReadKind } from "../../sdk/core/read-kind.ts";
import { loadProtocol, validateOptions } from "../../hosts/plugins/modules.ts";
import { isProtocol, type SubjectUse } from "./subject.ts";
import { readsOfSystem } from "./systems.ts";
import { checkFit, unfit } from "./unfit.ts";

const readsOf = async (subject: SubjectUse): Promise<Partial<Record<ReadKind, unknown>>> => {
  if (!isProtocol(subject)) return readsOfSystem(subject);
  const protocol = await loadProtocol(subject.url);
  return { ...protocol.reads, snapshot: capabilitiesOf(protocol).transactions };
};

/** These promise the same as a protocol's default reads, so one run may mix them. */
const linearizable = ["index", "lease", "quorum"] as const;

/** Returns the protocols to which `--read-by` applies. If none has such reads, it returns all, for `readByOf` to refuse. */
export const readersOf = async (
  typed: string | undefined,
  protocols: readonly SubjectUse[],
): Promise<readonly SubjectUse[]> => {
  const kind = linearizable.find((each) => each === typed?.toLowerCase());
  if (kind === undefined) return protocols;
  const reads = await Promise.all(protocols.map(readsOf));
  const readers = protocols.filter((_, index) => reads[index]![kind] === true);
  return readers.length === 0 ? protocols : readers;
};

/** Returns the chosen kind of read. Throws a `UsageError` unless all protocols support it. */
export const readByOf = async (
  typed: string | undefined,
  protocols: readonly SubjectUse[],
  replicas: number,
): Promise<ReadKind> => {
  const kind = readKinds.find((each) => each === (typed?.toLowerCase() ?? "log"));
  if (kind === undefined) throw new UsageError(`--read-by ${typed}: allowed: ${readKinds.join(", ")}`).about("read-by");
  if (kind === "log") return kind;
  for (const subject of protocols) {
    const { name, url, options } = subject;
    const reads = await readsOf(subject);
    const has = reads[kind];
    if (has === true && isProtocol(subject) && kind !== "snapshot") {
      const protocol = await loadProtocol(url);
      checkFit(name, () => validateOptions(protocol, replicas, options, kind, name));
    }
    if (has === true) continue;
    const why = typeof has === "string" ? `, because ${has}` : "";
    const allowed = readKinds.filter((each) => each === "log" || reads[each] === true);
    throw unfit(
      name,
      new UsageError(`--read-by ${typed}: ${name} has no such reads${why}; allowed: ${allowed.join(", ")}`).about(
        "read-by",
        "protocol",
      ),
    );
  }
  return kind;
};
