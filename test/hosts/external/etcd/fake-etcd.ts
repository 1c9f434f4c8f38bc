/** What etcd answers by gRPC, as far as paxbench asks, over a Map: one store, however many members it seems to have. */
import { createServer, type Http2Server, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { definitions, frameOf, prefixBytes } from "../../../../src/hosts/transport/etcd/api.ts";

type Method = `KV/${"Range" | "Put" | "DeleteRange" | "Txn"}` | `Maintenance/${"Status" | "HashKV" | "MoveLeader"}`;

export const requestOf = (method: Method, frame: Buffer): object => {
  const type = definitions.get(method).method.resolvedRequestType;
  return type.toObject(type.decode(frame.subarray(prefixBytes)), { longs: String });
};

export const responseFrame = (method: Method, message: object): Buffer => {
  const type = definitions.get(method).method.resolvedResponseType;
  return frameOf(type.encode(type.fromObject(message)).finish());
};

interface Entry {
  readonly value: Buffer;
  readonly revision: number;
}

interface Where {
  readonly key?: Buffer;
  readonly end?: Buffer;
  readonly limit?: number | string;
  readonly value?: Buffer;
  readonly previous?: boolean;
}

interface Compare extends Where {
  /** This selects the version, the last change or the value. */
  readonly target?: 0 | 2 | 3;
  readonly modified?: string;
}

type Request = { readonly range: Where } | { readonly put: Where } | { readonly deleteRange: Where };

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
    return { ...this.#answer(method, message), header: { revision: this.#revision, member: 1 } };
  }

  #answer(method: Method, message: object): object {
    switch (method) {
      case "Maintenance/Status":
        return { quota: 2 ** 31, version: this.#version, leader: 1, term: 2 };
      case "Maintenance/HashKV":
        return { hash: 7 + this.compacted, compacted: this.compacted };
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

  #range({ key, end, limit }: Where): object {
    const first = textOf(key);
    const found = [...this.#entries]
      .filter(([at]) => (end === undefined ? at === first : at >= first && at < textOf(end)))
      .sort(([a], [b]) => (a < b ? -1 : 1));
    return { found: found.slice(0, Number(limit ?? 0) || undefined).map(([at, entry]) => keyValueOf(at, entry)) };
  }

  #put({ key, value = nothing, previous }: Where, revision: number): object {
    const at = textOf(key);
    const before = this.#entries.get(at);
    this.#entries.set(at, { value, revision });
    return previous === true && before !== undefined ? { previous: keyValueOf(at, before) } : {};
  }

  #remove({ key, end }: Where): object {
    const first = textOf(key);
    const gone = this.keys.filter((at) => (end === undefined ? at === first : at >= first && at < textOf(end)));
    for (const at of gone) this.#entries.delete(at);
    return {};
  }

  #txn({ compare = [], success = [], failure = [] }: Txn): object {
    const succeeded = compare.every((one) => this.#holds(one));
    const requests = succeeded ? success : failure;
    const written = requests.flatMap((request) => ("put" in request ? [textOf(request.put.key)] : []));
    if (new Set(written).size < written.length) throw new Error("duplicate key given in txn request");
    if (requests.some((request) => !("range" in request))) this.#revision++;
    const responses = requests.map((request) => {
      if ("range" in request) return { range: this.#range(request.range) };
      if ("put" in request) return { put: this.#put(request.put, this.#revision) };
      return { deleteRange: this.#remove(request.deleteRange) };
    });
    return { succeeded, responses };
  }

  #holds({ key, target = 0, value = nothing, modified = "0" }: Compare): boolean {
    const there = this.#entries.get(textOf(key));
    if (target === 0) return there === undefined;
    if (target === 2) return String(there?.revision ?? 0) === modified;
    return there !== undefined && there.value.equals(value);
  }
}

const keyValueOf = (key: string, { value, revision }: Entry): object => ({
  key: Buffer.from(key, "latin1"),
  value,
  modified: revision,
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
