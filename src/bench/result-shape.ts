/** Validates the content of a `result.json`, and gives that of an earlier release its present form. */
import { z } from "zod";
import type { CheckName } from "../check/violation.ts";
import { inputLimits } from "../sdk/core/limits.ts";
import { hashText } from "../sdk/core/random.ts";
import type { Excuse } from "../cluster/faults/liveness.ts";
import { fault } from "../cluster/faults/schema.ts";
import { readKinds } from "../sdk/core/read-kind.ts";
import { onOneLine } from "../sdk/core/spelling.ts";
import { concealedRun } from "../hosts/external/passwords.ts";
import { stepKinds } from "../hosts/sim/explain/cause.ts";
import { timeParts } from "../hosts/sim/explain/steps.ts";
import { limitKinds, type RunResult, type Knee, type OpenLoopResult, type WarningRule } from "./result/result.ts";
import { withUnusedOptions } from "./plan/migrations/unused-options.ts";
import { withCauses } from "./plan/migrations/excuses.ts";
import { resultAsLoaded } from "./plan/migrations/equal-loads.ts";

const count = z.number().min(0);
// A result is untrusted input. Its strings must not break a table's line, control a terminal, or name outside files.
const line = z.string().transform(onOneLine);
const sentences = z.string().transform((text) => text.split("\n").map(onOneLine).join("\n"));
/** Older versions accepted names of any length. The hash keeps shortened names distinct. */
const label = line.transform((text) =>
  text.length <= 3 * inputLimits.name ? text : `${text.slice(0, inputLimits.name)}…${hashText(text).toString(16)}`,
);
const inFolder = z.string().regex(/^(?![/\\])(?!.*\.\.[/\\])\P{Cc}+$/u, "allowed: a file within the result's folder");
const scalar = z.union([label, z.number(), z.boolean()]);
/** A name from a fixed set. Any text passes, because a newer version may have added names. */
const nameIn = <T extends string>() => label.transform((text) => text as T);
/** A field that is passed through without validation. Naming it lets the compiler match the schema to the type. */
const unchecked = <T>() => z.custom<T>().optional() as z.ZodType<T>;

const ofKinds = <T extends z.ZodType>(shape: T) => z.looseObject({ commit: shape, execute: shape, response: shape });

const summary = z.looseObject({
  count,
  mean: count,
  min: count,
  p50: count,
  p90: count,
  p95: count,
  p99: count,
  p999: count,
  max: count,
});
const latencies = ofKinds(summary).extend({
  byOperation: z.object({ read: summary, write: summary }).catchall(summary).exactOptional(),
});
const bounds = z.tuple([count, count.nullable()]);
const sampling = z
  .looseObject({
    mean: bounds,
    p50: bounds,
    p99: bounds,
    p90: bounds.exactOptional(),
    p95: bounds.exactOptional(),
    p999: bounds.exactOptional(),
  })
  .exactOptional();
const timeline = z.looseObject({ windowMs: z.number().positive(), completed: z.array(count) });
const site = z.looseObject({
  site: label,
  replica: count.nullable(),
  throughputOpsPerSec: count,
  latencyMs: latencies,
  sampling,
  unanswered: count.exactOptional(),
  healthy: z.boolean().exactOptional(),
  cutOff: z.boolean().exactOptional(),
  served: z.boolean().exactOptional(),
  timeline: timeline
    .extend({ meanMs: z.array(count.nullable()), meanMsWithoutTimeouts: z.array(count.nullable()).exactOptional() })
    .exactOptional(),
  maxIncludesTimeout: z.literal(true).exactOptional(),
  longestStallMs: count.exactOptional(),
  stalls: z.array(z.object({ fromMs: count, toMs: count })).exactOptional(),
  floorMs: count.nullable(),
  clients: count.exactOptional(),
});
const sent = z.array(z.looseObject({ replica: count, bytes: count, leads: z.boolean() }));
const catchUp = z.looseObject({
  replica: count,
  fromMs: count,
  toMs: count,
  caughtUp: z.boolean(),
  sent,
  throughputOpsPerSec: z.looseObject({ before: count.nullable(), during: count.nullable() }),
});
const change = z.looseObject({
  before: z.array(count),
  after: z.array(count),
  fromMs: count,
  toMs: count,
  carriedOut: z.boolean(),
  sent,
  longestStallMs: count,
  reducedMs: count.nullable(),
  throughputOpsPerSec: z.looseObject({ before: count.nullable(), reduced: count.nullable() }),
});
const maintenance = z.looseObject({
  type: z.enum(["transfer", "snapshot"]),
  replica: count,
  fromMs: count,
  toMs: count,
  done: z.boolean(),
  note: line.nullable(),
  bytes: count.exactOptional(),
  longestStallMs: count,
});
const excuse = z.looseObject({
  stuck: z.boolean(),
  cause: nameIn<NonNullable<Excuse["cause"]>>().exactOptional(),
  reason: line,
});
const move = z.looseObject({
  range: count,
  source: count.nullable(),
  target: count,
  fromMs: count,
  toMs: count.nullable(),
  frozenMs: count.nullable(),
  open: excuse.exactOptional(),
});
const faults = z.looseObject({
  injected: z.record(label, count),
  excluded: z.record(label, count),
  events: z.array(
    z.looseObject({
      atMs: z.number(),
      fault,
      inWarmup: z.literal(true).exactOptional(),
      victim: count.nullable().exactOptional(),
    }),
  ),
  recoveredAfterMs: count.nullable(),
  standstills: z.array(z.looseObject({ fromMs: count, toMs: count })).exactOptional(),
  catchUps: z.array(catchUp).exactOptional(),
  changes: z.array(change).exactOptional(),
  maintenance: z.array(maintenance).exactOptional(),
  moves: z.array(move).exactOptional(),
  openRequests: z.array(excuse.extend({ range: count, requests: count })).exactOptional(),
  openChanges: z
    .array(change.pick({ before: true, after: true }).extend({ sinceMs: count, ...excuse.shape }))
    .exactOptional(),
});
const openLoop = z.looseObject({
  rateOpsPerSec: count,
  arrivals: nameIn<OpenLoopResult["arrivals"]>(),
  outstanding: count,
  autoOutstanding: z.literal(true).exactOptional(),
  raisedFrom: count.exactOptional(),
  arrived: count,
  offeredOpsPerSec: count,
  dropped: count,
  lateMs: summary,
  coordinatedMs: summary,
});
const node = z.looseObject({
  node: label,
  cpu: count.nullable(),
  busy: count,
  denied: count.exactOptional(),
  pauses: z.looseObject({ count, totalMs: count, longestMs: count }),
});

const leaders = z.array(z.looseObject({ atMs: count, replica: count, site: label }));
const partition = z.looseObject({
  partition: count,
  nodes: z.array(count).min(1),
  ranges: z.array(count),
  leader: label.nullable(),
  leaders,
  completed: count,
  throughputOpsPerSec: count,
  timeline,
  latencyMs: z.looseObject({ response: summary }),
});

/** The bounds keep an interval finite. */
const ratio = z.number().min(1e-9).max(1e9);
const ratios = z.looseObject({ throughput: ratio, medianLatency: ratio });
const pairing = z.looseObject({
  baseline: label,
  clusters: count,
  ratios: ratios.nullable(),
});

const place = label.exactOptional();
const step = z.looseObject({
  kind: z.enum(stepKinds),
  name: label,
  ms: count,
  own: z.boolean(),
  from: place,
  to: place,
  site: place,
  command: z.looseObject({ name: label, site: label, path: z.enum(["fast", "slow"]).exactOptional() }).exactOptional(),
});
const explanation = z.looseObject({
  requests: z.array(
    z.looseObject({ site: label, percentile: z.literal([50, 99]), latencyMs: count, steps: z.array(step) }),
  ),
  meanMs: z.record(z.enum(timeParts), count),
  measured: count,
  explained: count,
  messages: z.record(label, z.looseObject({ count, bytes: count })),
});

const run = z.looseObject({
  protocol: label,
  title: label,
  external: z.boolean(),
  transport: label,
  simulated: z.boolean(),
  costs: z
    .looseObject({ name: label, source: line, micros: unchecked<NonNullable<RunResult["costs"]>["micros"]>() })
    .nullable()
    .default(null),
  connections: z.enum(["shared", "per-client"]).exactOptional(),
  replicaCpu: z.number().positive().max(1).nullable().exactOptional(),
  topology: label.nullable(),
  replicas: count,
  leader: label,
  leaders: leaders.exactOptional(),
  workload: z.record(label, scalar).pipe(z.object({ name: label }).catchall(scalar)),
  workloadTitles: z.record(label, label).exactOptional(),
  propertiesPassedOver: z.array(label).exactOptional(),
  scenario: label.nullable().exactOptional(),
  steps: label.exactOptional(),
  digests: z
    .looseObject({
      costs: label.exactOptional(),
      workload: label.exactOptional(),
      files: z.record(label, label).exactOptional(),
    })
    .exactOptional(),
  distances: z
    .union([
      label,
      z.looseObject({
        sites: z.array(label),
        rttMs: z.array(z.array(count.nullable())),
        members: z.array(label).exactOptional(),
      }),
    ])
    .exactOptional(),
  prediction: z
    .looseObject({
      replay: z.string(),
      sites: z.array(z.looseObject({ site: label, latencyMs: z.looseObject({ response: summary }) })),
    })
    .exactOptional(),
  noPrediction: line.exactOptional(),
  nextCommands: z.array(z.string()).exactOptional(),
  replicaSites: z.array(label).exactOptional(),
  clientSites: z.array(label).exactOptional(),
  options: z.record(label, scalar),
  nonDefault: z.record(label, scalar).exactOptional(),
  automaticOptions: z.array(label).exactOptional(),
  unusedOptions: z.array(label).exactOptional(),
  toleratedFailures: count.nullable().exactOptional(),
  failureDetection: z
    .object({
      replicas: z.union([
        z.object({ silenceMs: z.tuple([count, count]), brokenConnection: z.boolean() }),
        z.literal("none"),
        z.null(),
      ]),
      clientTimeoutMs: count,
    })
    .exactOptional(),
  clientsPerSite: count,
  totalClients: count.exactOptional(),
  openLoop: openLoop.nullable().default(null),
  seed: z.number(),
  repeat: count,
  varied: z.record(label, z.union([label, z.number()])).exactOptional(),
  refined: z.literal(true).exactOptional(),
  pairing: pairing.exactOptional(),
  durationMs: count,
  warmupMs: count,
  planned: z.object({ durationMs: count, warmupMs: count }).exactOptional(),
  extraWarmupMs: count.exactOptional(),
  sampling,
  steady: z
    .looseObject({
      found: z.boolean(),
      transientMs: count.nullable(),
      limitMs: unchecked<number>(),
      rule: unchecked<string>(),
    })
    .nullable()
    .default(null),
  completed: count,
  failed: count,
  unknown: count,
  timeouts: count.exactOptional(),
  rejections: count.exactOptional(),
  throughputOpsPerSec: count,
  timeline,
  latencyMs: latencies,
  sites: z.array(site),
  partitioning: z
    .looseObject({ spread: z.boolean(), managerReplicas: count, splits: z.array(line), nodes: z.array(label) })
    .exactOptional(),
  partitions: z.array(partition).min(1).exactOptional(),
  paths: z
    .looseObject({
      fast: count,
      slow: count,
      fastRate: count,
      fastRateOfRequests: count.nullable().exactOptional(),
      requestsP50: count.nullable().exactOptional(),
      interference: z.looseObject({ requests: count, commands: count }).nullable().exactOptional(),
    })
    .nullable(),
  alwaysFast: z
    .looseObject({
      because: line,
      unless: z.object({ replicas: count, options: z.record(label, scalar).exactOptional() }),
    })
    .exactOptional(),
  conflictRate: z.looseObject({ nominal: count, measured: count }).nullable(),
  messages: z
    .looseObject({
      count,
      bytes: count,
      perCommand: count,
      ofClients: z.looseObject({ count, bytes: count }).exactOptional(),
    })
    .nullable(),
  probes: z.record(label, count).exactOptional(),
  explanation: explanation.exactOptional(),
  leaderChanges: count.nullable(),
  copies: z.looseObject({ configured: count, fewest: count, reducedMs: count }).exactOptional(),
  longestStallMs: count,
  longestWaitMs: count.nullable().exactOptional(),
  siteMean: z.looseObject({ mean: count.nullable(), p50: count.nullable() }).exactOptional(),
  stopped: z.boolean().exactOptional(),
  linkLatenessMs: unchecked<RunResult["linkLatenessMs"]>(),
  faults: faults.nullable(),
  work: unchecked<RunResult["work"]>(),
  nodes: z.array(node).nullable().default(null),
  machine: unchecked<RunResult["machine"]>(),
  warnings: z
    .array(z.looseObject({ rule: nameIn<WarningRule>(), detail: sentences, flags: z.array(label).exactOptional() }))
    .default([]),
  gone: z.array(count),
  lost: z.array(z.looseObject({ replica: count, reason: line })),
  traitors: z
    .looseObject({
      replicas: z.array(count),
      tolerated: count,
      tooMany: z.boolean(),
      droppedMessages: count,
      unexplainedDrop: sentences.nullable(),
    })
    .exactOptional(),
  readBy: z.enum(readKinds).exactOptional(),
  ownReads: z.literal(true).exactOptional(),
  stateMachine: z.looseObject({ name: label, source: line.nullable() }).exactOptional(),
  exec: z.literal(true).exactOptional(),
  multicast: z.literal(true).exactOptional(),
  splitsBatches: z.boolean().exactOptional(),
  readPaths: z.partialRecord(z.enum(readKinds), count).exactOptional(),
  disks: z.array(z.looseObject({ replica: count, busy: count, syncMs: count })).exactOptional(),
  links: z.array(z.looseObject({ from: count, to: count, utilization: count })).exactOptional(),
  cards: z.array(z.looseObject({ replica: count, sending: count, receiving: count })).exactOptional(),
  limit: z
    .looseObject({ by: z.enum(limitKinds), detail: line })
    .nullable()
    .exactOptional(),
  throughputByOperation: z.looseObject({ read: count, write: count }).exactOptional(),
  transactions: z
    .looseObject({
      commits: count,
      crossGroup: count,
      aborts: count,
      retries: count,
      lockWaits: count,
      expiredReads: count,
      audits: count,
      commitsPerSec: count,
      writeCommits: count.exactOptional(),
      writeCommitsPerSec: count.exactOptional(),
    })
    .exactOptional(),
  // An older result may lack a check, and a newer one may have more.
  checks: z
    .record(label, z.union([z.boolean(), z.literal("unknown")]))
    .transform((all) => all as typeof all & RunResult["checks"]),
  violations: z.array(z.looseObject({ check: nameIn<CheckName>(), detail: sentences })),
  thresholds: z.array(
    z.looseObject({
      threshold: label,
      measured: unchecked<number | null>(),
      unit: unchecked<string>(),
      held: z.boolean(),
      missedAt: z.array(z.looseObject({ site: label, measured: count.nullable() })).exactOptional(),
    }),
  ),
  files: z
    .looseObject({
      histograms: ofKinds(inFolder),
      siteHistograms: inFolder.exactOptional(),
      history: inFolder.nullable(),
      diagram: inFolder.exactOptional(),
      messages: inFolder.exactOptional(),
      faults: inFolder.exactOptional(),
      stderr: z.array(inFolder).exactOptional(),
      timeline: inFolder.regex(/^[^/\\]+\.html$/, "allowed: a page in the result's folder").nullable(),
    })
    .exactOptional(),
  chosen: line.exactOptional(),
  replay: line,
  // The keys are in the order in which they are written, so a result that is read back is shown the same way.
  environment: z.looseObject({
    paxbench: label,
    git: label,
    node: label,
    cpu: label,
    cores: count,
    threads: count.exactOptional(),
    load: count,
    durability: label,
  }),
});

const knee = z.looseObject({
  protocol: label,
  rateOpsPerSec: count.nullable(),
  answeredOpsPerSec: count.nullable(),
  responseP99Ms: count.nullable(),
  brokeAtOpsPerSec: count.nullable(),
  broke: line.nullable(),
  rule: line,
  steps: unchecked<Knee["steps"]>(),
});

/** The fields that readers rely on. Newer versions may add more. */
const fields = z.looseObject({
  schema: z.literal("paxbench.result/1", { error: 'allowed: "paxbench.result/1"' }),
  incomplete: z.boolean().default(false),
  sweep: z
    .looseObject({
      vary: z.array(z.looseObject({ key: label, values: z.array(z.union([label, z.number()])) })),
      shard: label.exactOptional(),
      question: label.exactOptional(),
      versus: z.array(label).exactOptional(),
      titles: z.record(label, label).exactOptional(),
      measure: label.exactOptional(),
      latencyBoundMs: z.number().positive().exactOptional(),
    })
    .exactOptional(),
  knees: z.array(knee).exactOptional(),
  runs: z.array(run.transform(concealedRun).transform(withCauses)).transform(withUnusedOptions),
});

const checked = fields.superRefine(({ sweep, runs }, context) => {
  for (const [index, { varied, partitions, partitioning }] of runs.entries()) {
    if (partitions !== undefined && partitioning === undefined)
      context.addIssue({
        code: "custom",
        path: ["runs", index],
        message: "has no partitioning; allowed: both or neither of partitions and partitioning",
      });
    const missing = sweep?.vary.find(({ key }) => !Object.hasOwn(varied ?? {}, key))?.key;
    if (missing !== undefined)
      context.addIssue({
        code: "custom",
        path: ["runs", index, "varied"],
        message: `has no ${missing}; allowed: a value for each key that the sweep varies`,
      });
  }
});

export const resultShape = checked.transform(resultAsLoaded);
