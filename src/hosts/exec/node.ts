/** One node of a run, over all its starts. It notices when the node's program misbehaves, and says how. */
import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import { ErrorLog } from "./error-log.ts";
import { lineOf, messageOf, Misbehaviour, quote, type Message } from "./message.ts";
import type { Endpoint } from "./network.ts";
import { maxLine, NodeProcess, type ProcessListener } from "./process.ts";

/** This client sends `init`, and the reads that find out whether the cluster serves. */
export const harnessClient = "c0";

export const nodeName = (replica: ReplicaId): string => `n${replica}`;

/** Limits are checked at this interval in ms. */
export const tickInterval = 250;
/** These are in ms. A node that has its pipe full is given up sooner if it writes nothing either. */
const initLimit = 10_000;
const unreadLimits = { silent: 5000, talking: 20_000 };
const maxBacklog = 64 * mebibyte;
/** A node floods if it writes this many lines more than a hundred for each one from a peer or a client. */
const floodLines = 200_000;

export interface NodeHost {
  readonly words: readonly string[];
  readonly replicas: number;
  /** Runs `work` as one turn, in which time stands still. */
  turn(work: () => void): void;
  /** May throw a `Misbehaviour`. */
  route(from: ExecNode, message: Message, line: string): void;
  initialized(node: ExecNode): void;
  misbehaved(node: ExecNode, description: string): void;
}

export class ExecNode implements Endpoint, ProcessListener {
  readonly name: string;
  readonly replica: ReplicaId;
  readonly site: number;
  readonly errors = new ErrorLog();
  state: "down" | "starting" | "up" = "down";
  hasFailed = false;
  starts = 0;
  /** The lines that the current start has been sent after `init`, and has written after `init_ok`. */
  received = 0;
  written = 0;
  readonly #folder: string;
  readonly #host: NodeHost;
  #process: NodeProcess | null = null;
  #lineNumber = 0;
  /** The lines from peers and clients. A node can have any number of others sent to itself. */
  #prompts = 0;
  /** The ticks since the first request after its last output, or null if there was none. */
  #ignoredTicks: number | null = null;
  #isPaused = false;
  /** When the node was started or resumed, and when it last wrote, in ms. */
  #runningSince = 0;
  #wroteAt = 0;

  constructor(replica: ReplicaId, folder: string, host: NodeHost) {
    this.name = nodeName(replica);
    this.replica = this.site = replica;
    this.#folder = folder;
    this.#host = host;
  }

  get files(): string[] {
    return existsSync(this.#folder) ? readdirSync(this.#folder) : [];
  }

  start(): void {
    const { words, replicas } = this.#host;
    mkdirSync(this.#folder, { recursive: true });
    this.starts++;
    const started = (this.#process = new NodeProcess(words, this.#folder, this));
    [this.state, this.#isPaused, this.#runningSince] = ["starting", false, performance.now()];
    this.received = this.written = this.#lineNumber = this.#prompts = 0;
    const ids = Array.from({ length: replicas }, (_, replica) => nodeName(replica));
    started.greet(lineOf(harnessClient, this.name, { type: "init", msg_id: 1, node_id: this.name, node_ids: ids }));
    void started.ended.then((how) => {
      const when = this.state === "starting" ? "before init_ok" : `after line ${this.#lineNumber} of its output`;
      return (
        this.#process === started &&
        this.fail(how.startsWith("it cannot") ? how : `${how} ${when}; expected: it runs until paxbench ends it`)
      );
    });
  }

  /** Resolves when the process has ended. Output that has not been read by now is lost. */
  async kill(): Promise<void> {
    this.state = "down";
    this.#process?.child.kill();
    await this.#process?.ended;
  }

  /** The node must have ended. */
  wipe(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#runningSince = performance.now();
    if (isPaused) this.#process?.child.pause();
    else this.#process?.child.resume();
  }

  /** Checks the time limits. During faults a node may have nothing to say to a request. */
  tick(isFaultless: boolean): void {
    if (this.state === "down" || this.#isPaused) return;
    const since = (time: number): number => performance.now() - Math.max(time, this.#runningSince);
    if (this.state === "starting" && since(0) > initLimit)
      return this.fail(
        `no init_ok within ${initLimit / 1000} s; expected: that reply to init on standard output, with a line break, and flushed`,
      );
    const blocked = since(this.#process!.blockedSince ?? Infinity);
    if (blocked > unreadLimits.talking || Math.min(blocked, since(this.#wroteAt)) > unreadLimits.silent)
      this.fail(
        `it has not read its standard input for ${Math.floor(blocked / 1000)} s, since line ${this.#lineNumber} of its output; expected: it keeps reading`,
      );
    // A light load does not fill the pipe of a node that has stopped reading.
    if (isFaultless && this.#ignoredTicks !== null && ++this.#ignoredTicks * tickInterval > unreadLimits.silent)
      this.fail(
        `it was sent a request ${unreadLimits.silent / 1000} s ago, and has written nothing since line ${this.#lineNumber}; expected: it keeps reading, and flushes each reply`,
      );
  }

  /** Call this when the load is over. A node that never reads may not get enough input to fill its pipe. */
  expectOutput(): void {
    if (this.state === "up" && this.received > 0 && this.written === 0) this.fail(this.silence);
  }

  get silence(): string {
    return `it was sent ${this.received} messages after init, and has written nothing since line ${this.#lineNumber}; expected: it reads its standard input line by line, and flushes each reply`;
  }

  /** Ends the node, and with it the run. */
  fail(problem: string): void {
    if (this.state === "down") return;
    this.hasFailed = true;
    void this.kill();
    const { ending } = this.errors;
    const errors = ending.length === 0 ? [] : ["its standard error ends with:", ...ending.map((line) => `  ${line}`)];
    this.#host.misbehaved(this, [problem, ...errors].join("\n"));
  }

  // --- Endpoint ---

  take(line: string, from: Endpoint): boolean {
    if (this.state === "down") return false;
    if (this.#process!.backlog > maxBacklog) {
      if (!this.#isPaused)
        this.fail(
          `${maxBacklog / mebibyte} MiB wait on its standard input, ending with ${quote(line)}; expected: it reads as fast as its peers send`,
        );
      return false;
    }
    this.received++;
    if (from.isClient || (from.replica !== undefined && from !== this)) this.#prompts++;
    if (from.isClient && from.name !== harnessClient) this.#ignoredTicks ??= 0;
    this.#process!.send(line);
    return true;
  }

  // --- ProcessListener ---

  output(lines: readonly string[]): void {
    [this.#wroteAt, this.#ignoredTicks] = [performance.now(), null];
    this.#host.turn(() => {
      for (const line of lines) {
        if (this.state === "down") return;
        this.#lineNumber++;
        try {
          // Some runtimes, such as .NET, begin with a byte order mark.
          this.#onLine(this.#lineNumber === 1 ? line.replace(/^\uFEFF/, "") : line);
        } catch (error) {
          if (!(error instanceof Misbehaviour)) throw error;
          this.fail(`line ${this.#lineNumber} of its output: ${error.message}\n  ${quote(line)}`);
        }
      }
    });
  }

  overlong(beginning: string): void {
    this.fail(
      `line ${this.#lineNumber + 1} of its output has more than ${maxLine / mebibyte} MiB; expected: a line break after each message\n  ${quote(beginning.slice(0, 300))}`,
    );
  }

  closedOutput(): void {
    this.fail(`it has closed its standard output after line ${this.#lineNumber}; expected: it keeps that open`);
  }

  errorOutput(chunk: Buffer): void {
    this.errors.add(chunk);
  }

  // --- Helpers. ---

  #onLine(line: string): void {
    if (++this.written > floodLines + 100 * this.#prompts)
      throw new Misbehaviour(
        `a flood of ${this.written} lines, after it has received ${this.#prompts} from peers and clients; expected: at most 100 for each, and ${floodLines} more`,
      );
    if (line.length < 3 && line.trim() === "") return;
    const message = messageOf(line);
    // A node that sends has read `init`, and may need a reply before it can send `init_ok`.
    this.#process!.release();
    if (this.state === "up" || message.dest !== harnessClient) return this.#host.route(this, message, line);
    if (message.body["type"] !== "init_ok" || message.body["in_reply_to"] !== 1)
      throw new Misbehaviour('it is not the reply to init; expected: the body {"type": "init_ok", "in_reply_to": 1}');
    [this.state, this.written] = ["up", 0];
    this.#host.initialized(this);
  }
}
