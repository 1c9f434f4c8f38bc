/** `paxbench serve` as a user starts it, and clients of it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { launcher } from "./command.ts";

export class Service {
  url = "";
  log = "";
  child;
  #ended;

  /** Resolves when it has said where it listens. */
  static async start(args, cwd, nodeOptions = []) {
    const service = new Service();
    const listen = args.includes("--listen") ? [] : ["--listen", "0"];
    const child = spawn(process.execPath, [...nodeOptions, launcher, "serve", ...listen, ...args], { cwd });
    service.child = child;
    service.#ended = once(child, "close");
    child.stderr.setEncoding("utf8").on("data", (text) => (service.log += text));
    const [line] = await Promise.race([once(child.stdout.setEncoding("utf8"), "data"), service.#ended]);
    if (typeof line !== "string") throw new Error(service.log);
    service.url = /open (\S+)\/$/m.exec(line)[1];
    return service;
  }

  /** Status, headers and JSON of the answer. An object is sent as JSON. */
  async ask(method, path, body, headers = {}) {
    const sent = typeof body === "object" && !(body instanceof Uint8Array) ? JSON.stringify(body) : body;
    const response = await fetch(this.url + path, { method, headers, ...(sent !== undefined && { body: sent }) });
    const text = await response.text();
    return { status: response.status, headers: response.headers, json: text === "" ? null : JSON.parse(text) };
  }

  /** Returns the first `count` server-sent events, or fewer if the stream ends, as an EventSource would request them. */
  async events(path, count, headers = {}) {
    const response = await fetch(this.url + path, { headers: { Accept: "text/event-stream", ...headers } });
    const events = [];
    for await (const event of eventsOf(response)) if (events.push(event) === count) break;
    return events;
  }

  async cluster() {
    return (await this.ask("GET", "/v1/cluster")).json;
  }

  async step(step) {
    const { status, json } = await this.ask("POST", "/v1/cluster/steps", step);
    if (status !== 202) throw new Error(json.message);
  }

  /** Answers its exit code. */
  async stop(signal = "SIGTERM") {
    this.child.kill(signal);
    return (await this.#ended)[0];
  }
}

async function* serverSent(url, after, signal) {
  yield* eventsOf(await fetch(url, { headers: { "Last-Event-ID": String(after) }, signal }));
}

export async function* eventsOf(response) {
  let rest = "";
  for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
    const events = (rest + text).split("\n\n");
    rest = events.pop();
    for (const event of events) yield JSON.parse(/^data: (.*)$/m.exec(event)[1]);
  }
}

const overSocket = (url, after, signal) => {
  const socket = new WebSocket(`${url.replace("http", "ws")}${url.includes("?") ? "&" : "?"}after=${after}`);
  signal.addEventListener("abort", () => socket.close());
  return new ReadableStream({
    start(controller) {
      socket.addEventListener("message", ({ data }) => signal.aborted || controller.enqueue(JSON.parse(data)));
      socket.addEventListener("close", () => controller.error(new Error("closed")));
    },
  });
};

/** A subscription for the stream checker. It comes again from where it is, whatever ended its connection. */
export class Subscriber {
  after = 0;
  upTo = 0;
  received = [];
  #connection = new AbortController();
  #isOver = false;

  /** `url`: answers where the service is now. */
  constructor(name, kind, url, wants) {
    this.name = name;
    this.wants = wants;
    void this.#follow(kind === "sse" ? serverSent : overSocket, url);
  }

  reconnect() {
    this.#connection.abort();
  }

  end() {
    this.#isOver = true;
    this.reconnect();
  }

  async #follow(connect, url) {
    while (!this.#isOver) {
      const { signal } = (this.#connection = new AbortController());
      try {
        for await (const { type, revision, key, topic, value } of connect(url(), this.upTo, signal)) {
          if (type === "error") break;
          if (type !== "progress") this.received.push({ revision, key: key ?? topic, what: `${type} ${value}` });
          this.upTo = revision;
        }
      } catch {
        // It comes again.
      }
      this.#connection.abort();
      await sleep(50);
    }
  }
}
