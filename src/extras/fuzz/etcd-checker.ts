/**
 * Checks etcd's state in a fuzzed run. The first replica to execute a call gives it its place in the model. Whenever a replica has
 * executed a call or installed a snapshot, it is asked what gateways ask, and must answer as the model did at that place.
 */
import { decode, encode } from "../../sdk/core/codec.ts";
import type { Random } from "../../sdk/core/random.ts";
import { call, decodeStatus, reply } from "../../cluster/machines/etcd/calls.ts";
import type { KeyValue, Request, Response, Span } from "../../cluster/machines/etcd/calls.ts";
import type { Answer, EtcdState, Queries, Query } from "../../cluster/machines/etcd/state.ts";
import type { Coverage } from "../../hosts/sim/coverage.ts";
import { lockKeys, rangeOf, spans } from "./etcd-load.ts";
import { allKeys, EtcdModel, type Moment } from "./etcd-model.ts";

type Replica = Pick<EtcdState, "status" | "answer">;

interface Watch {
  readonly span: Span;
  /** The first revision whose events the watch has not got. */
  next: number;
  /** The replica that it asked last. */
  replica?: Replica;
}

interface Executed {
  readonly call: Uint8Array;
  readonly reply: Uint8Array;
  readonly after: Moment;
}

export class EtcdChecker {
  readonly model = new EtcdModel();
  /** The first violation. Nothing is checked after it. */
  violation: string | undefined;
  readonly #coverage: Coverage;
  readonly #random: Random;
  /** This is indexed by position. */
  readonly #executed: Executed[] = [{ call: new Uint8Array(0), reply: new Uint8Array(0), after: this.model.now }];
  readonly #watches: Watch[] = spans.map((span) => ({ span, next: 1 }));
  #holder: KeyValue | undefined;
  /** A client that learns from votes may see a position before any replica has executed it. */
  readonly #early: (() => void)[] = [];

  constructor(coverage: Coverage, random: Random) {
    this.#coverage = coverage;
    this.#random = random;
  }

  /** The replica has executed the call, and has given that reply. */
  executed(replica: Replica, encoded: Uint8Array, answer: Uint8Array): void {
    if (this.violation !== undefined) return;
    const { position, responses } = decode(reply, answer);
    if (position === this.#executed.length) this.#append(new Uint8Array(encoded), responses);
    this.#checkReply("a replica", encoded, answer);
    const due = this.#watches.filter(() => this.#random.below(8) === 0);
    this.#inspect(replica, due);
  }

  /** New watches read all the history that the snapshot has brought. */
  installed(replica: Replica): void {
    this.#coverage.reached("etcd's state restored from a snapshot");
    this.#inspect(replica, [...this.#watches, { span: allKeys, next: replica.status.compacted }]);
  }

  /** A client has got the reply to a call, or with null has read the status. Returns the position that it was shown. */
  returned(client: number, encoded: Uint8Array | null, answer: Uint8Array | null): number {
    const { position } = encoded === null ? decodeStatus(answer) : decode(reply, answer!);
    if (position < this.#executed.length) this.#checkReturned(client, encoded, answer);
    else this.#early.push(() => this.#checkReturned(client, encoded, answer));
    return position;
  }

  /** The caller must wait until the replicas have executed all acknowledged requests. */
  checkEarlyReplies(): void {
    for (const check of this.#early.splice(0)) check();
  }

  #checkReturned(client: number, encoded: Uint8Array | null, answer: Uint8Array | null): void {
    if (encoded !== null) return this.#checkReply(`client ${client}`, encoded, answer!);
    const { position, revision } = decodeStatus(answer);
    this.#expect(
      `client ${client} read at position ${position} the revision`,
      revision,
      this.#executed[position]?.after.revision,
    );
  }

  #append(encoded: Uint8Array, responses: readonly Response[]): void {
    const { quota, requests } = decode(call, encoded);
    const expected = requests.map((request, index) => {
      const stamp = request.type === "expire" ? this.model.now.leases.get(request.id)?.stamp : undefined;
      if (request.type === "expire" && stamp !== undefined)
        this.#coverage.reached(stamp === request.stamp ? "etcd lease expired" : "etcd lease renewed before its expiry");
      const response = this.model.run(request, quota);
      if (response.type === "needsRoom") this.#coverage.reached("etcd response that needs more room");
      if (response.type === "error" && response.name === "noSpace") this.#coverage.reached("etcd quota exceeded");
      this.#checkLock(request.type === "bounded" ? request.operation : request, responses[index]);
      return response;
    });
    const position = this.#executed.length;
    this.#executed.push({
      call: encoded,
      reply: encode(reply, { position, responses: expected }),
      after: this.model.now,
    });
  }

  /** A contender holds the lock from the response that shows its key first, until that key is deleted. */
  #checkLock(request: Request, response: Response | undefined): void {
    if (request.type !== "txn" || response?.type !== "txn") return;
    const [own, queue, holder] = [request.compare[0]?.key, response.responses.at(-1), this.#holder];
    if (queue?.type !== "range" || queue.found[0]?.key !== own) return;
    this.#holder = queue.found[0];
    if (holder === undefined || holder.key === own) return;
    this.#coverage.reached("etcd lock passed on");
    const { revision } = this.model.now;
    if (
      this.model.keysAt(revision, lockKeys).some(({ key, created }) => key === holder.key && created === holder.created)
    )
      this.violation ??= `both ${holder.key} and ${own} hold the lock at revision ${revision}`;
  }

  #checkReply(who: string, encoded: Uint8Array, answer: Uint8Array): void {
    const { position, responses } = decode(reply, answer);
    const first = this.#executed[position];
    if (first === undefined || Buffer.compare(first.call, encoded) !== 0)
      this.violation ??= `${who} got position ${position} for a call that was not the first to be executed there`;
    else if (Buffer.compare(first.reply, answer) !== 0)
      for (const [index, wanted] of decode(reply, first.reply).responses.entries())
        this.#expect(`at position ${position}, ${who} got the response`, responses[index], wanted);
  }

  #inspect(replica: Replica, watches: readonly Watch[]): void {
    const { position, revision, compacted, size } = replica.status;
    const at = `at position ${position}, a replica has`;
    const moment = this.#executed[position]?.after;
    const leases = ask(replica, "leases", 0);
    this.#expect(`${at} the leases`, leases, moment && [...moment.leases.values()]);
    this.#expect(`${at} the revision and the compaction`, [revision, compacted], [moment?.revision, moment?.compacted]);
    if (moment === undefined || this.violation !== undefined) return;
    this.#expect(`${at} the size`, size, this.model.sizeAt(moment));
    const keys = this.model.keysAt(revision, allKeys);
    const read = ask(replica, "read", rangeOf(allKeys));
    this.#expect(`${at} the keys`, read.type === "range" ? read.found : read, keys);
    for (const { id } of leases) {
      const attached = keys.flatMap(({ key, lease }) => (lease === id ? key : []));
      this.#expect(`${at} for lease ${id} the keys`, ask(replica, "lease", { id, withKeys: true })?.keys, attached);
    }
    // A replica lets a watch wait until it has the watch's revision.
    for (const watch of watches) if (watch.next <= revision) this.#resume(watch, replica, moment);
  }

  /** Each answer must have exactly the events since the one before, so a watch gets all of them, in order and once. */
  #resume(watch: Watch, replica: Replica, moment: Moment): void {
    const { span, next: first } = watch;
    const isCompacted = first < moment.compacted;
    this.#expect(
      `a watch of [${span.key}, ${span.end}) from revision ${first} got`,
      ask(replica, "events", { ...span, first }),
      isCompacted ? null : { last: moment.revision, events: this.model.events(span, first, moment) },
    );
    if (isCompacted) this.#coverage.reached("etcd watch cancelled by a compaction");
    else if ((watch.replica ?? replica) !== replica) this.#coverage.reached("etcd watch resumed at another replica");
    watch.next = isCompacted ? moment.compacted : moment.revision + 1;
    watch.replica = replica;
  }

  #expect(what: string, got: unknown, wanted: unknown): void {
    if (!isSame(got, wanted)) this.violation ??= `${what} ${textOf(got)}, but the calls lead to ${textOf(wanted)}`;
  }
}

const ask = <K extends keyof Queries>(
  replica: Replica,
  name: K,
  asked: Parameters<Queries[K]>[0],
): Answer<K>["found"] => (replica.answer({ name, asked } as Query) as Answer<K>).found;

export const isSame = (a: unknown, b: unknown): boolean => {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  if (a instanceof Uint8Array) return b instanceof Uint8Array && Buffer.compare(a, b) === 0;
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => isSame(a[name as never], b[name as never]));
};

export const textOf = (got: unknown): string =>
  JSON.stringify(got ?? null, (_, value: unknown) =>
    value instanceof Uint8Array ? new TextDecoder().decode(value) : value,
  );
