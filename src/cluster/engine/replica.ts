/** Creates a protocol's replica and validates it, because plug-ins are not type-checked. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { Effects, Env, Protocol, Replica, Tagged } from "../../sdk/core/protocol.ts";
import { filesOfPlugins } from "../../sdk/core/thrown.ts";

const methods = ["restore", "start", "onRequest", "onMessage", "onTimer", "status"] as const;

/** Omits folders, which differ by machine, unless only the folder tells one `index.ts` from another. */
const nameOf = (protocol: { readonly create: object; readonly name: string }): string =>
  /[^/]+(?:\/index\.\w+)?$/.exec(filesOfPlugins.get(protocol.create) ?? "")?.[0] ?? protocol.name;

/** Throws a `TypeError` if the replica lacks a method that its protocol needs, or if such a method is asynchronous. */
export const replicaOf = (
  protocol: Protocol,
  env: Env,
  effects: Effects<Tagged, Tagged, string>,
  options: object,
): Replica<Tagged, Tagged, string> => {
  const { snapshots, multicast, readKinds } = capabilitiesOf(protocol);
  const replica = protocol.create(env, effects, options);
  const needed: (keyof typeof replica)[] = [...methods];
  if (snapshots) needed.push("compacted");
  if (multicast) needed.push("onMulticast");
  if (readKinds.some((kind) => kind !== "log" && kind !== "local")) needed.push("onRead");
  const missing = needed.find((method) => typeof replica?.[method] !== "function");
  if (missing !== undefined) throw new TypeError(`${nameOf(protocol)}: what create returns has no method ${missing}`);
  const later = needed.find((method) => replica[method]!.constructor.name === "AsyncFunction");
  if (later !== undefined) throw new TypeError(`${nameOf(protocol)}: ${later} is asynchronous; it must be synchronous`);
  return replica;
};
