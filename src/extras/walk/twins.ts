/**
 * Draws a walk in the manner of Twins (Bano et al., OPODIS 2021). In each of a few rounds the correct replicas are split in two, and
 * each side meets its own copy of every traitor. A round ends in the middle of an exchange, and then the leader is usually replaced.
 */
import { millisecond, type ReplicaId } from "../../sdk/core/ids.ts";
import { shuffled, type Random } from "../../sdk/core/random.ts";
import type { TraitorFault } from "../../cluster/faults/scenario.ts";
import { indexOnLink, requestOf, typeOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Walk } from "./walk.ts";

/** Draws one misdeed. Several traitors usually commit the same one, because they do most harm together. */
export const misdeedOf = (random: Random, traitors: readonly ReplicaId[], replicas: number): TraitorFault[] => {
  const correct = Array.from({ length: replicas }, (_, replica) => replica).filter((each) => !traitors.includes(each));
  const some = shuffled(correct, random).slice(0, 1 + random.below(correct.length));
  const peers = random.below(2) === 0 ? correct : some;
  const [kind, share] = [random.below(8), [0.05, 0.2, 0.5, 1][random.below(4)]!];
  const culprits = random.below(4) > 0 ? traitors : [traitors[random.below(traitors.length)]!];
  return culprits.map((replica): TraitorFault => {
    if (kind < 3) return { type: "twin", replica, peers: some };
    if (kind < 4) return { type: "silent", replica, peers };
    return kind < 7 ? { type: "corrupt", replica, peers, share } : { type: "lie", replica, share };
  });
};

/** A new leader takes over within this many attempts, unless it is disturbed. */
const maxAttempts = 8;

const betray = (fault: TraitorFault): Step => ({ type: "betray", group: 0, fault });

export function* twins(walk: Walk, random: Random, traitors: readonly ReplicaId[]): Generator<Step> {
  const { nodes, clients, elected, flights } = walk;
  const of = <T>(...choices: readonly T[]): T => choices[random.below(choices.length)]!;
  const correct = [...nodes.keys()].filter((replica) => !traitors.includes(replica));
  const [hasTwins, corrupts] = [random.below(4) > 0, random.below(2) === 0];

  function* requests(count: number): Generator<Step> {
    for (let left = count; left > 0; left--)
      yield requestOf(walk, random, random.below(clients.length), random.below(nodes.length));
  }

  /** Runs the cluster, but loses one type of message on its way to some replicas. That leaves them a phase behind the others. */
  function* unevenly(rounds: number, victims: readonly ReplicaId[]): Generator<Step> {
    const types: number[] = [];
    const lost = random.below(4);
    for (let left = rounds; left > 0; left--) {
      for (const flight of flights.toReversed()) {
        if (!types.includes(typeOf(flight))) types.push(typeOf(flight));
        if (types.indexOf(typeOf(flight)) === lost && victims.includes(flight.to))
          yield { type: "loss", from: flight.from, to: flight.to, place: indexOnLink(walk, flight) };
      }
      yield { type: "run", rounds: 1, asleep: [] };
    }
  }

  yield* requests(2);
  yield { type: "run", rounds: of(1, 12), asleep: [] };
  for (let left = 3 + random.below(3); left > 0; left--) {
    const order = shuffled(correct, random);
    const side = order.slice(0, of(order.length >> 1, (order.length + 1) >> 1, random.below(order.length + 1)));
    if (hasTwins) for (const replica of traitors) yield betray({ type: "twin", replica, peers: side });
    if (random.below(2) === 0)
      for (const a of side)
        for (const b of order.slice(side.length)) yield { type: "link", between: [a, b], up: false };
    for (let bursts = 1 + random.below(3); bursts > 0; bursts--) {
      yield* requests(2 + random.below(4));
      const victims = shuffled([...nodes.keys()], random).slice(random.below(3));
      const rounds = 2 + random.below(7);
      if (random.below(3) === 0 || walk.excludes.includes("loss")) yield { type: "run", rounds, asleep: [] };
      else yield* unevenly(rounds, victims);
    }
    if (random.below(4) === 0) {
      const replica = of(...correct);
      yield { type: "crash", replica, records: 0 };
      yield { type: "restart", replica, compacts: of(true, false) };
    }
    if (random.below(3) > 0) yield { type: "partition", groups: of([], [[of(...correct)]]) };
    if (random.below(5) === 0) continue;

    if (corrupts)
      for (const replica of traitors) yield betray({ type: "corrupt", replica, peers: correct, share: of(0.3, 1) });
    const [before, leader] = [elected.length, elected.at(-1) ?? 0];
    const hasHints = random.below(4) > 0;
    for (let attempt = 0; attempt < maxAttempts && elected.length === before; attempt++) {
      if (hasHints && attempt === 0)
        for (const replica of nodes.keys()) yield { type: "peerDown", replica, peer: leader };
      else yield { type: "wait", time: 400 * millisecond };
      for (let round = 0; round < 6 && elected.length === before; round++)
        yield { type: "run", rounds: 1, asleep: hasHints ? [] : [leader] };
    }
    if (corrupts) for (const replica of traitors) yield betray({ type: "corrupt", replica, peers: [], share: 0 });
    yield { type: "run", rounds: of(1, 3, 8), asleep: [] };
  }
}
