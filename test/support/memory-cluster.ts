/**
 * Replicas, clients and ledger of a live run in one thread, without a transport. The nodes take turns, and frames are
 * passed in memory, so a benchmark sees the cost of the code without that of scheduling.
 */
import { Ledger } from "../../src/check/ledger.ts";
import type { Micros } from "../../src/sdk/core/ids.ts";
import { parseOptions } from "../../src/sdk/core/option.ts";
import { Recorder, type Counts } from "../../src/cluster/measure/recorder.ts";
import { recorderOf } from "../../src/cluster/measure/recording.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { inFrames } from "../../src/hosts/runtime/node/request-sender.ts";
import { ClientsHost } from "../../src/hosts/runtime/node/clients-host.ts";
import { ExecutionReader } from "../../src/hosts/runtime/node/executions.ts";
import { phase, type Phase } from "../../src/hosts/runtime/node/phase.ts";
import type { NodeRuntime, NodeRole } from "../../src/hosts/runtime/node/runtime.ts";
import { LiveNode } from "../../src/hosts/runtime/node/live-node.ts";
import type { Report } from "../../src/hosts/runtime/node/reports.ts";
import type { RunSettings } from "../../src/hosts/runtime/node/settings.ts";
import { FrameQueue, FrameSplitter } from "../../src/hosts/transport/frames.ts";

export interface Shape {
  readonly protocol: string;
  readonly replicas: number;
  /** At all sites together. */
  readonly clients: number;
  /** Options of the workload `conflict`, as `--set` takes them. */
  readonly options: Readonly<Record<string, string>>;
}

export interface MemoryCluster {
  readonly completed: number;
  /** Runs until at least this many more operations are complete. */
  serve(operations: number): void;
  /** Opens the measured window. */
  measure(): void;
  /** Returns the counts of the measured window. Throws if the ledger has found a violation. */
  stop(): Counts;
}

class MemoryRuntime implements NodeRuntime {
  now: Micros;
  readonly cpu = 0;
  role!: NodeRole;
  completed = 0;
  readonly reports: Report[] = [];
  readonly #out: readonly FrameQueue[];
  readonly #in: readonly FrameSplitter[];
  #inbox: { readonly from: number; readonly chunk: Uint8Array }[] = [];
  readonly #ledger: ExecutionReader | null;
  readonly #clock: () => Micros;

  constructor(nodes: number, ledger: ExecutionReader | null, clock: () => Micros) {
    this.#clock = clock;
    this.now = clock();
    this.#out = Array.from({ length: nodes }, () => new FrameQueue());
    this.#in = Array.from({ length: nodes }, () => new FrameSplitter());
    this.#ledger = ledger;
  }

  reaches(): boolean {
    return true;
  }

  frames(to: number): FrameQueue {
    return this.#out[to]!;
  }

  report(report: Report): void {
    if (report.type === "executed") this.#ledger!.take(report.chunk);
    else this.reports.push(report);
  }

  progressed(completed: number): void {
    this.completed = completed;
  }

  turn(self: number, runtimes: readonly MemoryRuntime[]): void {
    this.now = this.#clock();
    const inbox = this.#inbox;
    this.#inbox = [];
    for (const { from, chunk } of inbox)
      this.#in[from]!.push(chunk, (bytes, start, end) => this.role.receive(from, bytes, start, end));
    this.role.timers.fire(this.now, (timer) => this.role.timer(timer));
    this.role.endTurn();
    for (const [to, frames] of this.#out.entries())
      if (!frames.empty) runtimes[to]!.#inbox.push({ from: self, chunk: frames.takeAll() });
  }
}

export const memoryCluster = async (
  { protocol: name, replicas, clients, options }: Shape,
  clock = (): Micros => Math.floor(performance.now() * 1000),
): Promise<MemoryCluster> => {
  const workload = await loadWorkload(resolvePlugin("workload", "conflict", "."));
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const settings: RunSettings = {
    protocol: name,
    orders: true,
    protocolOptions: parseOptions<object>(name, protocol.options, new Map()),
    workload: workload.name,
    workloadOptions: parseOptions<object>(workload.name, workload.options, new Map(Object.entries(options))),
    replicas,
    loads: 1,
    initialLeader: 0,
    clientsPerSite: Math.ceil(clients / replicas),
    ask: "nearest",
    openLoop: null,
    seed: 1,
    warmup: 0,
    untilSteady: false,
    duration: 0,
    requestTimeout: 60_000_000,
    think: 0,
    batch: 1024,
    topology: null,
    history: false,
    apart: false,
    profile: null,
    shared: null,
    faults: null,
  };
  const ledger = new Ledger(replicas, { restarts: false });
  const runtimes = Array.from(
    { length: replicas + 1 },
    (_, node) => new MemoryRuntime(replicas + 1, node < replicas ? new ExecutionReader(ledger, node) : null, clock),
  );
  for (const [node, runtime] of runtimes.entries()) {
    runtime.role =
      node < replicas
        ? new LiveNode(runtime, node, settings, [protocol])
        : new ClientsHost(runtime, 0, settings, workload, inFrames(runtime));
  }
  const load = runtimes[replicas]!;
  let entered: Phase = phase.boot;
  const enter = (until: Phase): void => {
    while (entered < until) {
      entered = (entered + 1) as Phase;
      for (const runtime of runtimes) runtime.role.enter(entered);
    }
  };
  enter(phase.warmUp);
  return {
    get completed() {
      return load.completed;
    },
    serve(operations) {
      for (const end = load.completed + operations; load.completed < end;)
        for (const [node, runtime] of runtimes.entries()) runtime.turn(node, runtimes);
    },
    measure: () => enter(phase.measure),
    stop() {
      enter(phase.stop);
      if (protocol.orders !== false && ledger.violations.length > 0)
        throw new Error(`${name}: ${ledger.violations[0]!.detail}`);
      const total = new Recorder();
      for (const report of runtimes.flatMap(({ reports }) => reports))
        if (report.type === "replica" || report.type === "clients") total.add(recorderOf(report.recording));
      return total.counts;
    },
  };
};
