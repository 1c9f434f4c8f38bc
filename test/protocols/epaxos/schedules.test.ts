/**
 * Schedules of recoveries by chance: commands whose leaders are cut off in some phase, then majorities that come and
 * go, in which replicas recover what they know and are cut off as well. Nothing may contradict, all must
 * come to an end.
 */
import { createRandom, majorityOf, sizeOf, type Random, type ReplicaId } from "paxbench";
import { expect, test } from "vitest";
import type { Options } from "../../../protocols/epaxos/options.ts";
import { fastQuorumOf, readOf, recordsOf, writeOf } from "./support.ts";
import { Stage, type Name, type Phase, type Reach } from "./stage.ts";
import { seeds } from "../../support/tiers.ts";

const pick = <T>(random: Random, list: readonly T[]): T => list[random.below(list.length)]!;

const some = <T>(random: Random, list: readonly T[], size: number): T[] => {
  const rest = [...list];
  return Array.from({ length: size }, () => rest.splice(random.below(rest.length), 1)[0]!);
};

const others = (group: readonly ReplicaId[], self: ReplicaId): ReplicaId[] => group.filter((peer) => peer !== self);

/** What is wrong, with the schedule; null: nothing. */
const failureOf = (seed: number, replicas: number, fastCommit: Options["fastCommit"]): string | null => {
  const random = createRandom(seed, "schedule");
  const stage = new Stage(replicas, fastCommit);
  const everyone = [...stage.cluster.lives.keys()];
  const instances: { readonly name: Name; readonly leader: ReplicaId }[] = [];
  const knows = (replica: ReplicaId, name?: Name): boolean =>
    recordsOf(stage.cluster, replica).some(
      ({ type, leader, number }) => type !== "joined" && (name === undefined || `${leader}.${number}` === name),
    );
  /** Mostly without those that are `unlikely`. */
  const majority = (unlikely: (replica: ReplicaId) => boolean): ReplicaId[] => {
    const order = some(random, everyone, replicas);
    if (random.below(3) > 0) order.sort((a, b) => Number(unlikely(a)) - Number(unlikely(b)));
    return order.slice(0, majorityOf(replicas));
  };
  const reachOf = (peers: readonly ReplicaId[], phases: readonly Phase[]): Reach => ({
    peers,
    until: pick(random, phases),
    last: some(random, peers, pick(random, [0, 0, 1, peers.length])),
  });

  /** Leaders whose next PreAccepts overtake their journals. */
  const hasty = new Set<ReplicaId>();
  const makeHasty = (leader: ReplicaId): void => {
    const peers = others(everyone, leader);
    stage.propose(leader, peers, { peers }, writeOf(100 + leader, 100 + leader));
    hasty.add(leader);
  };

  const propose = (onlyWrites: boolean): void => {
    const inReach = majority((replica) => knows(replica));
    const leader = pick(random, inReach);
    const quorum = some(random, others(everyone, leader), sizeOf(fastQuorumOf(replicas, leader)) - 1);
    const outside = everyone.filter((replica) => !inReach.includes(replica));
    const mute = random.below(2) === 0 ? outside : [];
    const forgotten = hasty.has(leader) && random.below(2) === 0;
    const phases = forgotten
      ? (["preAccept"] as const)
      : hasty.size > 0
        ? (["accept", "commit"] as const)
        : (["preAccept", "accept"] as const);
    const reach = { ...reachOf(others(inReach, leader), phases), mute };
    const command = (onlyWrites || random.below(2) === 0 ? writeOf : readOf)(instances.length, 1);
    const name = stage.propose(leader, quorum, reach, command);
    instances.push({ leader, name });
    if (!forgotten) return;
    stage.forget(leader, name);
    hasty.delete(leader);
  };
  const recover = (inReach: readonly ReplicaId[]): void => {
    const { name } = pick(random, instances);
    const informed = inReach.filter((replica) => knows(replica, name));
    if (informed.length === 0) return;
    const replica = pick(random, informed);
    const phases = ["preAccept", "tryPreAccept", "accept", "commit", "commit"] as const;
    stage.recover(replica, name, reachOf(others(inReach, replica), phases));
  };
  const isLeader = (replica: ReplicaId): boolean => instances.some(({ leader }) => leader === replica);

  let failure: string | null = null;
  try {
    const onlyWrites = random.below(4) > 0;
    if (random.below(2) === 0) everyone.forEach(makeHasty);
    for (let commands = pick(random, [2, 2, 2, 3, 4]); commands > 0; commands--) propose(onlyWrites);
    for (let majorities = 1 + random.below(3); majorities > 0; majorities--) {
      if (random.below(4) === 0) stage.restart(...some(random, everyone, 1 + random.below(replicas)));
      const inReach = majority(majorities > 1 ? isLeader : () => false);
      for (let recoveries = 1 + random.below(3); recoveries > 0; recoveries--) recover(inReach);
    }
    const tolerated = Math.floor((replicas - 1) / 2);
    const order = some(random, everyone, replicas).sort((a, b) => Number(isLeader(b)) - Number(isLeader(a)));
    const without = stage.finish(order.slice(0, tolerated));
    // Those that are down may be the only ones to know what a restarted leader had committed.
    failure = (fastCommit === "told" && without?.startsWith("no progress") === true ? null : without) ?? stage.finish();
  } catch (error) {
    failure = (error as Error).message;
  }
  return failure && `seed ${seed}, ${replicas} replicas: ${failure}\n${stage.calls.join("\n")}`;
};

test.each([
  [5, "told"],
  [7, "told"],
  [5, "durable"],
  [7, "durable"],
] as const)("%i replicas, fast-path commits %s", (replicas, fastCommit) => {
  for (const seed of seeds(8, 200)) expect(failureOf(seed, replicas, fastCommit)).toBe(null);
});
