/** A replica restored from its compacted journal is the one that was restored from the whole of it. */
// @module-tag simulation
import { afterAll, describe, expect, test } from "vitest";
import { instanceKey } from "paxbench";
import { parseOptions } from "../../src/sdk/core/option.ts";
import { caseOf } from "../../src/extras/fuzz/case.ts";
import { runCase } from "../../src/extras/fuzz/run-case.ts";
import { listPlugins, loadProtocol, loadWorkload, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { createRandom } from "../../src/sdk/core/random.ts";
import { compactedWithin, observed, relived, type Life } from "../support/lives.ts";
import { seedGroups, seeds } from "../support/seeds.ts";
import { sampled } from "../support/wide.ts";

const all = await Promise.all(
  listPlugins("protocol").map((name) => loadProtocol(resolvePlugin("protocol", name, "."))),
);
/** A Byzantine protocol compares snapshots by their digests, and a replay has made-up ones. `fuzz` tests its compaction. */
const protocols = all.filter((protocol) => protocol.byzantineFaults === undefined);
const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));

/**
 * The whole journal of EPaxos remembers the seq of a vote that a later record lowered, and new commands begin above it.
 * The compacted journal does not. Either is correct, so the comparison gives such a vote its later seq.
 */
const withFinalSeqs = (journal) => {
  const lowest = new Map<string, number>();
  const lowered = (record) => {
    if (record.seq === undefined) return record;
    const instance = `${record.leader}.${record.number}`;
    lowest.set(instance, Math.min(record.seq, lowest.get(instance) ?? Infinity));
    return { ...record, seq: lowest.get(instance) };
  };
  return journal.toReversed().map(lowered).toReversed();
};

/**
 * Returns the records that a protocol would journal with its next report of progress. A compacted journal has their contents in its
 * snapshot, or in its last record.
 */
const lastOf = (name, compacted) => {
  const snapshot = compacted.find(({ type }) => type === "snapshot");
  if (name === "chain" || name === "craq") return [{ type: "executed", upTo: snapshot?.upTo ?? 0 }];
  if (name === "swiftpaxos") return compacted.filter(({ type }) => type === "executed");
  if (name === "curp") return [compacted[compacted.findIndex(({ type }) => type === "reported") - 1]];
  if (name !== "tempo") return [compacted.at(-1)];
  const keys = snapshot.executed.flatMap(({ leader, first, last }) =>
    Array.from({ length: last - first + 1 }, (_, i) => instanceKey(leader, first + i)),
  );
  return [{ type: "executedInOrder", keys }, compacted.at(-1)];
};

describe.each(protocols.map((protocol) => ({ name: protocol.name, protocol })))("$name", ({ name, protocol }) => {
  const options = parseOptions<object>(name, protocol.options, new Map([["trim", "1"]]));
  const workloadOptions = parseOptions<object>(
    "mixed",
    workload.options,
    new Map([["registers", String(protocol.registers === true)]]),
  );

  // Both tests use the first seeds.
  const known = new Map<number, Life[]>();
  afterAll(() => known.clear());
  const livesOf = (seed: number): Life[] =>
    known.getOrInsertComputed(seed, () => {
      const lives: Life[] = [];
      runCase({ protocol: observed(protocol, lives), options, workload, workloadOptions }, caseOf(seed));
      return lives;
    });

  sampled(test, seedGroups(4, 12, name === "epaxos" ? [208] : []))(
    "under random faults of $name: every incarnation after the first behaves the same on its compacted journal",
    ({ seeds }) => {
      let restarts = 0;
      for (const seed of seeds) {
        for (const life of livesOf(seed).filter(({ journal }) => journal.length > 0)) {
          restarts++;
          const journal = name === "epaxos" ? withFinalSeqs(life.journal) : life.journal;
          const whole = relived(protocol, options, life, seed, journal);
          expect(relived(protocol, options, life, seed, whole.compacted), `seed ${seed}, ${life.name}`).toEqual(whole);
        }
      }
      expect(restarts).toBeGreaterThanOrEqual(seeds.length / 2);
    },
  );

  test.runIf(protocol.snapshots === true)(
    "under random faults: a journal that is compacted at any time says the same, and the replica does",
    () => {
      let compactions = 0;
      for (const seed of seeds(4)) {
        for (const life of livesOf(seed)) {
          const random = createRandom(seed, `compactions of ${life.name}`);
          const isDue = (): boolean => random.below(100) === 0 && ++compactions > 0;
          const whole = compactedWithin(protocol, options, life, seed, () => false);
          const short = compactedWithin(protocol, options, life, seed, isDue);
          expect(short.done, `seed ${seed}, ${life.name}`).toEqual(whole.done);
          const last = lastOf(name, whole.compacted);
          const journals = [[...whole.journal, ...last], [...short.journal, ...last], whole.compacted];
          const [next, ...others] = journals.map((journal) =>
            relived(protocol, options, { ...life, inputs: [] }, seed, journal),
          );
          for (const other of others) expect(other, `seed ${seed}, ${life.name}`).toEqual(next);
        }
      }
      expect(compactions).toBeGreaterThan(40);
    },
  );
});
