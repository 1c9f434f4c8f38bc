/** Describes each kind of step in a scenario. Plans, results and figures derive their lists from this table, and a missing row does not compile. */
import type { Fault } from "./scenario.ts";

export type Kind = Fault["type"];

/** The simulator can take every step. The other hosts are those of src/bench/plan/check/hosts.ts. */
type Host = "threads" | "processes" | "external" | "exec";

interface Description {
  /**
   * Faults of a `link`, of a `machine` and of a `traitor` last until they are healed, and figures shade that time. A `repair` ends
   * faults. The last three families are requests of the operator.
   */
  readonly family: "link" | "machine" | "traitor" | "crash" | "repair" | "members" | "maintenance" | "move";
  readonly hosts: readonly Host[];
  /** In a scenario's file, a step with a scope has its main value in this field. */
  readonly field?: string;
  /** Without a scope, a file gives only that value, as in `restart: 2`. */
  readonly isBare?: true;
  /** It may come `at: warmup`, because it lasts, and nothing is timed from its beginning. */
  readonly inWarmup?: true;
  /** It does nothing to a replica that is down. */
  readonly needsRunning?: true;
}

const ours = ["threads", "processes"] as const;
const withLinks = [...ours, "exec"] as const;
const all = [...withLinks, "external"] as const;
const killable = ["processes", "external", "exec"] as const;

/** Refusals and the service's API list the kinds in this order. */
const table = {
  crash: { family: "crash", hosts: killable, field: "replica", inWarmup: true, needsRunning: true },
  crashBeforeSync: { family: "crash", hosts: [], field: "replica", isBare: true },
  crashNewLeader: { family: "crash", hosts: [] },
  damage: { family: "crash", hosts: ["processes"], field: "replica", isBare: true },
  restart: { family: "repair", hosts: killable, field: "replica", isBare: true },
  wipe: { family: "crash", hosts: ["exec"], field: "replica", isBare: true },
  pause: { family: "machine", hosts: all, field: "replica", needsRunning: true },
  slow: { family: "machine", hosts: ["processes"], field: "replica", inWarmup: true, needsRunning: true },
  slowDisk: { family: "machine", hosts: [], field: "replica", inWarmup: true, needsRunning: true },
  clock: { family: "machine", hosts: [], field: "replica", needsRunning: true },
  cut: { family: "link", hosts: withLinks },
  isolate: { family: "link", hosts: withLinks, field: "replica", needsRunning: true },
  only: { family: "link", hosts: withLinks, field: "pairs", isBare: true },
  partition: { family: "link", hosts: withLinks, field: "groups", isBare: true },
  delay: { family: "link", hosts: withLinks, inWarmup: true },
  loss: { family: "link", hosts: withLinks, inWarmup: true },
  duplicate: { family: "link", hosts: withLinks, inWarmup: true },
  reorder: { family: "link", hosts: withLinks, inWarmup: true },
  twin: { family: "traitor", hosts: ours, field: "replica" },
  silent: { family: "traitor", hosts: ours, field: "replica" },
  corrupt: { family: "traitor", hosts: ours, field: "replica" },
  lie: { family: "traitor", hosts: ours, field: "replica" },
  members: { family: "members", hosts: ours, field: "members", isBare: true },
  add: { family: "members", hosts: ours, field: "replica", isBare: true },
  remove: { family: "members", hosts: ours, field: "replica", isBare: true },
  replace: { family: "members", hosts: ours },
  transfer: { family: "maintenance", hosts: [...ours, "external"], field: "replica", isBare: true },
  snapshot: { family: "maintenance", hosts: ours, field: "replica", isBare: true },
  move: { family: "move", hosts: ours },
  heal: { family: "repair", hosts: all },
} as const satisfies Record<Kind, Description>;

export const kinds: Readonly<Record<Kind, Description>> = table;

/** The faults of one family. */
export type FaultOf<Family> = Extract<
  Fault,
  { readonly type: { [K in Kind]: (typeof table)[K]["family"] extends Family ? K : never }[Kind] }
>;

export const isOf = (type: Kind, ...families: Description["family"][]): boolean =>
  families.includes(kinds[type].family);

export const kindsThat = (applies: (description: Description) => boolean | undefined): Kind[] =>
  (Object.keys(kinds) as Kind[]).filter((type) => applies(kinds[type]));
