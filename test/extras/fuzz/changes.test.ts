/** Members that change in runs under random faults, in both modes. */
import { describe, expect, test } from "vitest";
import { wantedMembers } from "../../../src/sdk/core/command.ts";
import type { ReplicaId } from "../../../src/sdk/core/ids.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import type { Fault } from "../../../src/cluster/faults/scenario.ts";
import { caseOf, type FuzzCase } from "../../../src/extras/fuzz/case.ts";
import { runCase, type Subject } from "../../../src/extras/fuzz/run-case.ts";
import { walkSeed } from "../../../src/extras/fuzz/walked.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { simulation } from "../../support/kinds.ts";

const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));
const protocol = await loadProtocol(resolvePlugin("protocol", "raft", "."));
const subject: Subject = {
  protocol,
  options: parseOptions<object>("raft", protocol.options, new Map()),
  workload,
  workloadOptions: parseOptions<object>("mixed", workload.options, new Map()),
};

const cases = Array.from({ length: 600 }, (_, seed) => caseOf(seed, { changesMembers: true }));
const changing = cases.filter(({ spares = 0 }) => spares > 0);

/** Each set of members that may be in force; a word counts for the member that would leave the fewest. */
const configurationsOf = ({ replicas, spares = 0, steps }: FuzzCase): ReadonlySet<ReplicaId>[] => {
  const all: ReadonlySet<ReplicaId>[] = [new Set(Array.from({ length: replicas - spares }, (_, id) => id))];
  for (const { fault } of steps) {
    if (fault.type === "members") all.push(new Set(fault.members));
    if (fault.type !== "replace") continue;
    const [, ...others] = all.at(-1)!;
    all.push(new Set([...others, fault.new]));
  }
  return all;
};

describe("a case", () => {
  test("changes members in half of all runs, and is drawn as ever in the others", () => {
    expect(changing.length).toBeGreaterThan(200);
    expect(changing.length).toBeLessThan(400);
    for (const drawn of cases.filter((each) => !changing.includes(each))) expect(drawn).toEqual(caseOf(drawn.seed));
  });

  test("has all kinds of changes, and other faults with them", () => {
    const seen = { more: 0, fewer: 0, others: 0, leader: 0, together: 0 };
    for (const drawn of changing) {
      const sets = configurationsOf(drawn);
      for (const [i, to] of sets.slice(1).entries()) {
        const from = sets[i]!;
        if (to.size > from.size) seen.more++;
        if (to.size < from.size) seen.fewer++;
        if ([...to].filter((id) => !from.has(id)).length > 1) seen.others++;
      }
      const types = new Set<Fault["type"]>(drawn.faults.map(({ fault }) => fault.type));
      if (types.has("replace")) seen.leader++;
      if ((types.has("members") || types.has("replace")) && types.has("crash")) seen.together++;
    }
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(30);
  });

  test("lets a replica crash for good only where each set of members can do without one", () => {
    const lasting = changing.filter(({ steps }) => steps.at(-1)!.fault.type === "crash");
    expect(lasting.length).toBeGreaterThan(5);
    for (const drawn of lasting)
      for (const members of configurationsOf(drawn)) expect(members.size, `seed ${drawn.seed}`).toBeGreaterThan(2);
  });

  test("says so when a change is never answered", simulation, () => {
    const deaf: Subject = {
      ...subject,
      protocol: {
        ...protocol,
        create: (env, effects, options) => {
          const replica = protocol.create(env, effects, options);
          const take = replica.onRequest.bind(replica);
          replica.onRequest = (command) => (wantedMembers(command) !== null ? effects.reject(command) : take(command));
          return replica;
        },
      },
    };
    const drawn = changing.find(
      ({ steps }) => steps.at(-1)!.fault.type === "heal" && configurationsOf({ ...cases[0]!, steps }).length > 1,
    )!;
    expect(runCase(subject, drawn).findings).toEqual([]);
    expect(runCase(deaf, drawn).findings).toMatchObject([
      {
        kind: "liveness",
        detail: expect.stringMatching(/^the change of members from [\d, ]+ to [\d, ]+ had not completed/) as string,
      },
    ]);
  });
});

describe("a walk", () => {
  test("changes members where the protocol can do that, and is drawn as ever where it cannot", simulation, () => {
    let changes = 0;
    for (let seed = 1; seed <= 10; seed++) {
      const { walk, faults, findings } = walkSeed(subject, seed, { changesMembers: true });
      expect(findings).toEqual([]);
      changes += faults.members ?? 0;
      expect(walk!.steps.some(({ type }) => type === "change")).toBe((walk!.spares ?? 0) > 0);
      expect(walkSeed(subject, seed, {}).faults.members).toBeUndefined();
    }
    expect(changes).toBeGreaterThan(50);
  });
});
