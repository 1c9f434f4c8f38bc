/**
 * Interfering commands whose leaders have crashed. Recovery must not commit two of them without a dependency between
 * them, or let them wait for each other forever.
 */
import { noop, replicaSetOf, type ReplicaId } from "paxbench";
import { describe, expect, test } from "vitest";
import { commitAt, depsOf, preAcceptAt, readOf, writeOf } from "./support.ts";
import { Stage, type Phase } from "./stage.ts";
import { simulation } from "../../support/kinds.ts";

/** This is the key of the stage's default command. */
const key = 1;

/**
 * The last replica leads x, and replica 0 leads y. In x's fast quorum only the `informed` hear of x, and the
 * `strangers` are outside it. The replicas in `away` later reach only replica 0.
 */
const casts = [
  { replicas: 5, informed: [1], strangers: [2, 3], away: [] },
  { replicas: 7, informed: [1, 2], strangers: [3, 4], away: [5] },
] as const;

interface Way {
  /** How y comes to depend on x at the replicas that the recovery of x asks. */
  readonly what: string;
  /** y's leader asks the strangers later than its fast quorum. */
  readonly late: boolean;
  /** The last phase of the first recovery of y, and whether it reaches any replica. */
  readonly until: Phase;
  readonly reaches: boolean;
}

describe("a rival's first attributes are found again, though later it was", () => {
  test.each<Way>([
    { what: "voted for in a later ballot", late: false, until: "preAccept", reaches: true },
    { what: "accepted in a later ballot", late: false, until: "accept", reaches: false },
    { what: "tried by TryPreAccept", late: true, until: "tryPreAccept", reaches: true },
  ])("$what", simulation, ({ late, until, reaches }) => {
    for (const { replicas, informed, strangers, away } of casts) {
      for (const restarts of [false, true]) {
        const stage = new Stage(replicas);
        const { incarnations } = stage.cluster;
        const last = replicas - 1;
        const [first, second] = strangers;
        const rest = (): void => void (restarts && stage.restart(...incarnations.keys()));
        const x = stage.propose(last, [0, ...informed, ...away], { peers: [], until: "preAccept", last: informed });
        rest();
        // Replica 0 accepts y without x, because the replies that name x are lost. No other replica accepts it.
        const quorum: readonly ReplicaId[] = [...informed, ...away, late ? last : first];
        const mute = late ? informed : [1];
        const y = stage.propose(0, quorum, { peers: [...strangers, ...away], mute, until: "accept" });
        const accepted = incarnations[0]!.journal.findLast(({ type }) => type === "accepted");
        expect(accepted).toMatchObject({ leader: 0, deps: depsOf(replicas) });
        rest();
        const peers = [...informed, ...strangers].filter((replica) => replica !== 1);
        stage.recover(1, y, { peers, until, last: reaches ? peers : [] });
        rest();
        stage.recover(1, x, { peers, until: "commit" });
        rest();
        stage.recover(first, y, { peers: [0, second, ...away], until: "commit" });
        expect(stage.finish([...informed, last])).toBe(null);
        expect(stage.finish()).toBe(null);
        // A no-op may replace x, whose leader does not propose it again after a restart.
        expect(stage.cluster.executed(0).length).toBeGreaterThanOrEqual(restarts ? 1 : 2);
        for (const replica of incarnations.keys())
          expect(stage.cluster.executed(replica)).toEqual(stage.cluster.executed(0));
      }
    }
  });
});

test("four commands that depend on each other in a cycle do not wait forever", () => {
  const stage = new Stage(5);
  const { cluster } = stage;
  // Reads do not interfere. Both leaders ask one replica more than their fast quorums about their second command.
  const write0 = { leader: 0, number: 1, command: writeOf(0, key), quorum: replicaSetOf([0, 1, 3]) };
  const write1 = { leader: 1, number: 1, command: writeOf(1, key), quorum: replicaSetOf([0, 1, 2]) };
  const read0 = { leader: 0, number: 2, command: readOf(2, key), deps: { 0: 1 }, quorum: replicaSetOf([0, 1, 4]) };
  const read1 = { ...write1, number: 2, command: readOf(3, key), seq: 9, deps: { 1: 1 } };
  for (const known of [read0, write1, read1]) preAcceptAt(cluster, [2], known);
  for (const known of [read1, write0]) preAcceptAt(cluster, [3], known);
  preAcceptAt(cluster, [4], read0);
  stage.recover(3, "0.1", { peers: [2, 4] });
  stage.recover(2, "1.1", { peers: [3, 4] });
  expect(stage.finish([0, 1])).toBe(null);
  for (const replica of [2, 3, 4]) expect(cluster.executed(replica)).toHaveLength(4);
});

test("a command leader that restarts knows its command, though a no-op has taken its instance", simulation, () => {
  const stage = new Stage(5);
  const { cluster } = stage;
  const command = writeOf(0, key);
  stage.propose(2, [3, 4], { peers: [], until: "preAccept" }, command);
  // Replicas 0, 1 and 3 have made a no-op of 2.1. Replica 2 hears of it without a majority in reach, and rejects the
  // command. Replica 4 hears of the command alone, and late.
  for (const peer of [0, 1, 3, 4]) cluster.link(2, peer, false);
  commitAt(cluster, [0, 1, 2, 3], { leader: 2, number: 1, command: noop, seq: 0 });
  expect(cluster.incarnations[2]!.rejected).toHaveLength(1);
  preAcceptAt(cluster, [4], { leader: 2, number: 1, command });
  stage.restart(2);
  const next = stage.propose(0, [1, 2], { peers: [1, 2], until: "commit" });
  stage.recover(1, next, { peers: [3, 4] });
  expect(stage.finish([0, 2])).toBe(null);
  expect(stage.finish()).toBe(null);
});
