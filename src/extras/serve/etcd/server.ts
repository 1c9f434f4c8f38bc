/** Serves etcd's API over gRPC. Only `serve --etcd-listen` loads this file. */
import type { IncomingMessage, ServerResponse } from "node:http";
import {
  Http2ServerResponse,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { advertisedUrl, type EtcdListening } from "../plan/etcd-listening.ts";
import { Cluster, type ClusterParts } from "./cluster.ts";
import { openSession } from "./connection.ts";
import { etcdError, RpcError, tooManyRequests } from "./errors.ts";
import { GrpcCall } from "./grpc-call.ts";
import { LeaseTimers } from "./leases.ts";
import { OpenCalls, type OpenCall } from "./open-calls.ts";
import { Pacer } from "./pacer.ts";
import { Port } from "./port.ts";
import { servicesOf, type Services } from "./services.ts";
import { EtcdStore } from "./store.ts";
import type { Outlet } from "./watch-stream.ts";
import { methods, type Method } from "./wire.ts";

/**
 * A stream is not read while this many of its requests are pending. One is enough if the stream is backlogged, or if all streams
 * together have the second number in progress.
 */
const [maxPending, maxTotalPending] = [1000, 2000];

/** The streams that require a leader are checked at this interval, in ms. */
const leaderCheckInterval = 250;

export class EtcdServer {
  readonly store: EtcdStore;
  readonly #listening: EtcdListening;
  readonly #timeout: number;
  readonly #cluster: Cluster;
  readonly #port: Port;
  readonly #calls = new OpenCalls();
  readonly #services: Services;
  readonly #methods = new Map<string, Method>();
  readonly #sessions = new Set<ServerHttp2Session>();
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
    this.store = store;
    this.#listening = listening;
    this.#timeout = timeout;
    this.#cluster = cluster;
    this.#timers = new LeaseTimers(store);
    store.on("replaced", () => this.#failStreams("leader changed"));
    this.#services = servicesOf(store, cluster, this.#timers, title);
    const handlers = { ...this.#services.unary, ...this.#services.streams };
    for (const method of methods) if (method.name in handlers) this.#methods.set(method.path, method);
    this.#port = new Port(
      listening,
      (socket) => this.#adopt(openSession(socket)),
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
    for (const session of this.#sessions) session.close();
    await this.#port.close(sleep(timeout, null, { ref: false }));
    this.#calls.close();
  }

  #failStreams(text: string): void {
    for (const outlet of this.#outlets) outlet.fail(etcdError("unavailable", text));
  }

  #adopt(session: ServerHttp2Session): void {
    this.#sessions.add(session);
    session.on("stream", (stream, headers) => this.#serve(stream, headers));
    session.on("close", () => this.#sessions.delete(session));
  }

  #serve(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const { ":path": url = "", ":method": verb, "content-type": type = "" } = headers;
    stream.on("error", () => {}); // The stream then closes, which ends its call.
    if (stream.closed || stream.destroyed) return;
    const method = this.#methods.get(url);
    const open = this.#calls.admit(stream, headers, method?.kind === "bidi");
    if (open === null) return;
    if (verb !== "POST" || !type.startsWith("application/grpc"))
      return void this.#servePage({ url }, new Http2ServerResponse(stream.resume()));
    const call = new GrpcCall(stream, headers);
    if (call.isOver) return;
    if (method === undefined)
      return call.end(new RpcError("unimplemented", `The server does not implement the method ${url.slice(0, 200)}`));
    if (method.kind !== "unary") return this.#serveStream(call, open, method);
    call.readOne((frame) => {
      this.#respond(call, frame, open, method).then(
        (response) => this.#pacer.add(() => call.write(response).end()),
        (error: unknown) => call.end(rpcErrorOf(error)),
      );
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

  async #respond(call: GrpcCall, frame: Buffer, open: OpenCall, method: Method): Promise<Buffer> {
    if (this.#cluster.isCutOff && needsLeader(call)) throw noLeader();
    const handler = this.#services.unary[method.name]!;
    const message = await open.handle(frame, (request) =>
      handler(method.decode(request), {
        bytes: request.length,
        isReady: () => open.isReadyForResponse(),
        get signal() {
          return call.signal;
        },
      }),
    );
    const response = method.encode(message);
    if (!open.hasRoomFor(response)) throw method.name === "Range" ? tooManyRequests() : responseDropped();
    open.hold(response);
    return response;
  }

  #serveStream(stream: GrpcCall, open: OpenCall, method: Method): void {
    const { signal } = stream;
    let pending = 0;
    const outlet: Outlet = {
      send: (message) => {
        if (signal.aborted || open.isOver) return;
        try {
          const bytes = method.encode(message);
          stream.write(bytes, open.hold(bytes));
        } catch (error) {
          outlet.fail(error);
        }
      },
      takes: (bytes) => open.takesEvents(bytes),
      drained: () => this.#calls.roomFor(open),
      fail: (error) => stream.end(rpcErrorOf(error)),
    };
    const handler = this.#services.streams[method.name]!(outlet, signal);
    signal.addEventListener("abort", () => {
      this.#outlets.delete(outlet);
      this.#needingLeader.delete(outlet);
      handler.close?.();
    });
    const take = (frame: Buffer): Promise<void> =>
      open
        .handle(frame, (bytes) => handler.request(method.decode(bytes)))
        .catch((error: unknown) => outlet.fail(error));
    this.#outlets.add(outlet);
    if (needsLeader(stream)) {
      if (this.#cluster.isCutOff) return outlet.fail(noLeader());
      this.#needingLeader.add(outlet);
    }
    if (method.kind === "serverStream") return stream.readOne((frame) => void take(frame));
    let isHalfClosed = false;
    const isBusy = (): boolean =>
      pending >= maxPending || (pending > 0 && (this.#pending >= maxTotalPending || open.isBacklogged));
    // A watch goes on after its client has sent its last request. A stream of keep-alives ends with its last response.
    const settle = (): void => {
      if (!isBusy()) stream.resume();
      if (isHalfClosed && pending === 0 && handler.close === undefined) stream.end();
    };
    // A request that only waits for its own client must not count against other streams.
    const finish = async (): Promise<void> => {
      this.#pending--;
      await open.drained();
      pending--;
      settle();
    };
    stream.read({
      frame: (frame) => {
        pending++;
        this.#pending++;
        void take(frame).then(finish);
        if (isBusy()) stream.pause();
      },
      end: () => {
        isHalfClosed = true;
        settle();
      },
    });
  }
}

/** With this metadata, a client would rather turn to another endpoint than wait at one that is cut off. */
const needsLeader = ({ headers }: GrpcCall): boolean => String(headers["hasleader"]).split(",")[0] === "true";

const noLeader = (): RpcError => etcdError("unavailable", "no leader");

/** Clients take `too many requests` to mean that the request had no effect. */
const responseDropped = (): RpcError =>
  new RpcError("unknown", "the request was executed, but too many responses wait to be read, and its own was dropped");

/** Any other error is a defect, which fails only its own call. */
const rpcErrorOf = (error: unknown): RpcError => {
  if (error instanceof RpcError) return error;
  console.error(error);
  return new RpcError("internal", "a defect of paxbench; its log has the details");
};
