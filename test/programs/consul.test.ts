/** The adapter of the manual, against Consul itself. */
// @module-tag wide
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runsOf, withFaults } from "./support.ts";

const consul = fileURLToPath(new URL("../../docs/examples/consul.ts", import.meta.url));

test("it stands beside a protocol and etcd, under the same checks", async () => {
  const checks = { linearizable: true, converged: true };
  expect(await runsOf(`-p raft,etcd,${consul} --workload mixed --clients 2 --duration 1s --history`)).toMatchObject([
    { protocol: "raft", external: false, checks },
    { protocol: "etcd", external: true, checks: { ...checks, reads: true } },
    { protocol: "consul", external: true, checks },
  ]);
});

test("it bears kill -9, restarts and a pause", async () => {
  expect(await runsOf(`-p ${consul} ${withFaults}`)).toMatchObject([
    { checks: { linearizable: true }, faults: { injected: { crash: 2 } } },
  ]);
});
