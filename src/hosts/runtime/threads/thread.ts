/** The main loop of a run's thread. It runs one node, or several if there are fewer cores than nodes. */
import { once } from "node:events";
import { parentPort, receiveMessageOnPort } from "node:worker_threads";
import type { Micros } from "../../../sdk/core/ids.ts";
import { hasTraitors } from "../../../cluster/faults/scenario.ts";
import { nodeCountOf } from "../../../cluster/group/layout.ts";
import { redirectConsole } from "../../plugins/worker-console.ts";
import { loadProtocol, loadWorkload } from "../../plugins/modules.ts";
import { inFrames } from "../node/request-sender.ts";
import { ClientsHost } from "../node/clients-host.ts";
import { machineTime } from "../node/clock.ts";
import type { SliceMessage } from "../node/control.ts";
import { phase, type Phase } from "../node/phase.ts";
import type { NodeRole } from "../node/runtime.ts";
import type { NodeKeys } from "../node/keys.ts";
import { loadLearners } from "../node/learners.ts";
import { machineAt, type RunSettings } from "../node/settings.ts";
import { createNode } from "../node/wary-node.ts";
import { loadAt } from "../nodes.ts";
import { Signals } from "./signals.ts";
import { ThreadClock } from "./thread-clock.ts";
import { ThreadRuntime, type AddressedMessage, type Wiring } from "./thread-runtime.ts";

export interface ThreadData {
  readonly thread: number;
  readonly wiring: Wiring;
  readonly settings: RunSettings;
  /** The keys of the thread's own nodes, if the protocol is Byzantine. */
  readonly keys: ReadonlyMap<number, NodeKeys | undefined>;
}

redirectConsole();

const [{ thread, wiring, settings, keys }] = (await once(parentPort!, "message")) as [ThreadData];
const signals = new Signals(wiring.signals);
const doorbell = signals.doorbell(thread);
const nodes = wiring.threads.flatMap((its, node) => (its === thread ? [node] : []));
const clock = new ThreadClock(nodes);
const mayBetray = hasTraitors(settings.faults?.steps);
const runtimes: ThreadRuntime[] = [];

const loadProtocols = () =>
  Promise.all([settings, settings.manager ?? settings].map(({ protocol }) => loadProtocol(protocol)));

const roleOf = async (runtime: ThreadRuntime): Promise<NodeRole> =>
  runtime.node < nodeCountOf(settings)
    ? createNode(
        runtime,
        runtime.node,
        {
          ...settings,
          nodeKeys: keys.get(runtime.node),
          mayBetray,
          createMachine: await machineAt(settings.machineUrl),
        },
        await loadProtocols(),
      )
    : new ClientsHost(
        runtime,
        loadAt(runtime.node, nodeCountOf(settings)),
        settings,
        await loadWorkload(settings.workload),
        inFrames(runtime),
        await loadLearners(settings),
      );

const sleep = (until: Micros): void => {
  const asleep = clock.now;
  doorbell.wait((until - asleep) / 1000);
  clock.idle += clock.now - asleep;
};

let entered: Phase = phase.boot;

/** Takes the nodes through all phases that the coordinator has begun, and returns the last. */
const enterPhases = (): Phase => {
  while (entered < signals.phase) {
    entered = (entered + 1) as Phase;
    clock.apportionCpu();
    for (const runtime of runtimes) {
      signals.serve(thread, runtime.node);
      runtime.enter(entered);
    }
  }
  return entered;
};

/** Handles the coordinator's messages. After `freeze` it returns only when the thread is thawed. */
const takeMessages = (): void => {
  for (let isFrozen = false; ;) {
    const received = receiveMessageOnPort(parentPort!)?.message as AddressedMessage | SliceMessage | undefined;
    if (received === undefined) {
      if (!isFrozen) return;
      sleep(Infinity);
    } else if ("node" in received) {
      runtimes.find(({ node }) => node === received.node)!.onControl(received.message);
    } else if (received.type === "freeze") {
      enterPhases(); // Otherwise a measured window that has just ended would stay open until the next slice.
      isFrozen = true;
      const at = machineTime();
      for (const runtime of runtimes) runtime.report({ type: "frozen", at });
    } else {
      isFrozen = false;
      clock.skipped = received.skipped;
    }
  }
};

/**
 * Runs the nodes until the coordinator has a new phase or message. Those are handled outside this loop, because V8 would
 * discard its optimized code just as the measurement begins.
 */
const takeTurns = (messagesTaken: number): void => {
  while (signals.phase === entered && signals.messages === messagesTaken) {
    let next: Micros = Infinity;
    for (const runtime of runtimes) {
      signals.serve(thread, runtime.node);
      next = Math.min(next, runtime.turn());
    }
    sleep(next);
  }
};

/** Runs until the stop phase. It never returns to the event loop, because that wakes more slowly than a doorbell. */
const runPhases = (): void => {
  // No ring is read before all threads have loaded their modules.
  while (signals.phase === phase.boot) doorbell.wait(Infinity);
  while (enterPhases() < phase.stop) {
    const { messages } = signals;
    takeMessages();
    if (entered < phase.stop) takeTurns(messages);
  }
};

for (const node of nodes) {
  signals.serve(thread, node);
  const runtime = new ThreadRuntime(node, wiring, settings, clock);
  runtime.open(await roleOf(runtime));
  runtimes.push(runtime);
}
for (const runtime of runtimes) runtime.report({ type: "loaded" });
runPhases();
for (const runtime of runtimes) await runtime.reportUsage();
