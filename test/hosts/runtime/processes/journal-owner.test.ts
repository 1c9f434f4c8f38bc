import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readCluster } from "../../../../src/bench/plan/cluster/cluster-file.ts";
import { loadProtocol } from "../../../../src/hosts/plugins/modules.ts";
import { fingerprintOf } from "../../../../src/hosts/runtime/processes/config.ts";
import { journalOwner } from "../../../../src/hosts/runtime/processes/journal-owner.ts";
import { simulation } from "../../../support/kinds.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-owner-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("a journal of 0.2.0 is recognised for a protocol by path that has got options since", simulation, async () => {
  const raft = new URL("../../../../protocols/raft/index.ts", import.meta.url).href;
  writeFileSync(
    join(folder, "mine.ts"),
    `import raft from ${JSON.stringify(raft)}; export default { ...raft, name: "mine" };`,
  );
  const file = join(folder, "cluster.yaml");
  writeFileSync(
    file,
    "{ name: lab, protocol: ./mine.ts, options: { heartbeat: 50 }, replicas: ['127.0.0.1:7000'], loads: ['127.0.0.1:7001'] }",
  );
  const config = await readCluster(file);
  const { isFormer } = journalOwner(config, await loadProtocol(config.protocol), 0);
  const { preVote, checkQuorum, ...then } = config.protocolOptions as Record<string, number>;
  expect([preVote, checkQuorum]).toEqual([true, true]);
  const fingerprint = (options: object): Uint8Array => fingerprintOf("0.2.0", "mine", options, config);
  expect(isFormer(fingerprint(then))).toBe(true);
  expect(isFormer(fingerprint({ ...then, heartbeat: 100 })), "the file sets it").toBe(false);
  expect(isFormer(fingerprint({ ...then, trim: 1 })), "not its default").toBe(false);
});
