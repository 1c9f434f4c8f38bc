import { setTimeout as sleep } from "node:timers/promises";
import { errorCodes, lineOf, messageOf, quote } from "./message.ts";
import type { Endpoint } from "./network.ts";
import { harnessClient, type ExecNode } from "./node.ts";

/** These are in ms. */
const limit = 15_000;
const interval = 250;

/** A client that reads from all nodes until one replies, so that no measurement includes the first election. */
export class Readiness implements Endpoint {
  readonly name = harnessClient;
  readonly site = 0;
  readonly isClient = true;
  readonly #served = Promise.withResolvers<true>();
  #lastReply: string | null = null;

  /** Resolves to null once the cluster serves, and otherwise to the reason why it does not. */
  async wait(
    nodes: readonly ExecNode[],
    send: (to: ExecNode, line: string) => void,
    isOver: () => boolean,
  ): Promise<string | null> {
    const deadline = performance.now() + limit;
    // The id 1 is that of `init`.
    for (let id = 2; performance.now() < deadline; id++) {
      if (isOver()) return null;
      for (const node of nodes)
        send(node, lineOf(this.name, node.name, { type: "read", key: 0, msg_id: id * nodes.length + node.replica }));
      if (await Promise.race([this.#served.promise, sleep(interval, false)])) return null;
    }
    const problem = `no node has served a read within ${limit / 1000} s of init`;
    const silent = nodes.find(({ written }) => written === 0);
    if (silent !== undefined) return `${problem}. ${silent.name}: ${silent.silence}`;
    return `${problem}; expected: read_ok, or error ${errorCodes.absent} for an absent key${this.#lastReply === null ? "" : `. The last reply:\n  ${this.#lastReply}`}`;
  }

  take(line: string): boolean {
    const { type, code } = messageOf(line).body;
    this.#lastReply = quote(line);
    if (type === "read_ok" || (type === "error" && code === errorCodes.absent)) this.#served.resolve(true);
    return true;
  }
}
