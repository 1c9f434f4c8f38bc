/** Sends queries that a replica answers from its own state, and matches the replies to them. */
import { millisecond, type ReplicaId } from "../../../sdk/core/ids.ts";
import type { Answer } from "../../../cluster/machines/etcd/state.ts";
import type { Found } from "../../../cluster/machines/service/state.ts";
import { queryTimeout, type EtcdQuestion, type Question } from "../../../hosts/runtime/node/gateway-handler.ts";
import type { BackupReply, BackupQuestion } from "../../../hosts/runtime/node/taken-backups.ts";
import { Agreeing } from "./agreeing.ts";
import type { Links } from "./links.ts";

/** A healthy replica replies within this many ms, if only to say that it lags. */
const timeout = (2 * queryTimeout) / millisecond;
/** Once all replicas but f have answered and no f+1 agree, the others get this many ms more. */
const grace = 50;

/** Takes an answer that arrives after the timeout. */
export type Late = (answer: Answer) => void;

export class Questions {
  readonly #links: Links;
  readonly #open = new Map<
    number,
    { readonly replica: ReplicaId; readonly settle: (found: Found | Answer | BackupReply | null) => void }
  >();
  #asked = 0;

  constructor(links: Links) {
    this.#links = links;
    links.on("linked", (replica) => {
      for (const open of this.#open.values()) if (open.replica === replica) open.settle(null);
    });
    links.on("received", (replica, message) => {
      if (message.type !== "found") return;
      const open = this.#open.get(message.id);
      if (open?.replica === replica) open.settle(message.found);
    });
  }

  /**
   * Resolves to null if the replica lags or does not reply. In a Byzantine group all replicas are asked, and it also resolves to
   * null if no f+1 of them were in the same state. `late` is called only in other groups.
   */
  ask(replica: ReplicaId, question: Question): Promise<Found | null>;
  ask(replica: ReplicaId, question: EtcdQuestion, late?: Late): Promise<Answer | null>;
  ask(replica: ReplicaId, question: Question | EtcdQuestion, late?: Late): Promise<Found | Answer | null> {
    const traitors = this.#links.traitorsAround(replica);
    if (traitors === undefined) return this.#askOne(replica, question, late);
    const nodes = this.#links.layout.peersOf(replica);
    const answers = new Agreeing(traitors);
    return new Promise((resolve) => {
      for (const node of nodes)
        void this.#askOne(node, question)
          .then((found) => {
            if (answers.add(node, found) && found !== null) resolve(found);
            else if (answers.size === nodes.length) resolve(null);
            else if (answers.size === nodes.length - traitors) this.#links.env.after(grace, () => resolve(null));
          })
          .catch(() => {
            // A traitor's answer may be nested too deeply to compare.
          });
    });
  }

  /** Asks only this replica, also in a Byzantine group, and waits for `limit` ms. */
  askForBackup(replica: ReplicaId, question: BackupQuestion, limit: number): Promise<BackupReply | null> {
    return this.#askOne(replica, question, undefined, limit);
  }

  #askOne<T extends Found | Answer | BackupReply = Found | Answer>(
    replica: ReplicaId,
    question: Question | EtcdQuestion | BackupQuestion,
    late?: Late,
    limit = timeout,
  ): Promise<T | null> {
    const id = this.#asked++;
    return new Promise((resolve) => {
      let isLate = false;
      const settle = (found: Found | Answer | BackupReply | null): void => {
        cancel();
        this.#open.delete(id);
        if (isLate && found !== null) late?.(found as Answer);
        resolve(found as T | null);
      };
      const cancel = this.#links.env.after(limit, () => {
        isLate = true;
        // Otherwise the question stays open until its answer comes or its link is lost.
        if (late === undefined) this.#open.delete(id);
        resolve(null);
      });
      this.#open.set(id, { replica, settle });
      this.#links.send(replica, { type: "question", id, ...question });
    });
  }
}
