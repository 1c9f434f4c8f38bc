/**
 * Checks agreement: every position of a log or an instance space is decided as one command with one set of attributes,
 * at all replicas and across restarts.
 */
import { commandName, type CommandId } from "../sdk/core/command.ts";
import type { Digest } from "../sdk/core/crypto.ts";
import { firstReplicas, noReplicas, withReplica, type ReplicaId, type ReplicaSet } from "../sdk/core/ids.ts";
import type { Attributes } from "../sdk/core/protocol.ts";
import type { Violation } from "./violation.ts";

/** A broken protocol disagrees at every position, and more reports would only bury the first. */
const maxViolations = 10;

/** A decision's attributes. `seq` is null if it has none. */
interface DecidedAttributes {
  readonly seq: number | null;
  readonly deps: readonly number[];
}

const noAttributes: DecidedAttributes = { seq: null, deps: [] };

/** A number can hold this many hexadecimal digits. */
const digestDigits = 13;

export const digestAsAttributes = (digest: Digest): Attributes => ({
  seq: Number.parseInt(digest.slice(0, digestDigits), 16),
  deps: [],
});

/**
 * The attributes are stored inline, because every replica's report reads them again, long after they left the cache.
 */
interface Decision extends DecidedAttributes {
  readonly command: CommandId;
  /** The replica that reported it first, for the error message. */
  readonly by: ReplicaId;
  reportedBy: ReplicaSet;
}

/** Compares the decisions that replicas report. It knows no protocol: positions and attributes are just numbers. */
export class Agreement {
  readonly violations: Violation[] = [];
  /** In a Byzantine protocol, all batches for one position have the same id. So `seq` has the beginning of a digest. */
  readonly comparesDigests: boolean;
  readonly #everyone: ReplicaSet;
  readonly #keepAll: boolean;
  /**
   * Once all replicas have decided a position, only its command is kept. The lists are indexed by position modulo 32,
   * which for an instance is its leader, so that no list has gaps.
   */
  readonly #decisions: (Decision | CommandId | undefined)[][] = Array.from({ length: 32 }, () => []);
  /** This is the number of decisions that replicas have reported. */
  examined = 0;

  /** With `restarts`, replicas may report every decision again, so the attributes must be kept. */
  constructor(
    replicas: number,
    { restarts, byzantine = false }: { readonly restarts: boolean; readonly byzantine?: boolean | undefined },
  ) {
    this.comparesDigests = byzantine;
    this.#everyone = firstReplicas(replicas);
    this.#keepAll = restarts;
  }

  decided(replica: ReplicaId, position: number, command: CommandId, attributes: Attributes | null): void {
    this.examined++;
    const decisions = this.#decisions[position % 32]!;
    const index = Math.floor(position / 32);
    let decision = decisions[index];
    if (typeof decision === "number") return this.#compare(replica, position, command, decision);
    if (decision === undefined) {
      const { seq, deps } = attributes ?? noAttributes;
      decisions[index] = decision = { command, seq, deps, by: replica, reportedBy: noReplicas };
    } else if (command !== decision.command || !same(attributes ?? noAttributes, decision)) {
      this.#violated(
        `position ${position}: replica ${replica} decided ${this.#nameOf(command, attributes ?? noAttributes)}, ` +
          `but replica ${decision.by} decided ${this.#nameOf(decision.command, decision)} there before`,
      );
    }
    decision.reportedBy = withReplica(decision.reportedBy, replica);
    if (decision.reportedBy === this.#everyone && !this.#keepAll) decisions[index] = decision.command;
  }

  #compare(replica: ReplicaId, position: number, command: CommandId, settled: CommandId): void {
    if (settled === command) return;
    this.#violated(
      `position ${position}: replica ${replica} decided ${commandName(command)}, but everybody had decided ${commandName(settled)} there before`,
    );
  }

  #nameOf(command: CommandId, { seq, deps }: DecidedAttributes): string {
    const name = commandName(command);
    if (seq === null) return name;
    if (this.comparesDigests && deps.length === 0)
      return `${name} (digest ${seq.toString(16).padStart(digestDigits, "0").slice(0, 6)}…)`;
    return `${name} (seq ${seq}, deps ${deps.join(",") || "none"})`;
  }

  #violated(detail: string): void {
    if (this.violations.length < maxViolations) this.violations.push({ check: "agreement", detail });
  }
}

const same = (a: DecidedAttributes, b: DecidedAttributes): boolean => {
  if (a.seq !== b.seq || a.deps.length !== b.deps.length) return false;
  for (let i = 0; i < a.deps.length; i++) if (a.deps[i] !== b.deps[i]) return false;
  return true;
};
