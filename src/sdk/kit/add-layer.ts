/** Joins the declarations of a protocol with a leader and of a layer into one protocol. */
import { mustBe } from "../core/bad-field.ts";
import { joinedUnion, typesOf, union, type Codec } from "../core/codec.ts";
import { firstReplicas, withoutReplica } from "../core/ids.ts";
import { parseOptions } from "../core/option.ts";
import type { Effects, Protocol, Tagged } from "../core/protocol.ts";
import { createRandom } from "../core/random.ts";
import type { LayerDefinition } from "./layer.ts";
import { LayeredReplica, type OwnNames } from "./layered-replica.ts";

/** A layer changes the latencies of its base, and may keep it from some of its rare states. */
const notInherited = ["closedForm", "alwaysFast", "probes"];

const uncommitted = "a client may learn a write before it is committed";

/** The defaults of a layer whose clients learn from votes. */
const ofEarlyReplies = {
  reads: { index: uncommitted, lease: uncommitted, quorum: uncommitted, local: uncommitted },
  changesMembers: "clients count its quorums themselves, and would have to agree on the members",
};

/** No field of a protocol says that it uses `LeaderServices`, so this creates a replica, which it never starts, to find out. */
const takesLayer = (base: Protocol): boolean => {
  // Such a replica needs keys, and may not forward commands as `LeaderServices` does.
  if (base.byzantineFaults !== undefined) return false;
  const everyone = firstReplicas(3);
  const cluster = { replicas: 3, everyone, others: withoutReplica(everyone, 0), nearest: [0, 1, 2], initialLeader: 0 };
  let usesServices = false;
  const effects = new Proxy({} as Effects<Tagged, Tagged, string>, {
    get: (_, name) => () => void (usesServices ||= name === "layeredProposer"),
  });
  const env = { ...cluster, self: 0, now: 0, random: createRandom(1, "layer") };
  base.create(env, effects, parseOptions(base.name, base.options, new Map()));
  return usesServices;
};

/** Returns a protocol that runs the layer on top of `base`, which must use `LeaderServices`. See layer.ts. */
export function addLayer<
  BaseMessage extends Tagged,
  BaseRecord extends Tagged,
  BaseTimer extends string,
  BaseOptions,
  M extends Tagged = never,
  R extends Tagged = never,
  const T extends string = never,
  O = object,
>(
  base: Protocol<BaseMessage, BaseRecord, BaseTimer, BaseOptions>,
  layer: LayerDefinition<M, R, T, O, BaseOptions>,
): Protocol<BaseMessage | M, BaseRecord | R, BaseTimer | T, O & BaseOptions>;
export function addLayer(base: Protocol, layer: LayerDefinition<Tagged, Tagged, string, object, object>): Protocol {
  if (typeof base?.create !== "function")
    throw new TypeError(
      `addLayer(base, layer): base${mustBe('a protocol, such as that of "paxbench/protocols/NAME"', base)}`,
    );
  if (!takesLayer(base))
    throw new TypeError(
      `${layer.name}: ${base.name} takes no layer; allowed: a protocol that uses LeaderServices and has no layer yet`,
    );
  const { messages = union({}), records = union({}), timers = [], options = {} } = layer;
  const ownNames = (kind: string, ofBase: readonly string[], own: readonly string[]): Set<string> => {
    const taken = own.find((name) => ofBase.includes(name));
    if (taken === undefined) return new Set(own);
    throw new TypeError(`${layer.name}: ${base.name} already has the ${kind} "${taken}"; rename that of the layer`);
  };
  const rowsOf = (codec: Codec<Tagged>): readonly string[] => {
    const types = typesOf(codec);
    if (types !== undefined) return types;
    throw new TypeError(`${layer.name}: the messages and records of a layer and of its base must be made by union`);
  };
  const own: OwnNames = {
    messages: ownNames("message", rowsOf(base.messages), rowsOf(messages)),
    records: ownNames("record", rowsOf(base.records), rowsOf(records)),
    timers: ownNames("timer", base.timers, timers),
  };
  ownNames("option", Object.keys(base.options), Object.keys(options));
  const inherited = Object.fromEntries(Object.entries(base).filter(([field]) => !notInherited.includes(field)));
  return {
    ...inherited,
    ignoresKeys: false,
    ...(layer.learn === undefined ? {} : ofEarlyReplies),
    ...layer,
    baseName: base.name,
    messages: joinedUnion(base.messages, messages),
    records: joinedUnion(base.records, records),
    // Neither version ever falls, so their sum changes whenever one of them does.
    recordsVersion: (base.recordsVersion ?? 1) + (layer.recordsVersion ?? 1) - 1,
    timers: [...base.timers, ...timers],
    options: { ...base.options, ...options },
    validate(replicas, chosen, readBy) {
      base.validate?.(replicas, chosen, readBy);
      layer.validate?.(replicas, chosen, readBy);
    },
    create: (env, effects, chosen) => new LayeredReplica(env, effects, chosen, base, layer, own),
  };
}
