/** Validates `--read-by` against the kinds of read that each protocol supports. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { readKinds, type ReadKind } from "../../sdk/core/read-kind.ts";
import { loadProtocol, validateOptions } from "../../hosts/plugins/modules.ts";
import { isProtocol, type SubjectUse } from "./subject.ts";
import { readsOfSystem } from "./systems.ts";

/** Returns the chosen kind of read. Throws a `UsageError` unless all protocols support it. */
export const readByOf = async (
  typed: string | undefined,
  protocols: readonly SubjectUse[],
  replicas: number,
): Promise<ReadKind> => {
  const kind = readKinds.find((each) => each === (typed?.toLowerCase() ?? "log"));
  if (kind === undefined) throw new UsageError(`--read-by ${typed}: allowed: ${readKinds.join(", ")}`);
  if (kind === "log") return kind;
  for (const subject of protocols) {
    const { name, url, options } = subject;
    const protocol = isProtocol(subject) ? await loadProtocol(url) : null;
    const reads: Partial<Record<ReadKind, unknown>> =
      protocol === null
        ? await readsOfSystem(subject)
        : { ...protocol.reads, snapshot: capabilitiesOf(protocol).transactions };
    const has = reads[kind];
    if (has === true && protocol !== null && kind !== "snapshot") validateOptions(protocol, replicas, options, kind);
    if (has === true) continue;
    const why = typeof has === "string" ? `, because ${has}` : "";
    const allowed = readKinds.filter((each) => each === "log" || reads[each] === true);
    throw new UsageError(`--read-by ${typed}: ${name} has no such reads${why}; allowed: ${allowed.join(", ")}`);
  }
  return kind;
};
