/**
 * The routes of the status page, its data and the replicas' Prometheus metrics. The service and `run --watch` both use
 * them.
 */
import { readFileSync } from "node:fs";
import { Counter, Gauge, type Registry } from "@prometheus-io/client";
import { z } from "zod";
import { roles } from "../plan/listening.ts";
import { states } from "../availability.ts";
import type { ClusterMonitor } from "../cluster-monitor.ts";
import type { ClusterView, ReplicaView } from "../monitor.ts";
import { conditions, eventKinds } from "../overview.ts";
import type { Traffic } from "../traffic.ts";
import type { HttpServer } from "./server.ts";

/** What the page shows in addition to the replicas' reports. */
export interface About {
  readonly title: string;
  readonly subtitle: string;
  /** The kinds of step that `POST /v1/cluster/steps` accepts. */
  readonly steps: readonly string[];
  /** This is true while a membership change is in progress. */
  readonly changing: boolean;
  /** The process of each node, or null if this program has not started it. */
  readonly processes: readonly (object | null)[];
}

const own = (name: string): string => new URL(`../page/${name}`, import.meta.url).href;

const scripts = ["page.js", "session.js", "replicas.js", "charts.js", "keys.js", "groups.js", "headline.js"];

const files: Readonly<Record<string, readonly [url: string, type: string]>> = {
  "/": [own("index.html"), "text/html"],
  ...Object.fromEntries(scripts.map((name) => [`/page/${name}`, [own(name), "text/javascript"]])),
  "/page/page.css": [own("page.css"), "text/css"],
  "/page/groups.css": [own("groups.css"), "text/css"],
  "/page/icon.svg": [own("icon.svg"), "image/svg+xml"],
  "/page/preact.js": [import.meta.resolve("preact"), "text/javascript"],
  "/page/htm.js": [import.meta.resolve("htm"), "text/javascript"],
  "/page/uplot.js": [import.meta.resolve("uplot/dist/uPlot.esm.js"), "text/javascript"],
  "/page/uplot.css": [import.meta.resolve("uplot/dist/uPlot.min.css"), "text/css"],
};

const load = z.object({ running: z.boolean(), writesPerSec: z.number(), secondsLeft: z.number() });

const group = {
  state: z.enum(states),
  connected: z.array(z.number()).describe("the largest group of members that one of them is linked with"),
  quorum: z.number(),
  outageSince: z.number().nullable().describe("Unix time in seconds"),
  leader: z.number().nullable(),
  replicas: z.array(
    z.looseObject({
      replica: z.number(),
      member: z.boolean(),
      condition: z.enum(conditions),
      reachable: z.boolean(),
      reaches: z.array(z.number()),
      executed: z.number(),
      handled: z.number(),
      process: z.object({ pid: z.number().nullable(), paused: z.boolean() }).nullable(),
    }),
  ),
};

const view = z.looseObject({
  title: z.string(),
  ...group,
  requests: z.object({ failed: z.number(), waiting: z.number() }).nullable(),
  load: load.nullable(),
  role: z.enum(roles).describe("the role of this request's token"),
  events: z.array(z.looseObject({ time: z.number(), kind: z.enum(eventKinds), text: z.string() })),
  steps: z.array(z.string()),
  groups: z
    .array(
      z.looseObject({
        name: z.string(),
        partition: z.number().optional(),
        manager: z.literal(true).optional(),
        ...group,
      }),
    )
    .optional()
    .describe(
      "The partitions and the manager. The fields above describe partition 0, but state and outageSince are those of the first group that is not serving.",
    ),
  ranges: z
    .array(z.object({ range: z.number(), from: z.string(), partition: z.number(), movingTo: z.number().nullable() }))
    .optional()
    .describe("With partitions, the first key of each range and the partition that serves it."),
  mapVersion: z.number().optional(),
});

/** Counts the requests to the store, and adds the routes of the light load. This must precede the store's routes. */
export const addTraffic = ({ api }: HttpServer, traffic: Traffic): void => {
  api.app.use("/v1/*", (c, next) =>
    c.req.path.startsWith("/v1/cluster")
      ? next()
      : traffic.count(c.req.method !== "GET" && c.req.method !== "HEAD", () => next().then(() => c.res.status < 500)),
  );
  const route = { path: "/v1/cluster/load", role: "write", answer: load } as const;
  api.add({ ...route, method: "put", summary: "Start a light load, which changes no key" }, (c) => {
    traffic.startLoad();
    return c.json(traffic.load);
  });
  api.add({ ...route, method: "delete", summary: "Stop the light load" }, (c) => {
    traffic.stopLoad();
    return c.json(traffic.load);
  });
};

/** `shown` returns the current data. A benchmark has no `traffic`. */
export const addPage = (
  { api, guard }: HttpServer,
  registry: Registry,
  shown: () => [ClusterMonitor, About],
  traffic?: Traffic,
): void => {
  for (const [path, [url, type]] of Object.entries(files)) api.addFile(path, readFileSync(new URL(url), "utf8"), type);
  const common = { method: "get", role: "read" } as const;
  api.add({ ...common, path: "/v1/cluster", summary: "What the page shows", answer: view }, (c) => {
    const [monitor, { processes, ...about }] = shown();
    const { layout } = monitor;
    const groups = monitor.groups.map((each, index) => {
      each.update();
      const { overview, view } = each;
      const { hub, ...summary } = overview.summary;
      const [range] = monitor.rangesOf(index);
      // Only a look at the state causes a probe, so an unwatched service sends nothing of its own.
      if (
        hub !== null &&
        range !== undefined &&
        traffic &&
        overview.availability.needsProbe(performance.now(), traffic.waiting > 0)
      )
        traffic.probe(range, hub);
      const replicas = view.replicas.map((shown) => ({
        ...shown,
        condition: overview.conditions[shown.replica] ?? "ended",
        process: processes[layout.groups[index]!.nodes[shown.replica]!] ?? null,
      }));
      return { ...summary, leader: view.leader, replicas };
    });
    const { state, outageSince } = groups.find((each) => each.state !== "serving") ?? groups[0]!;
    const partitions = layout.manager !== null && {
      groups: groups.map((each, index) => ({
        name: monitor.nameOf(index),
        ...(index === layout.manager ? { manager: true } : { partition: index }),
        ...each,
      })),
      ranges: monitor.ranges,
      mapVersion: monitor.map.version,
    };
    const whole = { state, outageSince, samples: monitor.groups[0]!.view.samples, events: monitor.events };
    const requests = traffic ? { failed: traffic.failed, waiting: traffic.waiting } : null;
    const more = { time: Date.now() / 1000, role: guard.require(c, "read"), requests, load: traffic?.load ?? null };
    return c.json({ ...about, ...groups[0], ...more, ...whole, ...partitions }, 200, {
      "Cache-Control": "no-store",
    });
  });
  measureReplicas(registry, () => shown()[0]);
  api.add({ ...common, path: "/metrics", summary: "For Prometheus", answer: "text/plain" }, async (c) =>
    c.body(await registry.metrics(), 200, { "Content-Type": registry.contentType }),
  );
};

const measureReplicas = (registry: Registry, current: () => ClusterMonitor): void => {
  const add = (
    Kind: typeof Gauge | typeof Counter,
    name: string,
    help: string,
    of: (replica: ReplicaView, view: ClusterView) => number | boolean,
  ): void => {
    const metric = new Kind({
      name: `paxbench_replica_${name}`,
      help,
      labelNames: ["replica", "group"],
      registers: [registry],
      collect: () => {
        const monitor = current();
        metric.reset();
        for (const [index, { view }] of monitor.groups.entries()) {
          const { manager } = monitor.layout;
          const labels = manager === null ? {} : { group: index === manager ? "manager" : index };
          for (const each of view.replicas) metric.inc({ replica: each.replica, ...labels }, Number(of(each, view)));
        }
      },
    });
  };
  add(Gauge, "up", "1 if the replica answers", ({ reachable }) => reachable);
  add(Gauge, "member", "1 if the replica is a member", ({ member }) => member);
  add(Gauge, "leader", "1 if the replica leads", ({ replica }, { leader }) => replica === leader);
  add(Gauge, "executed_commands", "Commands that the replica has executed", ({ executed }) => executed);
  add(Counter, "requests_total", "Requests that clients brought to the replica", ({ handled }) => handled);
};
