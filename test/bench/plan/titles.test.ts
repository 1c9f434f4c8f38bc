import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { flagsOf } from "../../support/flags.ts";
import { folderWith } from "../../support/saved.ts";

/** Returns a module that is a built-in plug-in with other fields. */
const changed = (path: string, fields: object): string =>
  `import base from "${new URL(`../../../${path}/index.ts`, import.meta.url).href}";
export default { ...base, ...${JSON.stringify(fields)} };`;

test("the titles of plug-ins lose their control characters, which would break terminals and figures", async () => {
  const folder = folderWith({
    "protocol.mjs": changed("protocols/raft", { name: "mine", title: "My\u001bRaft" }),
    "workload.mjs": changed("workloads/ycsb", { name: "titled", titles: { mix: { a: "one\u001bhot\nkey" } } }),
  });
  const flags = flagsOf({ protocol: ["./protocol.mjs"], workload: "./workload.mjs", set: ["mix=a"] });
  const { protocols, workload } = await planOf(flags, folder);
  expect([protocols[0]!.title, workload.titles]).toEqual(["My Raft", { mix: "one hot key" }]);
});
