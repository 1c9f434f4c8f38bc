/** The service under `fuzz`, and the checker of its answers. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { caseText, readCase } from "../../../src/extras/fuzz/case-file.ts";
import { firstReplicas } from "../../../src/sdk/core/ids.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { modes } from "../../../src/extras/fuzz/case.ts";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { ServiceHistory } from "../../../src/extras/fuzz/service-checker.ts";
import { limitsFor } from "../../../src/extras/fuzz/sizes.ts";
import { trace } from "../../../src/extras/fuzz/task.ts";
import { timedCaseOf } from "../../../src/extras/fuzz/timed.ts";
import { encode } from "../../../src/sdk/core/codec.ts";
import { call, serviceKey } from "../../../src/cluster/machines/service/calls.ts";
import { ServiceState } from "../../../src/cluster/machines/service/state.ts";
import { listPlugins, loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { Coverage } from "../../../src/hosts/sim/coverage.ts";
import { seedGroups } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { raftAndEPaxos, sampled } from "../../support/wide.ts";

const workloadUrl = resolvePlugin("workload", "mixed", ".");
const workload = await loadWorkload(workloadUrl);

const subjectOf = async (name: string) => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const options = parseOptions(name, protocol.options, new Map());
  const registers = new Map([["registers", String(protocol.registers === true)]]);
  return { protocol, options, workload, workloadOptions: parseOptions("mixed", workload.options, registers) };
};

test("some seeds have the service, and it changes none of their other draws", async () => {
  const [raft, abd] = [await subjectOf("raft"), await subjectOf("abd")];
  const cases = Array.from({ length: 30 }, (_, seed) => timedCaseOf(raft, seed, {}));
  expect(new Set(cases.map(({ service }) => service === undefined)).size).toBe(2);
  for (const drawn of cases)
    expect(timedCaseOf(raft, drawn.seed, { service: false })).toEqual({
      ...drawn,
      service: undefined,
      etcd: undefined,
    });
  expect(timedCaseOf(abd, 1, { service: true }).service).toBeUndefined();
});

sampled(describe, listPlugins("protocol"), raftAndEPaxos)("the service passes on %s", simulation, (name) => {
  sampled(test, seedGroups(3, 5))("with $name", async (group) => {
    const subject = await subjectOf(name);
    const limits = limitsFor(subject.protocol, subject.options);
    for (const seed of group.seeds)
      for (const mode of modes)
        expect(runSeed(subject, seed, { ...limits, mode, service: true }).findings, `${mode} ${seed}`).toEqual([]);
  });
});

test.each(modes)("a stored case of the mode %s replays its calls of the service", simulation, async (mode) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-service-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const subject = {
    ...(await subjectOf("raft")),
    protocol: resolvePlugin("protocol", "raft", "."),
    workload: workloadUrl,
  };
  const first = await trace({ subject, seed: 1, limits: { mode, service: true, replicas: 3, commands: 10 } });
  writeFileSync(join(folder, "case.json"), caseText({ protocol: "raft", workload: "mixed", set: [] }, first));
  const again = await trace({ subject, seed: 1, limits: { mode }, kept: readCase(join(folder, "case.json")).kept });
  expect(JSON.stringify(first.run.events)).toMatch(/service call/);
  expect(JSON.stringify(first.run.events)).toMatch(/"etcd /);
  expect(again.run.events).toEqual(first.run.events);
});

test(
  "a case without calls of etcd's API, as earlier versions stored it, replays without them",
  simulation,
  async () => {
    const raft = await subjectOf("raft");
    const subject = { ...raft, protocol: resolvePlugin("protocol", "raft", "."), workload: workloadUrl };
    const limits = { mode: "time", service: true, replicas: 3, commands: 10 } as const;
    const seed = [1, 2, 3, 4, 5].find((each) => timedCaseOf(raft, each, limits).etcd !== undefined);
    const { kept, run } = await trace({ subject, seed, limits });
    const earlier = await trace({ subject, seed, limits, kept: { run: { ...kept.run, etcd: undefined } } });
    expect([run, earlier.run].map(({ events }) => JSON.stringify(events).includes("etcd "))).toEqual([true, false]);
  },
);

const increment = (idempotency = null) =>
  encode(call, { idempotency, conditions: [], steps: [{ type: "increment", key: "n", by: "1" }] });
const newHistory = () => new ServiceHistory(new Coverage(firstReplicas(3)), "log");
const begin = (history, client, value) => history.called(client, { type: "swap", key: serviceKey, value }, 0);
const end = (history, client, value) => history.returned(client, { ok: true, value }, 0);

describe("the checker of the service's answers", () => {
  test("accepts concurrent answers in any order, and a retry from the cache", () => {
    const [history, state, calls] = [
      newHistory(),
      new ServiceState(),
      [increment({ key: "i", digest: "d" }), increment()],
    ];
    const answers = [...calls, calls[0]].map((value, client) => (begin(history, client, value), state.execute(value)));
    for (const client of [2, 1, 0]) end(history, client, answers[client]);
    expect(history.findings()).toEqual([]);
  });

  test("finds a call that took effect twice, unless an open call explains the revision", () => {
    const [history, state] = [newHistory(), new ServiceState()];
    for (const client of [0, 1]) begin(history, client, increment());
    state.execute(increment());
    end(history, 0, state.execute(increment()));
    expect(history.findings()).toEqual([]);
    history.failed(1, 0);
    expect(history.findings()).toMatchObject([{ kind: "linearizable", detail: expect.stringContaining("lead to") }]);
  });

  test("finds an answer that is older than one before its request", () => {
    const [history, state] = [newHistory(), new ServiceState()];
    const [first, second] = [state.execute(increment()), state.execute(increment())];
    for (const [client, value] of [second, first].entries()) {
      begin(history, client, increment());
      end(history, client, value);
    }
    expect(history.findings()[0].detail).toContain("got revision 1, but revision 2 was shown before");
  });
});
