/** Shows the group to etcd's clients. Each replica is a member, and a gateway answers as the first member that it has started. */
import { createHash } from "node:crypto";
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../../sdk/core/ids.ts";
import type { KeyOperation, KeyResult } from "../../../sdk/core/operation.ts";
import { etcdKey } from "../../../cluster/machines/etcd/calls.ts";
import type { Answer, Query } from "../../../cluster/machines/etcd/state.ts";
import type { Links } from "../gateway/links.ts";
import type { Late, Questions } from "../gateway/questions.ts";
import type { Sessions } from "../gateway/sessions.ts";
import { etcdError, RpcError, timedOut } from "./errors.ts";
import type { Message } from "./messages.ts";
import { including, Roster, type Entry } from "./roster.ts";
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

/** The roster is read at this interval, and the list of members waits this long for a fresh one, in ms. */
const [rosterInterval, rosterTimeout] = [1000, 1000];
/** A gateway is cut off after half its timeout without a quorum, but not before etcd's three election timeouts, in ms. */
const minCutOff = 3000;

/** An ID has 53 bits, so that a number holds it. */
const idOf = (name: string): number => Number(createHash("sha256").update(name).digest().readBigUInt64BE() >> 11n);

export class Cluster implements Replicas {
  readonly #parts: ClusterParts;
  readonly #id: number;
  readonly #roster = new Roster((operation, deadline) => this.#submit(operation, deadline));
  #own: Entry;
  #ownId: number;
  /** Requests wait for this, so that a gateway that has answered one is listed at all others. */
  #joining: Promise<unknown> | null = null;
  /** Lists of members share a read of the roster that has not begun yet, because each read takes a session. */
  #listing: Promise<unknown> = Promise.resolve();
  #nextListing: Promise<unknown> | null = null;
  /** When a quorum last answered, and after how long a silence the gateway is cut off, in ms. */
  #answeredAt = 0;
  #cutOffAfter = Infinity;
  /** Queries go to this replica, because it has answered the latest call and so is up to date. */
  #asked: ReplicaId = 0;

  constructor(parts: ClusterParts) {
    const { links, homes } = parts;
    this.#parts = parts;
    // Addresses change, and differ between the views of gateways, so only the name identifies the cluster.
    this.#id = idOf(`cluster ${links.config.name}`);
    this.#own = { url: "", homes: homes.filter((node) => node < links.replicas.length).sort((a, b) => a - b) };
    this.#ownId = this.#gatewayIdOf(this.#own);
  }

  /** Keeps this gateway in the roster until `signal` aborts, also if the replicas lose their store. `timeout` is that of requests. */
  async join(url: string, timeout: number, signal: AbortSignal): Promise<void> {
    const { env } = this.#parts.links;
    this.#own = { ...this.#own, url };
    this.#ownId = this.#gatewayIdOf(this.#own);
    this.#answeredAt = env.now();
    this.#cutOffAfter = Math.max(timeout / 2, minCutOff);
    await (this.#joining = this.#roster.enter(this.#own, env.now() + timeout));
    this.#joining = null;
    for (; !signal.aborted; await env.sleep(rosterInterval)) await this.#roster.enter(this.#own, env.now() + timeout);
  }

  /** This is what `no leader` means for any protocol. */
  get isCutOff(): boolean {
    return this.#parts.links.env.now() - this.#answeredAt > this.#cutOffAfter;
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
    if (leader === null) return this.#ownId;
    const gateway = this.#gateways.find(({ homes }) => homes.includes(leader));
    return gateway === undefined ? this.#idOf(leader) : this.#gatewayIdOf(gateway);
  }

  /** Without a quorum, this returns the members that were last known. */
  async members(): Promise<Message[]> {
    const { links, sessions } = this.#parts;
    await (this.#nextListing ??= this.#listing.then(() => {
      this.#nextListing = null;
      return (this.#listing = this.#roster.enter(this.#own, links.env.now() + rosterTimeout));
    }));
    const [members, gateways] = [membersOf(sessions.membersOf(0)), this.#gateways];
    const replicas = members.map((replica) => {
      const { host, port } = links.config.replicas[replica]!;
      return {
        id: this.#idOf(replica),
        name: `replica-${replica}`,
        peerUrls: [`tcp://${host}:${port}`],
        clientUrls: gateways.filter(({ homes }) => homes[0] === replica).map(({ url }) => url),
      };
    });
    // A gateway whose replicas are no members may have been replaced with them, so only it lists itself.
    const isListed = ({ homes }: Entry): boolean =>
      homes.length === 0 || homes[0] === this.#own.homes[0] || homes.some((home) => members.includes(home));
    const others = gateways
      .filter(isListed)
      .map((gateway) => ({ id: this.#gatewayIdOf(gateway), name: "gateway", clientUrls: [gateway.url] }));
    return [...replicas, ...others.filter(({ id }) => !replicas.some((replica) => replica.id === id))];
  }

  /** Forgets a gateway without replicas. If that still runs, it enters itself again. Rejects with an `RpcError`. */
  async remove(id: number, timeout: number): Promise<void> {
    const { replicas, env } = this.#parts.links;
    if (replicas.some((replica) => this.#idOf(replica) === id))
      throw new RpcError("failedPrecondition", "this member is a replica; remove it with paxbench members");
    const without = (entries: readonly Entry[]): Entry[] => {
      const others = entries.filter((gateway) => this.#gatewayIdOf(gateway) !== id);
      if (others.length === entries.length) throw etcdError("notFound", "member not found");
      return others;
    };
    if (!(await this.#roster.update(without, env.now() + timeout))) throw timedOut();
  }

  // --- Replicas ---

  async submit(value: Uint8Array | null, deadline: number): ReturnType<Replicas["submit"]> {
    if (this.#joining !== null) await this.#joining;
    return this.#submit(
      value === null ? { type: "get", key: etcdKey } : { type: "swap", key: etcdKey, value },
      deadline,
    );
  }

  async ask(etcd: Query, { position = 0, revision = 0 }: AtLeast, late?: Late): Promise<Answer | null> {
    const answering = this.#dataMembers.filter((member) => this.#parts.links.isResponsive(member));
    const replica = answering.find((member) => member >= this.#asked) ?? answering[0];
    if (replica === undefined) return null;
    const answer = await this.#parts.questions.ask(replica, { etcd, position, revision }, late);
    if (answer === null) this.#asked = replica + 1;
    return answer;
  }

  // --- Helpers. ---

  async #submit(operation: KeyOperation, deadline: number): Promise<KeyResult | null> {
    const { links, sessions, homes, leader } = this.#parts;
    const members = this.#dataMembers;
    const own = members.filter((member) => homes.includes(member));
    const near = own.length > 0 ? own : members;
    const home = near.find((member) => member === leader()) ?? near[0]!;
    const answered = await sessions.submit(operation, home, deadline);
    if (answered === null) return null;
    this.#asked = answered.replica;
    this.#answeredAt = links.env.now();
    return answered.result;
  }

  get #gateways(): readonly Entry[] {
    return including(this.#roster.entries, this.#own);
  }

  #gatewayIdOf({ url, homes: [first] }: Entry): number {
    return first === undefined ? idOf(`${this.#id} gateway ${url}`) : this.#idOf(first);
  }

  get #dataMembers(): ReplicaId[] {
    return membersOf(this.#parts.sessions.membersOf(0)).filter((member) => !hasReplica(this.#parts.witnesses, member));
  }

  #idOf(replica: ReplicaId): number {
    return idOf(`${this.#id} replica ${replica}`);
  }
}
