/** Starts, kills, pauses and restarts the node processes that belong to this `paxbench serve`. */
import { spawn, type ChildProcess } from "node:child_process";
import { EventEmitter } from "node:events";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { Machines } from "../../hosts/runtime/coordinator/cluster.ts";
import { endNodes, hasEnded, onceEnded, startNode, type Launch } from "../../hosts/runtime/processes/node-process.ts";

export interface Process {
  /** This is null if the process has ended. */
  readonly pid: number | null;
  readonly paused: boolean;
}

interface NodeEvents {
  /** A process has ended without `kill` or `stop`. `code` is null if a signal ended it. */
  ended: [node: number, code: number | null, reason: string];
  /** A process has logged this line about discovery. */
  discovery: [node: number, line: string];
}

/**
 * A paused node cannot notice that this process was killed, and would lock its journal for ever. This shell then
 * resumes it.
 */
const wakerOf = ({ pid }: ChildProcess): ChildProcess =>
  spawn("/bin/sh", ["-c", `read line; kill -CONT ${pid}`], { stdio: ["pipe", "ignore", "ignore"] }).on("error", () => {
    // Without a shell the pause itself still works.
  });

export class LocalNodes extends EventEmitter<NodeEvents> implements Machines {
  readonly #launches: ReadonlyMap<number, Launch>;
  readonly #children = new Map<number, ChildProcess>();
  /** The nodes for which `restart` was called after the last `kill`. */
  readonly #wanted = new Set<number>();
  readonly #killed = new WeakSet<ChildProcess>();
  /** Maps each paused process to its waker. */
  readonly #paused = new WeakMap<ChildProcess, ChildProcess>();
  #isStopping = false;

  /** `launches` has the command of each node to start. */
  constructor(launches: ReadonlyMap<number, Launch>) {
    super();
    this.#launches = launches;
    for (const node of launches.keys()) this.#start(node);
  }

  /** Returns null if this service has not started the node. */
  processOf(node: number): Process | null {
    const child = this.#children.get(node);
    if (child === undefined) return null;
    return hasEnded(child) ? { pid: null, paused: false } : { pid: child.pid!, paused: this.#paused.has(child) };
  }

  kill(replica: ReplicaId): void {
    const child = this.#children.get(replica)!;
    this.#wanted.delete(replica);
    this.#killed.add(child);
    child.kill("SIGKILL");
  }

  restart(replica: ReplicaId): void {
    const child = this.#children.get(replica)!;
    this.#wanted.add(replica);
    onceEnded(child, () => {
      if (!this.#isStopping && this.#wanted.has(replica) && this.#children.get(replica) === child) this.#start(replica);
    });
  }

  pause(replica: ReplicaId): void {
    const child = this.#children.get(replica)!;
    if (!this.#paused.has(child)) this.#paused.set(child, wakerOf(child));
    child.kill("SIGSTOP");
  }

  resume(replica: ReplicaId): void {
    const child = this.#children.get(replica)!;
    this.#dismissWaker(child);
    child.kill("SIGCONT");
  }

  stop(): Promise<void> {
    this.#isStopping = true;
    return endNodes([...this.#children.values()]);
  }

  #dismissWaker(child: ChildProcess): void {
    this.#paused.get(child)?.kill();
    this.#paused.delete(child);
  }

  #start(node: number): void {
    const child = startNode(this.#launches.get(node)!, (code, signal, tail) => {
      if (this.#isStopping || this.#killed.has(child)) return;
      const words =
        tail.findLast((line) => line.startsWith("paxbench: "))?.replace("paxbench: ", "") ??
        tail.find((line) => !line.startsWith("discovery: "));
      this.emit("ended", node, code, code === null ? `ended by ${signal}` : (words ?? `ended with exit code ${code}`));
    });
    child.stderr!.on("data", (text: string) => {
      for (const line of text.match(/^discovery: .*/gm) ?? [])
        if (!this.#isStopping) this.emit("discovery", node, line);
    });
    child.on("exit", () => this.#dismissWaker(child));
    child.on("error", (error) => this.emit("ended", node, 1, error.message));
    this.#children.set(node, child);
  }
}
