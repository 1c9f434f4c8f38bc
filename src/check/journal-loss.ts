/**
 * Handles runs in which a power cut destroyed journal records that a replica had acknowledged. Every protocol relies on
 * its journal, so all later violations have this one cause, and are reported as a single failure of `durable`.
 */
import type { ReplicaId } from "../sdk/core/ids.ts";
import type { Ledger } from "./ledger.ts";
import { examinedWhere, type Evidence, type Violation } from "./violation.ts";

export class JournalLoss {
  readonly #checkers: readonly { readonly violations: readonly Violation[] }[];
  /** The violations found before the first loss, or null if there was no loss. */
  #before: ReadonlySet<Violation> | null = null;

  /** `checkers` are those that find violations while the run is in progress. */
  constructor(...checkers: readonly { readonly violations: readonly Violation[] }[]) {
    this.#checkers = checkers;
  }

  get hasOccurred(): boolean {
    return this.#before !== null;
  }

  /** Records that a replica restarts without records that it had acknowledged. */
  record(): void {
    this.#before ??= new Set(this.#checkers.flatMap(({ violations }) => violations));
  }

  /** Replaces the violations since the loss. `replicas` are those that are up and have had time to catch up. */
  attribute(
    verdicts: Evidence,
    ledger: Pick<Ledger, "lost">,
    replicas: readonly ReplicaId[],
    durability: keyof typeof survival,
  ): Evidence {
    const before = this.#before;
    if (before === null) return verdicts;
    const since = verdicts.violations.filter((violation) => !before.has(violation));
    const lost = ledger.lost(replicas);
    if (lost === null && since.length === 0) return verdicts;
    const what =
      lost === null
        ? "a replica lost records that its protocol rests on"
        : lost.lacking.length === replicas.length
          ? `acknowledged ${lost.kind} were lost`
          : `replica ${lost.lacking.join(", ")} lost acknowledged ${lost.kind}, and did not get them back`;
    const example = lost === null ? `${since[0]!.check}, ${since[0]!.detail}` : `request ${lost.request}`;
    const detail = `${what}: with --durability ${durability} they ${survival[durability]} (first seen: ${example})`;
    return {
      violations: [...verdicts.violations.filter((violation) => before.has(violation)), { check: "durable", detail }],
      examined: examinedWhere(verdicts.examined, (check) => !since.some((each) => each.check === check)),
    };
  }
}

/** What acknowledged records survive under each durability setting. */
const survival = { none: "survive no power cut", wal: "survive the end of a process, not a power cut" } as const;
