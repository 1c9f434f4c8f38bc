import { expect, test } from "vitest";
import { launcher, runNode } from "../support/command.ts";
import { folderWith } from "../support/saved.ts";

const greedy = `
import workload from ${JSON.stringify(new URL("../../workloads/one-key/index.ts", import.meta.url))};
import { isMainThread } from "node:worker_threads";
for (const kept = []; !isMainThread; ) kept.push(new Array(1000).fill(0));
export default workload;
`;

test("a simulation that fills its heap gets a remedy, and no stack", async () => {
  const words = "run -p raft --transport sim --workload ./greedy.mjs --no-report --quiet".split(" ");
  const { code, stderr } = await runNode(
    ["--max-old-space-size=128", launcher, ...words],
    folderWith({ "greedy.mjs": greedy }),
  );
  expect(stderr).toMatch(/raft: out of memory; .*--max-old-space-size.*\nreplay: /);
  expect(code).toBe(1);
});
