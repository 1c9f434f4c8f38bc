/** What etcd answers by gRPC, as far as paxbench asks, over a Map: one store, however many members it seems to have. */
import { createServer, type Http2Server, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { requestOf, responseFrame, type Method } from "../../../../protocols/external/etcd/api.ts";

interface Entry {
  readonly value: Buffer;
  readonly revision: number;
}

interface Where {
  readonly key?: Buffer;
  readonly range_end?: Buffer;
  readonly limit?: number | string;
  readonly value?: Buffer;
  readonly prev_kv?: boolean;
}

interface Compare extends Where {
  readonly target?: "VALUE" | "VERSION" | "MOD";
  readonly mod_revision?: string;
}

type Request =
  | { readonly request_range: Where }
  | { readonly request_put: Where }
  | { readonly request_delete_range: Where };

interface Txn {
  readonly compare?: readonly Compare[];
  readonly success?: readonly Request[];
  readonly failure?: readonly Request[];
}

const nothing = Buffer.alloc(0);

/** Keys, in their order. */
const textOf = (bytes: Uint8Array = nothing): string => Buffer.from(bytes).toString("latin1");

export class FakeEtcd {
  /** By key as bytes. */
  readonly #entries = new Map<string, Entry>();
  #revision = 1;
  /** In the order in which they were asked. */
  readonly asked: Method[] = [];
  compacted = 0;
  readonly #version: string;

  constructor(version = "3.4.99") {
    this.#version = version;
  }

  get keys(): readonly string[] {
    return [...this.#entries.keys()];
  }

  answer(method: Method, message: object): object {
    this.asked.push(method);
    return { ...this.#answer(method, message), header: { revision: this.#revision, member_id: 1 } };
  }

  #answer(method: Method, message: object): object {
    switch (method) {
      case "Maintenance/Status":
        return { dbSizeQuota: 2 ** 31, version: this.#version, leader: 1, raftTerm: 2 };
      case "Maintenance/HashKV":
        return { hash: 7 + this.compacted, compact_revision: this.compacted };
      case "Maintenance/MoveLeader":
        return {};
      case "KV/Range":
        return this.#range(message);
      case "KV/Put":
        return this.#put(message, ++this.#revision);
      case "KV/DeleteRange":
        this.#revision++;
        return this.#remove(message);
      case "KV/Txn":
        return this.#txn(message);
    }
  }

  #range({ key, range_end, limit }: Where): object {
    const first = textOf(key);
    const end = range_end === undefined ? null : textOf(range_end);
    const found = [...this.#entries]
      .filter(([at]) => (end === null ? at === first : at >= first && at < end))
      .sort(([a], [b]) => (a < b ? -1 : 1));
    return { kvs: found.slice(0, Number(limit ?? 0) || undefined).map(([at, entry]) => keyValueOf(at, entry)) };
  }

  #put({ key, value = nothing, prev_kv }: Where, revision: number): object {
    const at = textOf(key);
    const before = this.#entries.get(at);
    this.#entries.set(at, { value, revision });
    return prev_kv === true && before !== undefined ? { prev_kv: keyValueOf(at, before) } : {};
  }

  #remove({ key, range_end }: Where): object {
    const first = textOf(key);
    const gone = this.keys.filter((at) =>
      range_end === undefined ? at === first : at >= first && at < textOf(range_end),
    );
    for (const at of gone) this.#entries.delete(at);
    return {};
  }

  #txn({ compare = [], success = [], failure = [] }: Txn): object {
    const succeeded = compare.every((one) => this.#holds(one));
    const requests = succeeded ? success : failure;
    const written = requests.flatMap((request) => ("request_put" in request ? [textOf(request.request_put.key)] : []));
    if (new Set(written).size < written.length) throw new Error("duplicate key given in txn request");
    if (requests.some((request) => !("request_range" in request))) this.#revision++;
    const responses = requests.map((request) => {
      if ("request_range" in request) return { response_range: this.#range(request.request_range) };
      if ("request_put" in request) return { response_put: this.#put(request.request_put, this.#revision) };
      return { response_delete_range: this.#remove(request.request_delete_range) };
    });
    return { succeeded, responses };
  }

  #holds({ key, target = "VERSION", value = nothing, mod_revision = "0" }: Compare): boolean {
    const there = this.#entries.get(textOf(key));
    if (target === "VERSION") return there === undefined;
    if (target === "MOD") return String(there?.revision ?? 0) === mod_revision;
    return there !== undefined && there.value.equals(value);
  }
}

const keyValueOf = (key: string, { value, revision }: Entry): object => ({
  key: Buffer.from(key, "latin1"),
  value,
  mod_revision: revision,
});

/** How a member deals with a request besides answering it. `code`: gRPC's. */
export type Mood = (
  method: Method,
) =>
  | "answer"
  | "hang up"
  | "take and hang up"
  | "take and say nothing"
  | { readonly code: number; readonly message: string };

const fail = (stream: ServerHttp2Stream, code: number, message: string): void =>
  stream.respond(
    {
      ":status": 200,
      "content-type": "application/grpc",
      "grpc-status": String(code),
      "grpc-message": message.replace(" ", "%20"),
    },
    { endStream: true },
  );

const send = (stream: ServerHttp2Stream, frame: Buffer): void => {
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
  stream.on("wantTrailers", () => {
    if (!stream.destroyed) stream.sendTrailers({ "grpc-status": "0" });
  });
  stream.end(frame);
};

export interface FakeMember {
  readonly endpoint: string;
  /** Like a process that is killed: who is connected notices. */
  stop(): Promise<void>;
}

/** A member on a port of the system's choice. */
export const serve = async (etcd: FakeEtcd, mood: Mood = () => "answer", port = 0): Promise<FakeMember> => {
  const server: Http2Server = createServer();
  const sessions = new Set<ServerHttp2Session>();
  server.on("session", (session) => sessions.add(session.on("close", () => sessions.delete(session))));
  server.on("stream", (stream, headers) => {
    const method = headers[":path"]!.replace("/etcdserverpb.", "") as Method;
    const parts: Buffer[] = [];
    stream.on("error", () => {}); // it was given up
    stream.on("data", (part: Buffer) => parts.push(part));
    stream.on("end", () => {
      if (stream.destroyed) return;
      const way = mood(method);
      if (way === "hang up") return stream.session!.destroy();
      if (typeof way === "object") return fail(stream, way.code, way.message);
      const answer = etcd.answer(method, requestOf(method, Buffer.concat(parts)));
      if (way === "take and hang up") return stream.session!.destroy();
      if (way === "answer") send(stream, responseFrame(method, answer));
    });
  });
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => {
      for (const session of sessions) session.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
};
