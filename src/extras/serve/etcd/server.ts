/** Serves etcd's API over gRPC. Only `serve --etcd-listen` loads this file, and with it the gRPC library. */
import type { IncomingMessage, ServerResponse } from "node:http";
import {
  Http2ServerResponse,
  type Http2Server,
  type Http2Session,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";
import { mebibyte } from "../../../sdk/core/option.ts";
import { advertisedUrl, type EtcdListening } from "../plan/etcd-listening.ts";
import { Cluster, type ClusterParts } from "./cluster.ts";
import { etcdError, RpcError, tooManyRequests } from "./errors.ts";
import { LeaseTimers } from "./leases.ts";
import { OpenCalls, type OpenCall } from "./open-calls.ts";
import { Pacer } from "./pacer.ts";
import { Port } from "./port.ts";
import { servicesOf, type Services } from "./services.ts";
import { EtcdStore } from "./store.ts";
import type { Outlet } from "./watch-stream.ts";
import { methods, type Method } from "./wire.ts";

/** As in etcd, gRPC refuses a request above this size before it is read. */
const maxMessageBytes = 2 * mebibyte;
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

/** A client may send this many bytes per round trip. Node's default of 64 KiB would make distant clients slow. */
const [streamWindow, connectionWindow] = [maxMessageBytes, 16 * mebibyte];

/** This header carries the ID of an `OpenCall` through the library to the handler. */
const callHeader = "paxbench-call";

/** The streams that require a leader are checked at this interval, in ms. */
const leaderCheckInterval = 250;

const bidiPaths = new Set(methods.filter(({ kind }) => kind === "bidi").map(({ path }) => path));

/** gRPC passes bytes both ways, so that sizes are known, and a backlog holds no objects. */
const asIs = (bytes: Buffer): Buffer => bytes;

/** The library would decompress all requests as they arrive, before they are counted. With this, handlers get whole frames. */
const keepFrames: grpc.ServerInterceptor = (_, call) =>
  Object.assign(call as grpc.ServerInterceptingCall, { decompressMessage: asIs });

type Stream = grpc.ServerDuplexStream<Buffer, Buffer> | grpc.ServerWritableStream<Buffer, Buffer>;

export class EtcdServer {
  readonly #listening: EtcdListening;
  readonly #timeout: number;
  readonly #cluster: Cluster;
  readonly #port: Port;
  readonly #calls = new OpenCalls();
  readonly #services: Services;
  readonly #server = new grpc.Server({
    "grpc.max_receive_message_length": maxMessageBytes,
    "grpc.enable_channelz": 0,
    interceptors: [keepFrames],
    // These end the streams of clients that have vanished.
    "grpc.keepalive_time_ms": 60_000,
    "grpc.keepalive_timeout_ms": 20_000,
  });
  readonly #timers: LeaseTimers;
  readonly #stopped = new AbortController();
  readonly #outlets = new Set<Outlet>();
  readonly #needingLeader = new Set<Outlet>();
  readonly #pacer = new Pacer();
  #pending = 0;
  #leaderCheck: NodeJS.Timeout | undefined;

  /** A request is retried for `timeout` ms. `title` names the service and its protocol. */
  constructor(listening: EtcdListening, parts: ClusterParts, timeout: number, title: string) {
    const cluster = new Cluster(parts);
    const store = new EtcdStore(cluster, { quota: listening.quota, timeout });
    this.#listening = listening;
    this.#timeout = timeout;
    this.#cluster = cluster;
    this.#timers = new LeaseTimers(store);
    store.on("replaced", () => this.#failStreams("leader changed"));
    this.#services = servicesOf(store, cluster, this.#timers, title);
    const handlers = { ...this.#services.unary, ...this.#services.streams };
    for (const method of methods) if (method.name in handlers) this.#register(method);
    // The library would print a line for each malformed header.
    grpc.setLogVerbosity(grpc.logVerbosity.NONE);
    // It has no public way to set these options, or to see a call before it does.
    Object.assign(this.#server["commonServerOptions"], cancellations, {
      settings: { initialWindowSize: streamWindow },
    });
    const injector = this.#server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
    for (const http2 of this.#server["http2Servers"].keys()) {
      http2.on("session", (session: Http2Session) => session.setLocalWindowSize(connectionWindow));
      this.#guard(http2);
    }
    this.#port = new Port(
      listening,
      (socket) => injector.injectConnection(socket),
      (request, response) => void this.#servePage(request, response),
    );
  }

  /** Returns the URL. Rejects with a `UsageError`. */
  async listen(): Promise<string> {
    const url = await this.#port.listen();
    void this.#cluster.join(advertisedUrl(this.#listening, url), this.#timeout, this.#stopped.signal);
    this.#leaderCheck = setInterval(() => {
      if (this.#cluster.isCutOff) for (const outlet of this.#needingLeader) outlet.fail(noLeader());
    }, leaderCheckInterval);
    return url;
  }

  /** Begins to time the leases. */
  start(): void {
    void this.#timers.run(this.#stopped.signal);
  }

  /** Requests in progress get `timeout` ms. */
  async close(timeout: number): Promise<void> {
    this.#stopped.abort();
    clearInterval(this.#leaderCheck);
    this.#failStreams("server stopped");
    // With injected connections, the library calls back before their calls have ended.
    this.#server.tryShutdown(() => {});
    await this.#port.close(sleep(timeout, null, { ref: false }));
    this.#calls.close();
  }

  #failStreams(text: string): void {
    for (const outlet of this.#outlets) outlet.fail(etcdError("unavailable", text));
  }

  /** Lets the library see only the calls that were admitted. */
  #guard(http2: Http2Server): void {
    const [serve] = http2.listeners("stream") as ((stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void)[];
    http2.removeAllListeners("stream").on("stream", (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      const { ":path": url = "", ":method": method, "content-type": type = "" } = headers;
      stream.on("error", () => {}); // The stream then closes, which ends its call.
      if (stream.closed || stream.destroyed) return;
      const id = this.#calls.admit(stream, headers, bidiPaths.has(url));
      if (id === null) return;
      if (method === "POST" && type.startsWith("application/grpc"))
        serve!(stream, Object.assign(headers, { [callHeader]: id }));
      else void this.#servePage({ url }, new Http2ServerResponse(stream.resume()));
    });
  }

  async #servePage(
    { url }: Pick<IncomingMessage, "url">,
    response: ServerResponse | Http2ServerResponse,
  ): Promise<void> {
    const { status, body } = await this.#services.page(url!.split("?")[0]!);
    response.statusCode = status;
    response.setHeader("Content-Type", "application/json");
    response.end(JSON.stringify(body));
  }

  /** The library answers `Unimplemented` to all methods that are not registered. */
  #register(method: Method): void {
    const handle = (call: Stream, done: grpc.sendUnaryData<Buffer>): void => {
      const open = this.#calls.find(call.metadata.get(callHeader)[0] as string);
      if (open === undefined) return;
      if (method.kind !== "unary") return this.#serveStream(call, open, method);
      this.#respond(call as grpc.ServerUnaryCall<Buffer, Buffer>, open, method).then(
        (response) => this.#pacer.add(() => done(null, response)),
        (error: unknown) => done(rpcErrorOf(error)),
      );
    };
    this.#server.register(method.path, handle as grpc.UntypedHandleCall, asIs, asIs, method.kind);
  }

  async #respond(call: grpc.ServerUnaryCall<Buffer, Buffer>, open: OpenCall, method: Method): Promise<Buffer> {
    if (this.#cluster.isCutOff && needsLeader(call)) throw noLeader();
    const handler = this.#services.unary[method.name]!;
    const message = await open.handle(call.request, (request) =>
      handler(method.decode(request), {
        bytes: request.length,
        isReady: () => open.isReadyForResponse(),
        // Few methods need a signal, and one costs as much as decoding a request.
        get signal() {
          return signalOf(call);
        },
      }),
    );
    const response = method.encode(message);
    if (!open.hasRoomFor(response)) throw method.name === "Range" ? tooManyRequests() : responseDropped();
    open.hold(response);
    return response;
  }

  #serveStream(stream: Stream, open: OpenCall, method: Method): void {
    const ended = new AbortController();
    let pending = 0;
    const outlet: Outlet = {
      send: (message) => {
        if (ended.signal.aborted || open.isOver) return;
        try {
          const bytes = method.encode(message);
          stream.write(bytes, open.hold(bytes));
        } catch (error) {
          outlet.fail(error);
        }
      },
      takes: (bytes) => open.takesEvents(bytes),
      drained: () => this.#calls.roomFor(open),
      fail: (error) => {
        const failure = rpcErrorOf(error);
        if (!ended.signal.aborted) stream.emit("error", failure);
        end();
      },
    };
    const handler = this.#services.streams[method.name]!(outlet, ended.signal);
    const end = (): void => {
      if (!this.#outlets.delete(outlet)) return;
      this.#needingLeader.delete(outlet);
      ended.abort(new RpcError("cancelled", "the stream has ended"));
      handler.close?.();
    };
    const take = (frame: Buffer): Promise<void> =>
      open
        .handle(frame, (bytes) => handler.request(method.decode(bytes)))
        .catch((error: unknown) => outlet.fail(error));
    this.#outlets.add(outlet);
    if (needsLeader(stream)) {
      if (this.#cluster.isCutOff) return outlet.fail(noLeader());
      this.#needingLeader.add(outlet);
    }
    stream.on("cancelled", end);
    if ("request" in stream) return void take(stream.request);
    let isHalfClosed = false;
    const isBusy = (): boolean =>
      pending >= maxPending || (pending > 0 && (this.#pending >= maxTotalPending || open.isBacklogged));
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
      await open.drained();
      pending--;
      settle();
    };
    stream.on("data", (frame: Buffer) => {
      if (ended.signal.aborted) return;
      pending++;
      this.#pending++;
      void take(frame).then(finish);
      if (isBusy()) stream.pause();
    });
    stream.on("end", () => {
      isHalfClosed = true;
      settle();
    });
  }
}

/** With this metadata, a client would rather turn to another endpoint than wait at one that is cut off. */
const needsLeader = ({ metadata }: Pick<Stream, "metadata">): boolean => metadata.get("hasleader")[0] === "true";

const noLeader = (): RpcError => etcdError("unavailable", "no leader");

const signalOf = (call: grpc.ServerUnaryCall<Buffer, Buffer>): AbortSignal => {
  const controller = new AbortController();
  const abort = (): void => controller.abort(new RpcError("cancelled", "the call was cancelled"));
  if (call.cancelled) abort();
  else call.on("cancelled", abort);
  return controller.signal;
};

/** Clients take `too many requests` to mean that the request had no effect. */
const responseDropped = (): RpcError =>
  new RpcError("unknown", "the request was executed, but too many responses wait to be read, and its own was dropped");

/** Any other error is a defect, which fails only its own call. */
const rpcErrorOf = (error: unknown): RpcError => {
  if (error instanceof RpcError) return error;
  console.error(error);
  return new RpcError("internal", "a defect of paxbench; its log has the details");
};
