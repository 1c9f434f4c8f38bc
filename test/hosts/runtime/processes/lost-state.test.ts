/** The wording of the refusals. lost-state.system.test.ts follows their advice. */
import { test } from "vitest";
import { capabilitiesOf } from "../../../../src/sdk/core/capabilities.ts";
import { UsageError } from "../../../../src/sdk/core/errors.ts";
import { readCluster } from "../../../../src/bench/plan/cluster/cluster-file.ts";
import { loadProtocol } from "../../../../src/hosts/plugins/modules.ts";
import { conflictLine } from "../../../../src/hosts/runtime/processes/lost-state.ts";
import { expectUsageError } from "../../../support/refusal.ts";
import { saved } from "../../../support/saved.ts";

const addresses = (first: number, count: number) => Array.from({ length: count }, (_, id) => `127.0.0.1:${first + id}`);
const partitioned = { partitions: 2, manager: { replicas: addresses(7100, 4), spares: 1 } };
const inMemory = { durability: "none" };
const [spare, doubt] = [{ spare: 3 }, { kind: "lostOrPeerStale", peer: 3, standing: "unknown" }];
const dismissed = { kind: "staleOrPeersLost" };

test.each([
  ["with a spare", {}, 1, spare, "replace 1 3"],
  ["without a spare", {}, 1, {}, "snapshot restore"],
  ["of a service", { name: "serve-raft" }, 1, {}, "a port that its clients do not know"],
  ["after it was replaced", {}, 1, { standing: "outsider" }, "Leave it stopped"],
  ["if the peer does not know the members", {}, 1, { standing: "unknown" }, "no longer a member"],
  ["with fixed members", { protocol: "mencius", spares: 0 }, 1, { standing: "unknown" }, "snapshot restore"],
  ["with registers", { protocol: "abd", spares: 0 }, 1, {}, "copies of all folders"],
  ["with partitions", partitioned, 1, {}, "copies of all folders"],
  ["with partitions and a spare", partitioned, 1, spare, "--partition P replace 1 3"],
  ["of a manager", partitioned, 5, spare, "--manager replace 1 3"],
  ["in memory", inMemory, 1, {}, "snapshot restore"],
  ["in memory with a spare", inMemory, 1, spare, "replace 1 3"],
  ["in memory with partitions", { ...inMemory, ...partitioned }, 1, {}, "empties the store"],
  ["if the peer may be stale", {}, 1, doubt, "cannot tell"],
  ["if it waits for a spare that may be stale", {}, 1, { ...doubt, reaction: "waits" }, "waits"],
  ["if it serves beside such a spare", {}, 1, { ...doubt, reaction: "continues" }, "keeps running"],
  ["of a former spare that waits", {}, 3, { ...dismissed, reaction: "waits" }, "stop this spare"],
  ["of a former spare", {}, 3, dismissed, "--id 3"],
  ["of a former spare in memory", inMemory, 3, dismissed, "cannot tell"],
  ["of a former spare with partitions", partitioned, 3, dismissed, "copies of all folders"],
])("the refusal %s", async (_, given, self, conflict, advice) => {
  const cluster = { name: "lab", protocol: "raft", replicas: addresses(7000, 4), spares: 1, ...given };
  const config = await readCluster(saved(JSON.stringify(cluster), "cluster.yaml"));
  const capabilities = capabilitiesOf(await loadProtocol(config.protocol));
  const whole = { kind: "lost", reaction: "stops", peer: 0, standing: "member", spare: null, ...conflict };
  const error = new UsageError(conflictLine(config, capabilities, self, whole, "--cluster cluster.yaml"));
  await expectUsageError(() => error, advice);
});
