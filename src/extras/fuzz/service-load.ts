/** Mixes calls of the service into a workload, as gateways of `paxbench serve` would send them. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { isOperation, type Operation } from "../../sdk/core/operation.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import { uniqueValue, type Workload } from "../../sdk/core/workload.ts";
import { encode } from "../../sdk/core/codec.ts";
import { call, serviceKey, type Call, type Condition, type Step } from "../../cluster/machines/service/calls.ts";
import type { Conditions } from "./conditions.ts";
import { etcdOperationOf } from "./etcd-load.ts";
import type { EtcdModel } from "./etcd-model.ts";

/** One run in this many has the service. */
const rarity = 6;

export const drawsService = (random: Random): boolean => random.below(rarity) === 0;

/**
 * Draws these conditions, from a random stream that serves nothing else. `wanted` is `CaseLimits.service`. A protocol
 * with registers has no state machine.
 */
export const serviceConditionsOf = (
  protocol: Protocol,
  random: Random,
  wanted: boolean | undefined,
): Pick<Conditions, "service" | "etcd" | "etcdQuota"> => {
  const [isDrawn, service] = [drawsService(random), pick(random, [0.1, 0.4, 0.4, 0.8])];
  const etcd = pick(random, [undefined, 0.3, 0.7]);
  const etcdQuota = etcd && pick(random, [undefined, 3000, 6000]);
  return (wanted ?? isDrawn) && !capabilitiesOf(protocol).registers ? { service, etcd, etcdQuota } : {};
};

const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)]!;

const keys = ["a", "b", "counter"];

const stepOf = (random: Random, value: Uint8Array): Step => {
  const type = pick(random, ["get", "put", "delete", "append", "swap", "increment", "publish"] as const);
  if (type === "get" || type === "delete") return { type, key: pick(random, keys) };
  // An increment of another key than the counter is usually refused.
  if (type === "increment") return { type, key: pick(random, ["a", "counter", "counter"]), by: "1" };
  return { type, key: pick(random, ["a", "b"]), value };
};

/** There are few identities, so that the cursors of conditions often have the right one. */
const storeOf = (random: Random): number => random.below(4);

const conditionOf = (random: Random): Condition => {
  const key = pick(random, keys);
  const cursors = Array.from({ length: random.below(6) }, () => ({
    revision: random.below(8),
    store: storeOf(random),
  }));
  return pick<Condition>(random, [
    { type: "present", key },
    { type: "value", key, value: null },
    { type: "revision", key, revision: random.below(8) },
    { type: pick(random, ["oneOf", "noneOf"] as const), key, cursors },
  ]);
};

/** Returns the workload for one run, in which `share` of the operations go to the service. Calls of etcd's API are aimed with `model`. */
export const withService = (
  workload: Workload,
  { service: share, etcd, etcdQuota }: Conditions,
  seed: number,
  model: EtcdModel | undefined,
): Workload => {
  if (share === undefined) return workload;
  /** The calls with an idempotency key. Any client may repeat one, as a retry at another gateway does. */
  const idempotent: Call[] = [];

  const callOf = (random: Random, client: number, sequence: number): Call => {
    const kind = random.below(10);
    const earlier = idempotent[random.below(2) === 0 ? idempotent.length - 1 : random.below(idempotent.length + 1)];
    if (earlier !== undefined && kind < 3) return earlier;
    const name = `${client}.${sequence}`;
    const reused = kind === 3 ? earlier?.idempotency?.key : undefined;
    const drawn = {
      store: storeOf(random),
      idempotency: kind < 8 ? { key: reused ?? name, digest: `1:${name}` } : null,
      conditions: random.below(3) === 0 ? [conditionOf(random)] : [],
      steps: Array.from({ length: 1 + random.below(3) }, () => stepOf(random, uniqueValue(client, sequence, 1))),
    };
    if (drawn.idempotency !== null) idempotent.push(drawn);
    return drawn;
  };

  return {
    ...workload,
    create(env, options) {
      const source = workload.create(env, options);
      const random = createRandom(seed, `service client ${env.client}`);

      const replaced = (operation: Operation, sequence: number): Operation => {
        // The model of the key-value store knows nothing of the reserved key, so scans begin after it.
        if (random.unit() >= share)
          return operation.type === "scan" && operation.key <= serviceKey ? { ...operation, key: "\x01" } : operation;
        if (etcd !== undefined && random.unit() < etcd)
          return etcdOperationOf(random, model!.now, uniqueValue(env.client, sequence, 1), etcdQuota);
        // A gateway reads the latest revision before each linearizable read.
        if (random.below(6) === 0) return { type: "get", key: serviceKey };
        return { type: "swap", key: serviceKey, value: encode(call, callOf(random, env.client, sequence)) };
      };

      return {
        next(sequence, slot) {
          const draw = source.next(sequence, slot);
          // The client reports an invalid draw.
          return isOperation(draw?.operation) ? { ...draw, operation: replaced(draw.operation, sequence) } : draw;
        },
      };
    },
  };
};
