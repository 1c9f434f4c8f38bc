/** Who answers, whom to ask, witnesses and registers in simulated runs, by the protocols that use them. */
import { replicaSetOf, second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { describe, expect, test } from "vitest";
import abd from "../../../protocols/abd/index.ts";
import chain from "../../../protocols/chain/index.ts";
import { checkLinearizability } from "../../../src/check/linearizability/check.ts";
import { kv } from "../../../src/check/linearizability/kv.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { Trace } from "../../../src/hosts/sim/trace.ts";
import { simulation } from "../../support/kinds.ts";

const short = { duration: second / 2, clientsPerSite: 1 };

/** The replicas that clients ask, and that answer them, once they have heard a direction. */
const partners = (run) => {
  const trace = new Trace(chain, 3);
  const outcome = simulateProtocol(chain, { ...short, ...run }, { trace });
  const sent = trace.events.filter(({ type, at }) => type === "sent" && at > second / 2);
  return {
    outcome,
    asked: new Set(sent.filter(({ lane }) => lane >= 3).map(({ to }) => to)),
    answering: new Set(sent.filter(({ to }) => to >= 3).map(({ lane }) => lane)),
  };
};

test("clients ask where they are directed, and another replica answers", () => {
  const { asked, answering } = partners({ options: { order: "1,2,0" } });
  expect([asked, answering]).toEqual([new Set([1]), new Set([0])]);
});

describe("a witness", () => {
  test("is never asked, and no checker misses its state", () => {
    // Local reads go to the nearest replica.
    const { outcome, asked } = partners({ options: { witnesses: "1", order: "1,0" }, mixed: {}, readBy: "local" });
    expect(asked).toEqual(new Set([0, 1]));
    expect(outcome).toMatchObject({ violations: [], undecided: ["leaders"], unknown: 0 });
  });

  test("that is not declared is missed", () => {
    const { violations } = simulateProtocol(
      { ...chain, witnesses: undefined },
      { ...short, options: { witnesses: "1" } },
    );
    expect(violations.map(({ check }) => check)).toContain("converged");
  });

  test("that executes fails the ledger", () => {
    const { violations } = simulateProtocol({ ...chain, witnesses: () => replicaSetOf([1]) }, short);
    expect(violations[0]).toMatchObject({ check: "ledger", detail: expect.stringContaining("a witness executes") });
  });
});

const isLinearizable = (operations) =>
  checkLinearizability(operations, kv, { clock: () => 0, deadline: 1, memory: 2 ** 28 }).linearizable;

test("registers: a write that is sent again may take effect twice, and the history has it twice", simulation, () => {
  // Its client goes on elsewhere; the first attempt gets its label when the replica wakes.
  const scenario = { name: "pause", steps: [{ at: 0, fault: { type: "pause", replica: 0, for: second / 2 } }] };
  const run = { mixed: { registers: "true", keys: "1", reads: "0.7" }, requestTimeout: second / 5, duration: second };
  const withoutAttempts = Array.from({ length: 20 }, (_, seed) => {
    const history = new RecordedHistory();
    simulateProtocol(abd, { ...run, seed, scenario }, { history });
    expect(isLinearizable(history.operations), `seed ${seed}`).toBe(true);
    return isLinearizable(history.operations.filter(({ returnedAt }) => returnedAt !== null));
  });
  expect(withoutAttempts).toContain(false);
});
