/**
 * With `fastCommit=told`, a command leader that restarts may have lost a commit that it had acknowledged to its client.
 */
import { describe, expect, test } from "vitest";
import epaxos from "../../../protocols/epaxos/index.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { modes } from "../../../src/extras/fuzz/case.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import mixed from "../../../workloads/mixed/index.ts";
import { preAcceptAt, recordsOf, writeOf } from "./support.ts";
import { Stage } from "./stage.ts";
import { simulation } from "../../support/kinds.ts";
import { seedGroups } from "../../support/seeds.ts";
import { sampled } from "../../support/wide.ts";

const forgotten = (): Stage => {
  const stage = new Stage(3, "told");
  expect(stage.propose(0, [1], { peers: [1], until: "commit" })).toBe("0.1");
  expect(recordsOf(stage.cluster, 0).map(({ type }) => type)).toEqual(["preAccepted", "committed"]);
  stage.restart(0);
  expect(
    recordsOf(stage.cluster, 0)
      .map(({ type }) => type)
      .filter((type) => type !== "joined"),
  ).toEqual(["preAccepted"]);
  return stage;
};

describe("replica 0 of three commits on the fast path with replica 1, and crashes before the commit is durable or known", () => {
  test("replica 1 knows what was committed: the two finish it", () => {
    const stage = forgotten();
    expect(stage.finish([2])).toBe(null);
    expect(stage.cluster.executed(0)).toHaveLength(1);
  });

  test("they finish it as it was committed, though replica 0 had voted for less, and replica 1 knows of more since", () => {
    const stage = new Stage(3, "told");
    const { cluster } = stage;
    preAcceptAt(cluster, [1], { leader: 2, number: 1, command: writeOf(8, 1) });
    stage.propose(0, [1], { peers: [1], until: "commit" });
    expect(recordsOf(cluster, 0)).toMatchObject([
      { type: "preAccepted", deps: [0, 0, 0] },
      { type: "committed", deps: [0, 0, 1] },
    ]);
    stage.propose(1, [0], { peers: [], until: "preAccept" });
    stage.restart(0);
    expect(stage.finish([2])).toBe(null);
    expect(cluster.executed(0)).toHaveLength(3);
  });

  test("without replica 1 the outcome is unknown, so the command waits for it", () => {
    const stage = forgotten();
    // At replica 2, the no-ops in the later instances of replica 0 wait until 0.1 is known.
    expect(stage.finish([1])).toMatch(/^no progress at 0,2: /);
    expect(stage.finish()).toBe(null);
    expect(stage.cluster.executed(2)).toHaveLength(1);
  });
});

sampled(test, seedGroups(4, 20))(
  "under the faults of $name, no check fails as long as all replicas return in the end",
  simulation,
  ({ seeds }) => {
    const subject = {
      protocol: epaxos,
      options: parseOptions("epaxos", epaxos.options, new Map([["fastCommit", "told"]])),
      workload: mixed,
      workloadOptions: parseOptions("mixed", mixed.options, new Map()),
    };
    for (const seed of seeds) {
      for (const mode of modes)
        expect(runSeed(subject, seed, { mode }).findings, `fastCommit=told, seed ${seed}, ${mode}`).toEqual([]);
    }
  },
);
