import type { Effects, Env, Protocol, Replica, Tagged } from "../core/protocol.ts";

const methods = ["restore", "start", "onRequest", "onMessage", "onTimer", "status"] as const;

/** Makes a replica. Throws a `TypeError` if it lacks what its protocol promises: plug-ins are not type-checked. */
export const replicaOf = (
  protocol: Protocol,
  env: Env,
  effects: Effects<Tagged, Tagged, string>,
  options: object,
): Replica<Tagged, Tagged, string> => {
  const { name, snapshots, reads = {} } = protocol;
  const replica = protocol.create(env, effects, options);
  const needed: (keyof typeof replica)[] = [...methods];
  if (snapshots === true) needed.push("compacted");
  if ([reads.index, reads.lease, reads.quorum].includes(true)) needed.push("onRead");
  const missing = needed.find((method) => typeof replica?.[method] !== "function");
  if (missing !== undefined) throw new TypeError(`${name}: what create returns has no method ${missing}`);
  const later = needed.find((method) => replica[method]!.constructor.name === "AsyncFunction");
  if (later !== undefined)
    throw new TypeError(`${name}: ${later} makes a promise; allowed is a method that runs to its end`);
  return replica;
};
