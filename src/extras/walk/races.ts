/**
 * Draws a walk of the mode `steps` for protocols whose clients learn from votes. Requests race each other to the replicas, and are answered
 * while few messages pass between those. Then the leader is cut off, and the requests that follow show whether its successor has
 * kept the results.
 */
import type { ReplicaId } from "../../sdk/core/ids.ts";
import { shuffled, type Random } from "../../sdk/core/random.ts";
import type { Step } from "./step.ts";
import { quorumOf } from "./tolerance.ts";
import type { Walk } from "./walk.ts";

/** An election takes fewer rounds than this, unless it is disturbed. */
const maxRounds = 60;

export function* races(walk: Walk, random: Random): Generator<Step> {
  const { nodes, elected, settings } = walk;
  const quorum = quorumOf(settings.protocol, settings.options, nodes.length);
  for (let left = 2 + random.below(2); left > 0; left--) {
    yield { type: "partition", groups: [] };
    yield { type: "run", rounds: random.below(4) === 0 ? 2 : 12, asleep: [] };
    const leader = elected.at(-1) ?? 0;
    const followers = shuffled([...nodes.keys()], random).filter((replica) => replica !== leader);
    const [many, few] = [followers.slice(0, quorum), [leader, ...followers.slice(quorum)]];
    const remote = followers.filter(() => random.below(3) === 0);
    const loss = [0, 0, 0.1, 0.3][random.below(4)]!;
    const missesOf = (): ReplicaId[] =>
      [...nodes.keys()].filter((replica) => random.unit() < (remote.includes(replica) ? 0.8 : loss));
    const hasSlowDisks = random.below(8) === 0;

    for (let requests = 4 + random.below(12); requests > 0; requests--) {
      yield* request(walk, random, leader, missesOf(), !hasSlowDisks);
      const flight = walk.flights[0];
      if (flight !== undefined && random.below(8) === 0)
        yield { type: "message", from: flight.from, to: flight.to, place: 0 };
    }
    yield { type: "partition", groups: [few] };
    if (hasSlowDisks || random.below(4) === 0) for (const replica of many) yield* reboot(random, replica);

    // The old leader sleeps, so it does not resign, and still answers its clients.
    for (let round = 0, before = elected.length; round < maxRounds && elected.length === before; round++) {
      yield { type: "run", rounds: 1, asleep: few };
      if (walk.flights.length > 0 && random.below(3) === 0) yield* request(walk, random, leader, missesOf());
    }
    for (let requests = 4 + random.below(8); requests > 0; requests--) {
      yield* request(walk, random, elected.at(-1) ?? 0, []);
      yield { type: "run", rounds: 2, asleep: few };
    }
  }
}

/** Votes wait for the journal, so all disks usually sync afterwards. */
function* request(
  walk: Walk,
  random: Random,
  replica: ReplicaId,
  misses: readonly ReplicaId[],
  syncs = true,
): Generator<Step> {
  yield { type: "request", client: random.below(walk.clients.length), replica, misses };
  for (const { id, unsynced } of walk.nodes)
    if (syncs && unsynced > 0) yield { type: "sync", replica: id, records: unsynced };
}

function* reboot(random: Random, replica: ReplicaId): Generator<Step> {
  yield { type: "crash", replica, records: 0 };
  yield { type: "restart", replica, compacts: random.below(2) === 0 };
}
