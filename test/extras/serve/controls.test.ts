/** Which steps of a service become events, and how long the page shows a refusal. No replica runs. */
import { EventEmitter } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { majorities } from "../../../src/cluster/faults/quorums.ts";
import { ClusterMonitor } from "../../../src/extras/serve/cluster-monitor.ts";
import { Controls } from "../../../src/extras/serve/controls.ts";
import { loadScript } from "./page-script.ts";

const ignore = () => {};

const newService = (partitioning?: object) => {
  const monitor = new ClusterMonitor(
    { replicas: 4, spares: 1, initialLeader: 0, partitioning },
    { quorumsOf: () => majorities, processOf: () => "running", waited: () => 0, requests: null },
  );
  const { layout } = monitor;
  const links = Object.assign(new EventEmitter(), {
    layout,
    replicas: [...layout.sites.keys()],
    config: { durability: "fsync" },
    isResponsive: () => true,
    send: ignore,
  });
  const nodes = Object.assign(new EventEmitter(), {
    processOf: () => ({ pid: 1, paused: false }),
    supervisor: { kill: ignore, restart: ignore, pause: ignore, resume: ignore },
  });
  const controls = new Controls(raft, partitioning === undefined ? null : raft, links, nodes, monitor, null);
  onTestFinished(() => {
    controls.stop();
    monitor.stop();
  });
  /** Forces each step, and returns how many events it has added. */
  const eventsOf = async (steps: object[]): Promise<number[]> => {
    const added = [];
    for (const step of steps) {
      const before = monitor.events.length;
      await controls.submit(step, true);
      added.push(monitor.events.length - before);
    }
    return added;
  };
  return { controls, eventsOf };
};

const [crash, restart, add] = ["crash", "restart", "add"].map((type) => ({ type, replica: 3 }));
const [heal, isolate, cut] = [{ type: "heal" }, { type: "isolate", replica: 0 }, { type: "cut", from: 0, to: 1 }];
const pause = (minutes: number) => ({ type: "pause", replica: 3, for: minutes * 60e6 });
const loss = (share: number) => ({ type: "loss", from: 0, to: 1, share });

test.each([
  ["crashes and restarts", [restart, crash, crash, pause(1), restart, restart], [0, 1, 0, 0, 1, 0]],
  ["pauses", [pause(10), pause(1), pause(20), heal, heal], [1, 0, 1, 1, 0]],
  ["cut links", [heal, isolate, isolate, cut, heal, heal], [0, 1, 0, 0, 1, 0]],
  ["lossy links", [loss(0), loss(0.1), loss(0.1), loss(0.2)], [0, 1, 0, 1]],
  ["changes of members", [{ type: "remove", replica: 3 }, add, add, { type: "remove", replica: 3 }], [0, 1, 0, 1]],
])("only a step that changes something is an event: %s", async (_, steps, events) => {
  expect(await newService().eventsOf(steps)).toEqual(events);
});

test("a move is an event only if it changes where its range will be", async () => {
  const { eventsOf } = newService({ splits: ["m"], spread: false, managers: 3 });
  expect(await eventsOf([0, 1, 1, 0].map((to) => ({ type: "move", range: 0, to })))).toEqual([0, 1, 0, 1]);
});

test.each([
  ["before the next poll", [false]],
  ["later", [true, true, false]],
])("the page shows a refusal only while the other change is under way, which ends %s", async (_, polls) => {
  const { controls } = newService();
  await controls.submit(add, true);
  const { message, details } = await controls.submit(add, false).catch((error) => error);
  const replies = [
    Response.json({ message, ...details }, { status: 409 }),
    ...polls.map((changing) => Response.json({ replicas: [], changing })),
  ];
  vi.stubGlobal("fetch", async () => replies.shift());
  onTestFinished(() => void vi.unstubAllGlobals());
  const { act, poll, session } = await loadScript("session.js");
  const shown = [];
  session.changed = () => shown.push(`${session.refusal}, or ?force=true` === message);
  await act("POST", "v1/cluster/steps", { add: 3 });
  while (replies.length > 0) await poll();
  expect(shown).toEqual(polls);
});
