/**
 * Draws a walk of the mode `steps` with few deviations from normal operation. It consists of acts, in each of which only some
 * replicas reach each other, mostly a bare majority.
 */
import { firstReplicas, membersOf, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { FaultKind } from "../../sdk/core/protocol.ts";
import { shuffled, type Random } from "../../sdk/core/random.ts";
import { nextMembers } from "./other-members.ts";
import { deliver, requestOf, timeout, typeOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** Describes what the acts of one walk may do. */
interface Scope {
  /**
   * All clients together send this many. They are few, so that a later command does not repair what an earlier one
   * broke.
   */
  readonly requests: number;
  readonly crashes: boolean;
  readonly cuts: boolean;
  readonly excludes: readonly FaultKind[];
}

export function* acts(walk: Walk, random: Random, excludes: readonly FaultKind[]): Generator<Step> {
  const scope: Scope = {
    requests: 2 + random.below(4),
    crashes: random.below(3) === 0,
    cuts: random.below(3) === 0,
    excludes,
  };
  for (let left = 5 + random.below(3); left > 0; left--) yield* act(walk, random, scope);
}

/**
 * In an act, a client sends one replica a request, and that replica's timers fire whenever nothing else is left to do.
 * Messages within the reachable set arrive round after round, until a command is executed. Messages to other replicas
 * wait for a later act, and so may older messages and those of some types.
 */
function* act(walk: Walk, random: Random, { requests, crashes, cuts, excludes }: Scope): Generator<Step> {
  const {
    nodes,
    flights,
    clients,
    operator: { members },
  } = walk;
  const others = membersOf((firstReplicas(nodes.length) & ~members) as ReplicaSet);
  const reach = [...reachOf(membersOf(members), random), ...others.filter(() => random.below(2) === 0)];
  const [actor] = reach as [ReplicaId];
  for (const replica of reach)
    if (!nodes[replica]!.up) yield { type: "restart", replica, compacts: random.below(2) === 0 };
  yield* linksOf(walk, reach, cuts && random.below(3) === 0);

  const mayWait = !excludes.includes("reorder");
  const old = [0, 0.5, 1][random.below(3)]!;
  const waiting = new Set(flights.filter(() => mayWait && random.unit() < old));
  const share = mayWait ? [0, 0, 0.1, 0.2][random.below(4)]! : 0;
  const late = new Map<number, boolean>();
  const isLate = (flight: Flight): boolean => late.getOrInsertComputed(typeOf(flight), () => random.unit() < share);

  const asked = clients.reduce((sum, client) => sum + client.requests, 0);
  if (asked < requests && random.below(2) === 0) yield requestOf(walk, random, random.below(clients.length), actor);
  if ((walk.settings.spares ?? 0) > 0 && random.below(3) === 0)
    yield { type: "change", replica: actor, members: nextMembers(walk, random) };
  const executed = (): number => reach.reduce((sum, each) => sum + nodes[each]!.executedCommands, 0);
  const before = executed();
  const slow = crashes && random.below(4) === 0 ? reach[random.below(reach.length)] : undefined;
  let timers = 1 + random.below(8);
  for (let round = 0; round < maxRounds && executed() === before; round++) {
    for (const replica of reach) {
      const records = nodes[replica]!.unsynced;
      if (records > 0 && replica !== slow) yield { type: "sync", replica, records };
    }
    const arriving = flights.filter((flight) => reach.includes(flight.to) && !waiting.has(flight) && !isLate(flight));
    if (arriving.length > 0) yield* deliver(walk, arriving, shuffled(reach, random));
    else if (timers-- === 0 || (excludes.includes("clock") && nodes[actor]!.wait > 0)) break;
    else yield* timeout(walk, actor);
  }
  if (crashes && random.below(3) === 0) yield { type: "crash", replica: slow ?? actor, records: 0 };
}

/** An act needs a limit, because some protocols always have a message in flight. */
const maxRounds = 20;

const reachOf = (members: readonly ReplicaId[], random: Random): ReplicaId[] => {
  const order = shuffled(members, random);
  return order.slice(0, random.below(4) > 0 ? (order.length >> 1) + 1 : 1 + random.below(order.length));
};

/**
 * Heals the links within `reach`. With `cut` it breaks those to the other replicas, and otherwise leaves them as they
 * are.
 */
function* linksOf(walk: Walk, reach: readonly ReplicaId[], cut: boolean): Generator<Step> {
  for (const a of walk.nodes.keys()) {
    for (let b = 0; b < a; b++) {
      const inReach = Number(reach.includes(a)) + Number(reach.includes(b));
      const isBroken = walk.isBroken(a, b);
      const up = inReach === 2 || (cut ? inReach === 0 : !isBroken);
      if (isBroken === up) yield { type: "link", between: [b, a], up };
    }
  }
}
