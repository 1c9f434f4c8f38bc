/** Serves etcd's API over gRPC. Only `serve --etcd-listen` loads this file, and with it the gRPC library. */
import { readFileSync } from "node:fs";
import * as grpc from "@grpc/grpc-js";
import protobuf from "protobufjs";
import { UsageError } from "../../../sdk/core/errors.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import type { EtcdListening } from "../plan/etcd-listening.ts";
import { Cluster, type ClusterParts } from "./cluster.ts";
import { etcdError, invalid, RpcError } from "./errors.ts";
import { LeaseTimers } from "./leases.ts";
import type { Message } from "./messages.ts";
import { Pacer } from "./pacer.ts";
import { servicesOf, type Services } from "./services.ts";
import { EtcdStore } from "./store.ts";
import type { Outlet } from "./watch-stream.ts";

/** etcd refuses a request above the first size, and lets gRPC refuse one above the second before it is read. */
const [maxRequestBytes, maxMessageBytes] = [1.5 * mebibyte, 2 * mebibyte];
/** A stream is backlogged while this many bytes wait for its client, or any do and all streams together hold the second number. */
const [maxBacklog, maxTotalBacklog] = [mebibyte, 64 * mebibyte];
/**
 * A stream is not read while this many of its requests are pending. One is enough if the stream is backlogged, or if all streams
 * together have the second number in progress.
 */
const [maxPending, maxTotalPending] = [1000, 2000];

/**
 * By default Node closes a connection whose client cancels more than 33 calls a second, but etcd's clients end every watch in that way.
 * They are local or have a certificate, so the limit can be much higher.
 */
const cancellations = { streamResetBurst: 100_000, streamResetRate: 10_000 };

const packages: Readonly<Record<string, string>> = { Lock: "v3lockpb", Election: "v3electionpb" };

/** gRPC passes bytes both ways, so that sizes are known, and a backlog holds no objects. */
const asIs = (bytes: Buffer): Buffer => bytes;

type Stream = grpc.ServerDuplexStream<Buffer, Buffer> | grpc.ServerWritableStream<Buffer, Buffer>;

interface Codec {
  decode(bytes: Buffer): Message;
  encode(message: Message): Buffer;
}

export class EtcdServer {
  readonly #listening: EtcdListening;
  readonly #server = new grpc.Server({
    "grpc.max_receive_message_length": maxMessageBytes,
    "grpc.enable_channelz": 0,
    // These end the streams of clients that have vanished.
    "grpc.keepalive_time_ms": 60_000,
    "grpc.keepalive_timeout_ms": 20_000,
  });
  readonly #timers: LeaseTimers;
  readonly #stopped = new AbortController();
  readonly #outlets = new Set<Outlet>();
  readonly #pacer = new Pacer();
  #backlog = 0;
  #pending = 0;
  #url = "";

  /** A request is retried for `timeout` ms. */
  constructor(listening: EtcdListening, parts: ClusterParts, timeout: number) {
    const cluster = new Cluster(parts);
    const store = new EtcdStore(cluster, { quota: listening.quota, timeout });
    this.#listening = listening;
    Object.assign(this.#server["commonServerOptions"], cancellations); // The library has no public option for this.
    this.#timers = new LeaseTimers(store);
    store.on("replaced", () => this.#failStreams("leader changed"));
    const services = servicesOf(store, cluster, this.#timers, () => this.#url);
    const { root } = protobuf.parse(
      readFileSync(new URL("../../../cluster/machines/etcd/api.proto", import.meta.url), "utf8"),
      { keepCase: true },
    );
    for (const service of (root.resolveAll().lookup("etcdserverpb") as protobuf.Namespace).nestedArray)
      if (service instanceof protobuf.Service)
        for (const method of service.methodsArray) this.#register(service.name, method, services);
  }

  /** Returns the URL. Rejects with a `UsageError`. */
  listen(): Promise<string> {
    const { host, port, secure } = this.#listening;
    const name = host.includes(":") ? `[${host}]` : host;
    const credentials =
      secure === null
        ? grpc.ServerCredentials.createInsecure()
        : grpc.ServerCredentials.createSsl(
            secure.clientCa === null ? null : Buffer.from(secure.clientCa),
            [{ cert_chain: Buffer.from(secure.cert), private_key: Buffer.from(secure.key) }],
            secure.clientCa !== null,
          );
    // The library would print the failure too.
    grpc.setLogVerbosity(grpc.logVerbosity.NONE);
    return new Promise((resolve, reject) => {
      this.#server.bindAsync(`${name}:${port}`, credentials, (error, bound) => {
        if (error === null) return resolve((this.#url = `${secure === null ? "http" : "https"}://${name}:${bound}`));
        const reason = /\[(?:listen )?(.*)\]$/.exec(error.message)?.[1] ?? error.message;
        return reject(new UsageError(`--etcd-listen ${name}:${port}: ${reason}; allowed: a free port of this machine`));
      });
    });
  }

  /** Begins to time the leases. */
  start(): void {
    void this.#timers.run(this.#stopped.signal);
  }

  /** Requests in progress get `timeout` ms. */
  async close(timeout: number): Promise<void> {
    this.#stopped.abort();
    this.#failStreams("server stopped");
    const timer = setTimeout(() => this.#server.forceShutdown(), timeout);
    await new Promise((resolve) => this.#server.tryShutdown(resolve));
    clearTimeout(timer);
  }

  #failStreams(text: string): void {
    for (const outlet of this.#outlets) outlet.fail(etcdError("unavailable", text));
  }

  /** The library answers `Unimplemented` to all methods that are not registered. */
  #register(service: string, method: protobuf.Method, { unary, streams }: Services): void {
    const path = `/${packages[service] ?? "etcdserverpb"}.${service}/${method.name}`;
    const codec: Codec = {
      decode(bytes) {
        if (bytes.length > maxRequestBytes) throw invalid("request is too large");
        try {
          return method.resolvedRequestType!.decode(bytes);
        } catch {
          throw new RpcError("invalidArgument", `the message is not a valid ${method.name} request`);
        }
      },
      encode: (message) => method.resolvedResponseType!.encode(message).finish() as Buffer,
    };
    if (method.responseStream === true) {
      const handle = (stream: Stream): void => this.#serveStream(stream, codec, streams[method.name]!);
      this.#server.register(path, handle, asIs, asIs, method.requestStream === true ? "bidi" : "serverStream");
      return;
    }
    const respond = async (call: grpc.ServerUnaryCall<Buffer, Buffer>): Promise<Buffer> => {
      const context = {
        bytes: call.request.length,
        // Few methods need a signal, and one costs as much as decoding a request.
        get signal() {
          return signalOf(call);
        },
      };
      return codec.encode(await unary[method.name]!(codec.decode(call.request), context));
    };
    const handle: grpc.handleUnaryCall<Buffer, Buffer> = (call, done) =>
      void respond(call).then(
        (response) => this.#pacer.add(() => done(null, response)),
        (error: unknown) => done(rpcErrorOf(error)),
      );
    this.#server.register(path, handle, asIs, asIs, "unary");
  }

  #serveStream(stream: Stream, codec: Codec, open: Services["streams"][string]): void {
    const ended = new AbortController();
    let [backlog, pending] = [0, 0];
    let waiting: (() => void)[] = [];
    const isBacklogged = (): boolean => backlog >= maxBacklog || (backlog > 0 && this.#backlog >= maxTotalBacklog);
    const release = (bytes: number): void => {
      backlog -= bytes;
      this.#backlog -= bytes;
      if (isBacklogged()) return;
      for (const resolve of waiting) resolve();
      waiting = [];
    };
    const outlet: Outlet = {
      send: (message) => {
        if (ended.signal.aborted) return;
        const bytes = codec.encode(message);
        // The objects around a queued message take more room than a small message does.
        const size = bytes.length + 256;
        backlog += size;
        this.#backlog += size;
        stream.write(bytes, () => ended.signal.aborted || release(size));
      },
      get isBacklogged() {
        return isBacklogged();
      },
      drained: () => new Promise((resolve) => (isBacklogged() ? waiting.push(resolve) : resolve())),
      fail: (error) => {
        if (!ended.signal.aborted) stream.emit("error", error);
        end();
      },
    };
    const handler = open(outlet, ended.signal);
    const end = (): void => {
      if (!this.#outlets.delete(outlet)) return;
      ended.abort(new RpcError("cancelled", "the stream has ended"));
      handler.close?.();
      release(backlog);
    };
    const take = async (bytes: Buffer): Promise<void> => {
      try {
        await handler.request(codec.decode(bytes));
      } catch (error) {
        outlet.fail(rpcErrorOf(error));
      }
    };
    this.#outlets.add(outlet);
    stream.on("cancelled", end);
    if ("request" in stream) return void take(stream.request);
    let isHalfClosed = false;
    const isBusy = (): boolean =>
      pending >= maxPending || (pending > 0 && (this.#pending >= maxTotalPending || isBacklogged()));
    // A watch goes on after its client has sent its last request. A stream of keep-alives ends with its last response.
    const settle = (): void => {
      if (!isBusy()) stream.resume();
      if (!isHalfClosed || pending > 0 || handler.close !== undefined) return;
      stream.end();
      end();
    };
    // A request that only waits for its own client must not count against other streams.
    const finish = async (): Promise<void> => {
      this.#pending--;
      await outlet.drained();
      pending--;
      settle();
    };
    stream.on("data", (bytes: Buffer) => {
      pending++;
      this.#pending++;
      void take(bytes).then(finish);
      if (isBusy()) stream.pause();
    });
    stream.on("end", () => {
      isHalfClosed = true;
      settle();
    });
  }
}

const signalOf = (call: grpc.ServerUnaryCall<Buffer, Buffer>): AbortSignal => {
  const controller = new AbortController();
  const abort = (): void => controller.abort(new RpcError("cancelled", "the call was cancelled"));
  if (call.cancelled) abort();
  else call.on("cancelled", abort);
  return controller.signal;
};

/** Any other error is a defect, which ends the service. */
const rpcErrorOf = (error: unknown): RpcError => {
  if (error instanceof RpcError) return error;
  throw error;
};
