/** Shows the group to etcd's clients. Each replica is a member, and a gateway answers as the first member that it has started. */
import { createHash, randomUUID } from "node:crypto";
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../../sdk/core/ids.ts";
import { etcdKey } from "../../../cluster/machines/etcd/calls.ts";
import type { Answer, Query } from "../../../cluster/machines/etcd/state.ts";
import type { Links } from "../gateway/links.ts";
import type { Questions } from "../gateway/questions.ts";
import type { Sessions } from "../gateway/sessions.ts";
import type { Message } from "./messages.ts";
import type { AtLeast, Replicas } from "./store.ts";

export interface ClusterParts {
  readonly links: Links;
  readonly sessions: Sessions;
  readonly questions: Questions;
  readonly witnesses: ReplicaSet;
  /** The replicas that this gateway has started. */
  readonly homes: readonly ReplicaId[];
  /** Returns null if no replica leads. */
  readonly leader: () => ReplicaId | null;
}

/** An ID has 53 bits, so that a number holds it. */
const idOf = (name: string): number => Number(createHash("sha256").update(name).digest().readBigUInt64BE() >> 11n);

export class Cluster implements Replicas {
  readonly #parts: ClusterParts;
  readonly #id: number;
  readonly #ownId: number;
  /** Queries go to this replica, because it has answered the latest call and so is up to date. */
  #asked: ReplicaId = 0;

  constructor(parts: ClusterParts) {
    const { links, homes } = parts;
    const own = homes.find((node) => node < links.replicas.length);
    this.#parts = parts;
    this.#id = idOf(`cluster ${links.config.name} ${JSON.stringify(links.config.replicas[0])}`);
    this.#ownId = own === undefined ? idOf(randomUUID()) : this.#idOf(own);
  }

  /** Clients use the term only to notice that it falls, and most protocols have none. */
  header(revision: number): Message {
    return { cluster: this.#id, member: this.#ownId, revision, term: 1 };
  }

  get ownId(): number {
    return this.#ownId;
  }

  /** To clients, no leader means no service. So where the protocol has none, each gateway names itself. */
  get leaderId(): number {
    const leader = this.#parts.leader();
    return leader === null || this.#parts.homes.includes(leader) ? this.#ownId : this.#idOf(leader);
  }

  /** A gateway does not know the others, so only its own member has a URL for clients. */
  members(url: string): Message[] {
    const { links, sessions } = this.#parts;
    const replicas = membersOf(sessions.membersOf(0)).map((replica) => {
      const [id, { host, port }] = [this.#idOf(replica), links.config.replicas[replica]!];
      return {
        id,
        name: `replica-${replica}`,
        peerUrls: [`tcp://${host}:${port}`],
        clientUrls: id === this.#ownId ? [url] : [],
      };
    });
    if (replicas.some(({ id }) => id === this.#ownId)) return replicas;
    return [...replicas, { id: this.#ownId, name: "gateway", clientUrls: [url] }];
  }

  // --- Replicas ---

  async submit(value: Uint8Array | null, deadline: number): ReturnType<Replicas["submit"]> {
    const { sessions, homes, leader } = this.#parts;
    const members = this.#dataMembers;
    const own = members.filter((member) => homes.includes(member));
    const near = own.length > 0 ? own : members;
    const home = near.find((member) => member === leader()) ?? near[0]!;
    const operation =
      value === null ? ({ type: "get", key: etcdKey } as const) : ({ type: "swap", key: etcdKey, value } as const);
    const answered = await sessions.submit(operation, home, deadline);
    if (answered !== null) this.#asked = answered.replica;
    return answered?.result ?? null;
  }

  async ask(etcd: Query, { position = 0, revision = 0 }: AtLeast): Promise<Answer | null> {
    const answering = this.#dataMembers.filter((member) => this.#parts.links.isResponsive(member));
    const replica = answering.find((member) => member >= this.#asked) ?? answering[0];
    if (replica === undefined) return null;
    const answer = await this.#parts.questions.ask(replica, { etcd, position, revision });
    if (answer === null) this.#asked = replica + 1;
    return answer;
  }

  get #dataMembers(): ReplicaId[] {
    return membersOf(this.#parts.sessions.membersOf(0)).filter((member) => !hasReplica(this.#parts.witnesses, member));
  }

  #idOf(replica: ReplicaId): number {
    return idOf(`${this.#id} replica ${replica}`);
  }
}
