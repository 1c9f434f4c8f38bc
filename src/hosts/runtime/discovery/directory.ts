/**
 * A process's session with the etcd of `--discovery`. It reads the cluster's keys again and again, follows the addresses
 * in them, and keeps the process's lease. A watch only triggers the next read, so a restarted, compacted or wiped etcd
 * needs no special case.
 */
import { randomInt } from "node:crypto";
import { hostname } from "node:os";
import { UsageError } from "../../../sdk/core/errors.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { probe, type Address } from "../../transport/tcp/endpoint.ts";
import { shapeOf, type ClusterConfig } from "../processes/config.ts";
import { EtcdClient, Unavailable } from "./client.ts";
import { Entries } from "./entries.ts";

export interface DiscoverySettings {
  readonly endpoints: readonly URL[];
  /** These two are in ms. A member is replaced after it has been down for `grace`, which may be infinite. */
  readonly ttl: number;
  readonly grace: number;
  /** Returns whether the cluster file allows traffic to this host. */
  allows(host: string): boolean;
}

/** A null `value` deletes the key. A `leased` key ends with this process. */
export type Write = readonly [key: string, value: object | null, leased?: boolean];

/** This condition holds if the key, or every key in the folder, was last changed at this revision or before, or is absent. */
export type Unchanged = readonly [key: string, revision: number];

interface RangeResponse {
  readonly header: { readonly revision?: string };
  readonly found?: readonly { key: Buffer; value?: Buffer; lease?: string; modified: string }[];
}

/** These are numbers of etcd's enums. */
const [less, createRevision, modRevision] = [2, 1, 2];

export const isSame = (a: Address | undefined, b: Address): boolean => a?.host === b.host && a.port === b.port;

export class Directory {
  /** The cluster, with addresses that change in place when replicas are found or move. */
  readonly config: ClusterConfig;
  readonly layout: Layout;
  readonly prefix: string;
  readonly fingerprint: string;
  /** The ID stays the same when the lease is granted again, so it identifies this process. */
  readonly lease = 1 + randomInt(2 ** 48 - 1);
  readonly lockKey = `lock/${this.lease.toString(16)}`;
  /** The result of the latest read, or null while etcd is unavailable. */
  entries: Entries | null = null;
  /** This is called when a replica has left an address. */
  moved: (node: NodeId) => void = () => {};
  readonly #settings: DiscoverySettings;
  readonly #local: readonly NodeId[];
  readonly #log: (line: string) => void;
  readonly #client: EtcdClient;
  readonly #moving = new Map<NodeId, Promise<void>>();
  #hasLease = false;
  #isFailing = false;
  #isClosed = false;
  #changed = Promise.withResolvers<void>();

  /** The `local` nodes keep the addresses that they have in `config`. */
  constructor(
    config: ClusterConfig,
    settings: DiscoverySettings,
    local: readonly NodeId[],
    log: (line: string) => void,
  ) {
    this.config = { ...config, replicas: config.replicas.map((address) => ({ ...address })) };
    this.layout = new Layout(shapeOf(config));
    this.prefix = `/paxbench/${encodeURIComponent(config.name)}/`;
    this.fingerprint = Buffer.from(config.fingerprint).toString("hex");
    this.#settings = settings;
    this.#local = local;
    this.#log = log;
    this.#client = new EtcdClient(settings.endpoints, config.secure, settings.ttl);
  }

  /** Renews the lease, reads the keys and passes them to `work`. Resolves to undefined if etcd is unavailable. */
  async attempt<T>(work: (entries: Entries) => Promise<T>): Promise<T | undefined> {
    this.#changed = Promise.withResolvers();
    try {
      if (this.#hasLease) await this.#renew();
      const result = await work(await this.#read());
      if (this.#isFailing) this.#log("etcd is available");
      this.#isFailing = false;
      return result;
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      if (!this.#isFailing && !this.#isClosed) this.#log(`etcd is unavailable, and will be retried: ${error.message}`);
      this.#isFailing = true;
      this.entries = null;
      return undefined;
    }
  }

  /** Waits until a key changes or the lease must be renewed. */
  async pause(): Promise<void> {
    const timer = setTimeout(this.#changed.resolve, this.#settings.ttl / 4);
    await this.#changed.promise;
    clearTimeout(timer);
  }

  /** Repeats `attempt` until the directory is closed. */
  async follow(work: (entries: Entries) => Promise<unknown>): Promise<void> {
    for (await this.pause(); !this.#isClosed; await this.pause()) await this.attempt(work);
  }

  /** Resolves when the addresses of the latest read are in `config`. */
  async located(): Promise<void> {
    await Promise.all(this.#moving.values());
  }

  /** Resolves to whether the node answers at that address. */
  answers(node: NodeId, address: Address | undefined, fingerprint = this.config.fingerprint): Promise<boolean> {
    if (address === undefined || !this.#settings.allows(address.host)) return Promise.resolve(false);
    return probe(node, address, { ...this.config, fingerprint }, this.#settings.ttl / 2);
  }

  /**
   * Throws a `UsageError` if a running node has registered with other settings. Resolves to such a node that does not
   * answer, if there is one, because its lease may just not have expired yet.
   */
  async refuseOtherSettings(entries: Entries): Promise<NodeId | undefined> {
    const exposed = entries.registered
      .map((node) => entries.address(node))
      .find((at) => at && !this.#settings.allows(at.host));
    if (exposed !== undefined)
      throw new UsageError(
        `--discovery: cluster ${this.config.name} has a replica at ${exposed.host}, and traffic to it would be in the clear; allowed with tls or insecure: true in the cluster file`,
      );
    const others = entries.registered.filter((node) => entries.registration(node)!.fingerprint !== this.fingerprint);
    for (const node of others) {
      const address = entries.address(node);
      if (!(await this.answers(node, address, Buffer.from(entries.registration(node)!.fingerprint, "hex")))) continue;
      throw new UsageError(
        `--discovery: cluster ${this.config.name} runs at ${address!.host}:${address!.port} with another protocol, option, size or version; use the same settings, or another name`,
      );
    }
    return others[0];
  }

  /** Makes all writes in one transaction if the conditions hold, and resolves to whether they did. */
  write(conditions: readonly Unchanged[], writes: readonly Write[]): Promise<boolean> {
    return this.#transact(
      conditions.map((each) => this.#unchanged(each)),
      writes,
    );
  }

  /**
   * Makes the writes if this process has the lock or can take it without waiting. The lock has the keys of etcd's own
   * recipe, so `etcdctl lock` excludes it too.
   */
  writeLocked(entries: Entries, conditions: readonly Unchanged[], writes: readonly Write[]): Promise<boolean> {
    const own = this.lockKey;
    const compare = conditions.map((each) => this.#unchanged(each));
    if (entries.byKey.has(own)) {
      const isHeld = {
        key: Buffer.from(this.prefix + own),
        target: createRevision,
        created: entries.byKey.get(own)!.modified,
      };
      return this.#transact([isHeld, ...compare], writes);
    }
    const isFree = this.#unchanged(["lock/", 0]);
    return this.#transact([isFree, ...compare], [[own, { host: hostname(), pid: process.pid }, true], ...writes]);
  }

  async unlock(entries: Entries): Promise<void> {
    if (entries.byKey.has(this.lockKey)) await this.write([], [[this.lockKey, null]]);
  }

  /** Revokes the lease, unless etcd takes more than a second for it. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#changed.resolve();
    if (this.#hasLease) {
      const { promise, resolve } = Promise.withResolvers<unknown>();
      const timer = setTimeout(resolve, 1000);
      this.#client.call("Lease/LeaseRevoke", { id: this.lease }).then(resolve, resolve);
      await promise;
      clearTimeout(timer);
    }
    this.#client.close();
  }

  // --- Helpers. ---

  /** A key that ends with a slash stands for all keys below it. "0" is the character after the slash. */
  #range(key: string): { readonly key: Buffer; readonly end?: Buffer } {
    const whole = this.prefix + key;
    return { key: Buffer.from(whole), ...(whole.endsWith("/") && { end: Buffer.from(`${whole.slice(0, -1)}0`) }) };
  }

  #unchanged([key, revision]: Unchanged): object {
    return { ...this.#range(key), result: less, target: modRevision, modified: revision + 1 };
  }

  async #transact(compare: readonly object[], writes: readonly Write[]): Promise<boolean> {
    if (this.#isClosed) return false;
    if (!this.#hasLease) await this.#renew();
    const success = writes.map(([key, value, leased]) =>
      value === null
        ? { deleteRange: this.#range(key) }
        : {
            put: {
              ...this.#range(key),
              value: Buffer.from(JSON.stringify(value)),
              lease: leased === true ? this.lease : 0,
            },
          },
    );
    return (await this.#client.call<{ succeeded?: boolean }>("KV/Txn", { compare, success })).succeeded === true;
  }

  async #renew(): Promise<void> {
    this.#hasLease = true;
    const { ttl = 0 } = await this.#client.call<{ ttl?: string }>("Lease/LeaseKeepAlive", { id: this.lease });
    if (Number(ttl) <= 0 && !this.#isClosed)
      await this.#client.call("Lease/LeaseGrant", { id: this.lease, ttl: this.#settings.ttl / 1000 });
  }

  async #read(): Promise<Entries> {
    const { header, found = [] } = await this.#client.call<RangeResponse>("KV/Range", this.#range(""));
    this.#client.watch(this.#range(""), () => this.#changed.resolve());
    const byKey = found.map(({ key, value = "", lease = 0, modified }) => {
      const entry = { value: String(value), lease: Number(lease), modified: Number(modified) };
      return [String(key).slice(this.prefix.length), entry] as const;
    });
    const entries = (this.entries = new Entries(Number(header.revision ?? 0), new Map(byKey)));
    for (const [node, known] of this.config.replicas.entries()) {
      const address = entries.address(node);
      if (address === undefined || isSame(address, known) || this.#local.includes(node) || this.#moving.has(node))
        continue;
      if (known.port === 0 && this.#settings.allows(address.host)) Object.assign(known, address);
      else
        this.#moving.set(
          node,
          this.#move(node, address).finally(() => this.#moving.delete(node)),
        );
    }
    return entries;
  }

  /** The address in etcd may be stale, or that of a second process with the same id, so the node must have left the old one. */
  async #move(node: NodeId, address: Address): Promise<void> {
    const known = this.config.replicas[node]!;
    if (!(await this.answers(node, address)) || (await this.answers(node, known))) return;
    Object.assign(known, address);
    this.#log(`${this.layout.nameOf(node)} is now at ${address.host}:${address.port}`);
    this.moved(node);
  }
}
