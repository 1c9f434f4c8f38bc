/**
 * The outcomes of the transactions that a range coordinates. Aborts are presumed (Mohan, Lindsay and Obermarck 1986): an
 * attempt that is not later than its client's last decided one, and has no record, has aborted. So a client takes little room.
 */
import { list, struct, uint, type Infer } from "../../../sdk/core/codec.ts";
import type { TransactionCall } from "../../../sdk/core/transaction-calls.ts";

const record = struct({
  client: uint,
  /** The client's latest attempt with a decision. */
  decided: uint,
  /** The commits that some participant may not have applied yet. */
  commits: list(struct({ attempt: uint, time: uint })),
});
type ClientRecord = Infer<typeof record>;

export const storedDecisions = list(record);

export class Decisions {
  readonly #byClient: Map<number, ClientRecord>;

  constructor(stored: readonly ClientRecord[] = []) {
    this.#byClient = new Map(stored.map((each) => [each.client, each]));
  }

  get stored(): ClientRecord[] {
    return [...this.#byClient.values()].sort((a, b) => a.client - b.client);
  }

  /** Returns the time of the commit, or null if the attempt has aborted. */
  decide({ client, attempt, commit, forget }: TransactionCall & { type: "decide" }): number | null {
    const before = this.#byClient.get(client) ?? { client, decided: 0, commits: [] };
    const commits = before.commits.filter((each) => !forget.includes(each.attempt));
    if (attempt > before.decided && commit !== null) commits.push({ attempt, time: commit });
    this.#byClient.set(client, { client, decided: Math.max(before.decided, attempt), commits });
    return commits.find((each) => each.attempt === attempt)?.time ?? null;
  }
}
