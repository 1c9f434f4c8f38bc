import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { servicePlanOf } from "../../../src/extras/serve/plan/service.ts";

test.each([
  [undefined, "log"],
  ["lease", "lease"],
])("with --read-by %s, a chain serves reads by %s, because a lease relies on clocks", async (typed, kind) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-plan-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "cluster.yaml"), "{ name: lab, protocol: craq, replicas: ['127.0.0.1:7000'] }");
  const flags = { cluster: "cluster.yaml", set: [], timeout: "10s", listen: "127.0.0.1:7379", "read-by": typed };
  expect((await servicePlanOf(flags, folder)).readBy).toBe(kind);
});
