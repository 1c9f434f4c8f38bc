/** Connects `paxbench client` to a running cluster, and replies to each line of its input. */
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { UsageError } from "../../sdk/core/errors.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import { excerpt } from "../../sdk/core/spelling.ts";
import { decoding } from "../../sdk/text/encoding.ts";
import type { ClusterConfig } from "../../hosts/runtime/processes/config.ts";
import { Links } from "./gateway/links.ts";
import { Store } from "./gateway/store.ts";
import { parseLine, replyTo } from "./line-client.ts";
import { Refusal } from "./refusal.ts";

/** A node must respond within this many ms of the start. */
const reachTimeout = 5000;

export interface Terminal {
  readonly input: Readable;
  readonly output: Writable;
  /** A line was refused or got no reply. The session goes on with the next. */
  failed(message: string): void;
}

/** Runs until STOP or the end of the input. `timeout` is in ms. Rejects with a `UsageError` if no node responds. */
export const runLines = async (
  config: ClusterConfig,
  protocol: Protocol,
  timeout: number,
  terminal: Terminal,
): Promise<void> => {
  const links = new Links(config);
  try {
    const store = new Store(links, { protocol, timeout });
    if (!(await links.untilResponsive(links.replicas, reachTimeout)))
      throw new UsageError(`no node is reached: ${links.unreached(links.replicas)}`);
    let number = 0;
    for await (const line of createInterface({ input: terminal.input.pipe(decoding()), crlfDelay: Infinity })) {
      number++;
      let verb;
      try {
        const command = parseLine(line);
        if (command === null) continue;
        verb = command.verb;
        const reply = await replyTo(command, store);
        if (!terminal.output.write(`${reply.join("\n")}\n`)) await once(terminal.output, "drain");
        if (verb === "STOP") return;
      } catch (error) {
        if (error instanceof UsageError) terminal.failed(`line ${number}: ${error.message}`);
        else if (!(error instanceof Refusal)) throw error;
        else {
          const reason = failureOf(error, verb !== "GET" && verb !== "SCAN", timeout, links);
          terminal.failed(`line ${number}: ${excerpt(line.trim())}: ${reason}`);
        }
      }
    }
  } finally {
    links.close();
    terminal.input.destroy();
  }
};

/** Explains a timeout without the HTTP headers and parameters that the service's own message names. */
const failureOf = ({ reason, message }: Refusal, isWrite: boolean, timeout: number, links: Links): string => {
  if (reason !== "unavailable" && reason !== "outcome-unknown") return message;
  const unreached = links.unreached(links.replicas);
  return `no reply within ${timeout / 1000} s${isWrite ? ", so it may still take effect" : ""}${unreached && `; ${unreached}`}`;
};
