/** Consul's key-value store, by its HTTP API: `paxbench run -p ./consul.ts`. See docs/other-programs.md. */
import { createHash } from "node:crypto";
import { keysOf, UsageError, type Operation } from "paxbench";
import { defineExternal, effectOf, type Answer, type Attempt, type Connection } from "paxbench/external";

interface Entry {
  readonly Key: string;
  /** The value in Base64, or null if it is empty. */
  readonly Value: string | null;
  readonly ModifyIndex: number;
}

interface Agent {
  readonly Config: { readonly Version: string; readonly NodeID: string };
  readonly Stats: { readonly raft?: { readonly state: string; readonly term: string } };
}

const valueOf = (entry: Entry | undefined) => (entry === undefined ? null : Buffer.from(entry.Value ?? "", "base64"));

class ConsulMember implements Connection {
  readonly #api: string;
  readonly #prefix: string;

  constructor(endpoint: string, prefix: string) {
    this.#api = `${endpoint.includes("://") ? "" : "http://"}${endpoint}/v1/`;
    this.#prefix = prefix;
  }

  async status() {
    const { Config, Stats } = (await this.#ask<Agent>("agent/self"))!;
    const ready = (await this.#ask<string>("status/leader")) !== "";
    const servers = (await this.#ask<string[]>("status/peers")) ?? [];
    return {
      version: Config.Version,
      ready,
      identity: { cluster: `servers ${servers.sort().join(" ")}`, member: Config.NodeID },
      leads: Stats.raft?.state === "Leader",
      term: Number(Stats.raft?.term ?? 0),
    };
  }

  async execute(operation: Operation, { signal }: Attempt): Promise<Answer> {
    if (operation.type === "scan") {
      // Consul has no ranges: this reads all keys of the run.
      const all = await this.#entries("consistent", signal);
      const found = all.filter(({ Key }) => Key >= this.#path(operation.key)).slice(0, operation.limit);
      const keyOf = ({ Key }: Entry) => Buffer.from(Key.slice(this.#prefix.length, -1), "hex").toString();
      return { ok: true, entries: found.map((entry) => ({ key: keyOf(entry), value: valueOf(entry)! })) };
    }
    const parts = operation.type === "txn" ? operation.operations : [operation];
    if (parts.every(({ type }) => type === "put" || type === "delete")) {
      const writes = parts.map((part) => this.#write(part.key, "value" in part ? part.value : null));
      if ((await this.#txn(writes, signal)) === null) throw new Error("a transaction without conditions failed");
      return effectOf(operation, new Map()).result;
    }
    // Other operations read their keys, and write the outcome unless a key has changed meanwhile.
    const keys = keysOf(operation)!;
    for (;;) {
      const read = await this.#txn(
        keys.map((key) => ({ Verb: "get-tree", Key: this.#path(key) })),
        signal,
      );
      const found = keys.map((key) => read!.find(({ Key }) => Key === this.#path(key)));
      const { result, changes } = effectOf(operation, new Map(keys.map((key, i) => [key, valueOf(found[i])])));
      if (changes.length === 0) return result;
      const unchanged = keys.map((key, i) => ({
        Verb: found[i] ? "check-index" : "check-not-exists",
        Key: this.#path(key),
        Index: found[i]?.ModifyIndex,
      }));
      const writes = changes.map(([key, value]) => this.#write(key, value));
      if ((await this.#txn([...unchanged, ...writes], signal)) !== null) return result;
    }
  }

  async clear() {
    await this.#ask(`kv/${this.#prefix}?recurse`, { method: "DELETE" });
  }

  /** A stale read is answered by the server that is asked. */
  async digest() {
    return createHash("sha256")
      .update(JSON.stringify(await this.#entries("stale", null)))
      .digest("hex");
  }

  /** Any key fits into a URL like this, keys keep their order, and none is the beginning of another. */
  #path(key: string) {
    return `${this.#prefix}${Buffer.from(key).toString("hex")}.`;
  }

  #write(key: string, value: Uint8Array | null) {
    return {
      Verb: value ? "set" : "delete",
      Key: this.#path(key),
      Value: value && Buffer.from(value).toString("base64"),
    };
  }

  async #entries(mode: "consistent" | "stale", signal: AbortSignal | null) {
    return (await this.#ask<Entry[]>(`kv/${this.#prefix}?recurse&${mode}`, { signal })) ?? [];
  }

  /** Returns null if a condition did not hold. */
  async #txn(steps: readonly object[], signal: AbortSignal) {
    const body = JSON.stringify(steps.map((KV) => ({ KV })));
    const answer = await this.#ask<{ Results: { KV: Entry }[] | null }>("txn?consistent", {
      method: "PUT",
      body,
      signal,
    });
    return answer && (answer.Results ?? []).map(({ KV }) => KV);
  }

  /** Returns null if nothing was found, or if a transaction was rolled back. */
  async #ask<T>(path: string, request: RequestInit = {}): Promise<T | null> {
    const response = await fetch(this.#api + path, request);
    const text = await response.text();
    if (response.ok) return JSON.parse(text) as T;
    // A transaction is also rolled back if it lacks a permission, and only the text of its error says so.
    const { Errors = [] } = response.status === 409 ? (JSON.parse(text) as { Errors?: { What: string }[] }) : {};
    const denial = Errors.find(({ What }) => What.includes("Permission denied"));
    if (denial) throw new UsageError(`${denial.What}; allow the anonymous token to write below paxbench/`);
    if (response.status === 404 || response.status === 409) return null;
    throw response.status === 403 || response.status === 413 ? new UsageError(text) : new Error(text);
  }
}

export default defineExternal({
  name: "consul",
  summary: "Consul's key-value store, by its HTTP API",
  // A transaction has 64 steps, of which a key may need two, and 512 KiB in Base64.
  largest: { keys: 32, bytes: 360_000 },
  program: {
    file: "consul",
    install: "the package consul of HashiCorp or conda-forge",
    versionArgs: ["version"],
    ports: 3,
    syncs: true,
    start({ number, folder, ports: [http, server, gossip] }, all, version) {
      // From 1.14 on, every server listens on port 8503 by default. Older versions refuse the setting.
      const [major = 0, minor = 0] = version.split(".").map(Number);
      const grpc = major > 1 || minor >= 14 ? ", grpc_tls = -1" : "";
      const settings = `
        server = true
        node_name = "member-${number}"
        bootstrap_expect = ${all.length}
        bind_addr = "127.0.0.1"
        retry_join = ${JSON.stringify(all.map(({ ports }) => `127.0.0.1:${ports[2]}`))}
        retry_interval = "1s"
        ports { http = ${http}, server = ${server}, serf_lan = ${gossip}, serf_wan = -1, dns = -1${grpc} }
        performance { raft_multiplier = 1 }
        autopilot { cleanup_dead_servers = false }
        limits { http_max_conns_per_client = 100000 }
        disable_update_check = true`;
      return { args: ["agent", "-data-dir", folder, "-hcl", settings], endpoint: `http://127.0.0.1:${http}` };
    },
  },
  connect: (endpoint, prefix) => new ConsulMember(endpoint, prefix),
  digests: (members) => Promise.all(members.map((member) => member.digest())),
});
