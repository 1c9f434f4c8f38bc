/**
 * The routes for operators, which inject faults, change members and check health, and the metrics of the service's own
 * requests.
 */
import { matchedRoutes } from "hono/route";
import { collectDefaultMetrics, Gauge, Histogram, type Registry } from "@prometheus-io/client";
import { z } from "zod";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { hasScope, type Scope } from "../../../cluster/faults/scenario.ts";
import type { Layout } from "../../../cluster/group/layout.ts";
import { unnamedSites } from "../../../cluster/network/topology.ts";
import { faultShape } from "../../../bench/plan/draft/scenario.ts";
import { didYouMean } from "../../../sdk/text/did-you-mean.ts";
import type { Controls } from "../controls.ts";
import type { Changes } from "../gateway/changes.ts";
import type { Store } from "../gateway/store.ts";
import { Refusal } from "../refusal.ts";
import { checked } from "./api.ts";
import type { HttpServer } from "./server.ts";

/** A quorum must answer a health check within this many ms. */
const probeTimeout = 2000;
/** Validating a step takes hundreds of times its size. */
const maxStepBytes = 2 ** 16;
/** An error message quotes the wrong value, and a very deep one would overflow the stack. */
const maxStepDepth = 16;

const isDeeperThan = (depth: number, value: unknown): boolean =>
  value instanceof Object && (depth === 0 || Object.values(value).some((each) => isDeeperThan(depth - 1, each)));

const target = z.union([z.number().int().min(0), z.string()]).meta({
  id: "Replica",
  description: "A replica's number, or a role such as leader or follower. Links, crash and restart also accept all.",
});
const link = z.array(target).length(2);
const time = z.string().describe("A time with its unit, such as 50ms or 2s.");
const share = z.object({ from: target, to: target, share: z.number().min(0).max(1) });

/** These describe the steps in the OpenAPI document. `faultShape` validates them, but its transforms cannot be described. */
const stepShapes: Record<string, z.ZodType> = {
  crash: target,
  restart: target,
  pause: z.object({ replica: target, for: time }),
  cut: link,
  isolate: target,
  only: z.array(link),
  partition: z.array(z.array(target).min(1)).min(1),
  delay: z.object({ from: target, to: target, extra: time }),
  loss: share,
  duplicate: share,
  reorder: share,
  heal: z.union([z.literal("all"), link]),
  members: z.array(target).min(1),
  add: target,
  remove: target,
  replace: z.object({ old: target, new: target }),
  move: z.object({ range: z.number().int().min(0), to: z.number().int().min(0).describe("A partition.") }),
};

/** Refuses a body that is not a single step. The message of `faultShape` would also list steps that a service lacks. */
const requireOneOf = (allowed: readonly string[], body: object): void => {
  const names = Object.keys(body);
  const unknown = names.find((name) => !allowed.includes(name));
  if (names.length === 1 && unknown === undefined) return;
  const problem =
    unknown === undefined
      ? `has ${names.length} steps`
      : `no step ${excerpt(unknown)} here${didYouMean(unknown, allowed)}`;
  throw new Refusal("bad-request", `body: ${problem}; allowed: exactly one of ${allowed.join(", ")}`);
};

/** Throws a `Refusal` unless the scope is empty or names one group of the cluster. */
const requireGroup = (scope: Scope, layout: Layout): void => {
  const { partition = 0, manager } = scope;
  if (layout.manager === null && hasScope(scope))
    throw new Refusal("bad-request", "this cluster has no partitions; omit partition and manager from the step");
  if (manager === true && scope.partition !== undefined)
    throw new Refusal("bad-request", "give either partition or manager, not both");
  if (partition >= layout.ranges)
    throw new Refusal("bad-request", `partition: there is no ${partition}; allowed: 0..${layout.ranges - 1}`);
};

export const addAdmin = ({ api }: HttpServer, store: Store, controls: Controls, layout: Layout): void => {
  const sizeOf = (group: number): number => layout.groups.at(group)!.nodes.length;
  const groups = layout.manager === null ? undefined : { count: layout.ranges, managers: sizeOf(-1) };
  const [ofPartition, ofManager] = [0, -1].map((group) => faultShape(unnamedSites(sizeOf(group)), groups));
  api.add(
    {
      method: "post",
      path: "/v1/cluster/steps",
      summary: 'Inject a scenario step without its time, such as { "crash": "leader" } or { "add": 3 }',
      role: "admin",
      query: {
        force: z
          .boolean()
          .default(false)
          .describe("Change the members even without a reachable quorum, or while another change is open."),
        partition: z
          .number()
          .int()
          .min(0)
          .optional()
          .describe("The partition whose replicas the step names. The default is 0, but all alone means every node."),
        manager: z.boolean().default(false).describe("The step names the manager's replicas."),
      },
      body: z.looseObject({}),
      documentedBody: z.union(controls.allowed.map((type) => z.strictObject({ [type]: stepShapes[type]! }))),
      answer: z.object({ step: z.string() }),
      status: 202,
      refusals: ["conflict", "too-large"],
    },
    async (c, { query, body, bytes }) => {
      if (bytes.length > maxStepBytes) throw new Refusal("too-large", `a step has at most ${maxStepBytes} bytes`);
      if (isDeeperThan(maxStepDepth, body)) throw new Refusal("too-large", `a step has at most ${maxStepDepth} levels`);
      const fault = query.manager ? ofManager! : ofPartition!;
      // `Controls` explains why a valid step is not possible.
      if (!fault.safeParse(body).success) requireOneOf(controls.allowed, body);
      const written = checked("body", body, fault);
      if (hasScope(written) && (query.manager || query.partition !== undefined))
        throw new Refusal("bad-request", "the group is named twice; name it either in the body or in the query");
      const step = {
        ...written,
        ...(query.partition !== undefined && { partition: query.partition }),
        ...(query.manager && { manager: true as const }),
      };
      requireGroup(step, layout);
      await controls.submit(step, query.force);
      return c.json({ step: step.type }, 202);
    },
  );

  // Health checks need no token, so concurrent ones share one read.
  let probe: Promise<void> | null = null;
  api.add(
    {
      method: "get",
      path: "/health",
      summary: "Check that a linearizable read succeeds",
      role: null,
      answer: z.object({ healthy: z.literal(true) }),
      refusals: ["unavailable"],
    },
    async (c) => {
      probe ??= store.probe(probeTimeout).finally(() => (probe = null));
      await probe.catch((error: unknown) => {
        throw error instanceof Refusal ? new Refusal("unavailable", error.message, { healthy: false }) : error;
      });
      return c.json({ healthy: true });
    },
  );
};

/** This must be called before any route is added. */
export const measureRequests = ({ api }: HttpServer, registry: Registry, changes: Changes): void => {
  const registers = [registry];
  // The gauges nodejs_active_*_total have the suffix of a counter, but dashboards know them by these names.
  collectDefaultMetrics({ register: registry });
  const gauge = (name: string, help: string, value: () => number): void => {
    const metric: Gauge = new Gauge({ name, help, registers, collect: () => metric.set(value()) });
  };
  gauge("paxbench_revision", "The latest change that this gateway has", () => changes.revision);
  gauge("paxbench_subscribers", "Open watches and subscriptions", () => changes.subscribers);
  const duration = new Histogram({
    name: "paxbench_http_request_duration_seconds",
    help: "From a request's head to its answer",
    labelNames: ["method", "route", "status"],
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    registers,
  });
  api.app.use(async (c, next) => {
    const end = duration.startTimer();
    await next();
    // The label is the route, because clients choose the path and could create any number of labels.
    const route = matchedRoutes(c).find(({ path }) => !path.endsWith("*"))?.path ?? "/*";
    end({ method: c.req.method, route: route.replace(/:name.*/, "*"), status: c.res.status });
  });
};
