/** The adapter of the manual, against Consul itself. */
// @module-tag wide
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import adapter from "../../docs/examples/consul.ts";
import { localMembers } from "../../src/hosts/external/members.ts";
import { startPrograms } from "../../src/hosts/external/programs.ts";
import { installed } from "../../src/hosts/external/find.ts";
import { folderWith } from "../support/saved.ts";
import { run, runsOf, withFaults } from "./support.ts";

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

test("a write that it denies ends the run", async () => {
  const [member] = await localMembers(adapter.program, installed(adapter), 1, folderWith());
  const acl = 'primary_datacenter = "dc1", acl { enabled = true, default_policy = "deny" }';
  const programs = startPrograms([{ ...member, args: [...member.args, "-hcl", acl] }], () => {});
  onTestFinished(() => programs.end());
  const put = async (path, body = {}, headers = {}) => {
    const response = await fetch(`${member.endpoint}/v1/acl/${path}`, {
      method: "PUT",
      body: JSON.stringify(body),
      headers,
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  };
  const { SecretID } = await vi.waitFor(() => put("bootstrap"), { timeout: 60_000, interval: 250 });
  const token = { "X-Consul-Token": SecretID };
  await put(
    "policy",
    { Name: "reader", Rules: 'key_prefix "" { policy = "read" } agent_prefix "" { policy = "read" }' },
    token,
  );
  await put("token/00000000-0000-0000-0000-000000000002", { Policies: [{ Name: "reader" }] }, token);
  const { code, stderr } = await run(`-p ${consul} --endpoints ${member.endpoint} --set reads=0.5`);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/^paxbench: .*Permission denied.*\n$/)]);
});
