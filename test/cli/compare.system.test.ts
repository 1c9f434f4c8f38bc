import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunResult } from "../../src/bench/result/result.ts";
import { decidedBy, resultOf, run } from "../report/fixture.ts";
import { around, pairedRuns } from "../report/live-runs.ts";
import { runCommand } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-compare-"));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (words: string) => runCommand(words.split(" "), folder);

const leave = (name: string, text: string): void => {
  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, "result.json"), text);
};

const repeats = (factor: number): RunResult[] =>
  [1000, 1010, 990].map((ops, repeat) => run(0, { repeat, throughputOpsPerSec: ops * factor }));

beforeAll(() => {
  leave("slow", JSON.stringify(resultOf(...repeats(1))));
  leave("fast", JSON.stringify(resultOf(...repeats(1.5))));
  leave("once", JSON.stringify(resultOf(run(0))));
  const tuned: Partial<RunResult> = {
    options: { ...run(0).options, think: 200 },
    nonDefault: { think: 200 },
    limit: { by: "generator", detail: "busy" },
  };
  leave("tuned", JSON.stringify(resultOf(run(0, tuned))));
  leave("other", JSON.stringify(resultOf(run(3, { clientsPerSite: 20 }))));
  const broken = run(2, { violations: [{ check: "ledger", detail: "key hot" }] });
  leave("three", JSON.stringify(resultOf(run(0), run(1), broken)));
  leave("leased", JSON.stringify(resultOf(run(1, { readBy: "lease", ownReads: true }))));
  leave("cut", JSON.stringify(resultOf(run(0))).slice(0, 300));
  leave("old", JSON.stringify({ schema: "paxbench.result/0", runs: [] }));
  leave("holed", JSON.stringify(resultOf({ ...run(0), throughputOpsPerSec: "much" as unknown as number }), null, 2));
  mkdirSync(join(folder, "empty"));
});

describe("paxbench compare", () => {
  it("exits with 3 for a run without any reply, as that run does", async () => {
    const flags = "--sites us-east-1,eu-west-1,ap-northeast-1 --transport sim --set timeoutScale=0.02 --clients 1";
    expect((await paxbench(`run -p raft ${flags} --duration 1s --no-report --out silent`)).code).toBe(3);
    expect((await paxbench("compare silent silent")).code).toBe(3);
  });

  it("says that the replies of a run stopped for good, and that run exits with 3", async () => {
    writeFileSync(
      join(folder, "hangs.mjs"),
      `import raft from "${new URL("../../protocols/raft/index.ts", import.meta.url).href}";
      const create = (...parts) => {
        const replica = raft.create(...parts);
        let left = 5;
        const take = replica.onRequest.bind(replica);
        return Object.assign(replica, { onRequest: (...request) => void (left-- > 0 && take(...request)) });
      };
      export default { ...raft, name: "hangs", create };`,
    );
    const flags = "--transport sim --topology even-20ms --clients 1 --warmup 0s --duration 2s --no-report";
    const stopped = expect.stringContaining("The replies stopped for good");
    expect(await paxbench(`run -p ./hangs.mjs ${flags} --out hung`)).toMatchObject({ code: 3, stdout: stopped });
    expect(await paxbench("compare hung hung")).toMatchObject({ stdout: stopped });
  });

  it("shows ratio, interval and verdict", async () => {
    const { code, stdout } = await paxbench("compare slow fast");
    expect(code).toBe(0);
    expect(stdout).toMatch(/^Protocol A\nsimulated .* world .*\n3 runs of A and 3 of B$/m);
    expect(stdout).toMatch(/^throughput, ops\/s +1,000 +1,500 +1\.500 +1\.4\d+ … 1\.5\d+ +B is better$/m);
    expect(stdout).toMatch(/^pooled response\.p50, ms .*1\.000 … 1\.000 +the same$/m);
    const json = JSON.parse((await paxbench("compare slow fast/result.json --json")).stdout) as {
      schema: string;
      points: unknown[];
    };
    expect([json.schema, json.points.length]).toEqual(["paxbench.comparison/1", 1]);
  });

  it("names the options in which the results differ, and keeps their caveats", async () => {
    const { stdout } = await paxbench("compare once tuned");
    expect(stdout).toMatch(/^options differ: think is (0|not set) in A, 200 in B$/m);
    expect(stdout).toMatch(/^simulated: /m);
    expect(stdout).toMatch(/^! .*not saturated \(B\)\. Use /m);
  });

  it("compares two protocols of one result, and shows a failed check", async () => {
    const { code, stdout } = await paxbench("compare -p protocol-0,protocol-2 three");
    expect(code).toBe(0);
    expect(stdout).toMatch(/^Protocol A and Protocol C\n/);
    expect(stdout).toMatch(/^ +protocol-0 +protocol-2 +protocol-2 \/ protocol-0 /m);
    expect(stdout).toMatch(/^throughput, ops\/s +12,345 +7,716 +0\.625 /m);
    expect(stdout).toMatch(/^siteMean\.p50, ms .* 1\.600 /m);
    expect(stdout).toMatch(/^✗ checks failed in protocol-2: same order/m);
  });

  it("uses the pairs of one result, but not those of two", async () => {
    leave("paired", JSON.stringify(resultOf(...pairedRuns([around(0.97)]))));
    leave("paired-again", JSON.stringify(resultOf(...pairedRuns([around(0.96)]))));
    expect((await paxbench("compare paired")).stdout).toMatch(/^throughput.* 0\.959 … 0\.981 +protocol-1 is worse$/m);
    expect((await paxbench("compare paired paired-again -p protocol-0,protocol-1")).stdout).toMatch(
      /^throughput.* ~$/m,
    );
  });

  it("has the measure of a plan", async () => {
    leave("planned", JSON.stringify(decidedBy("response.p90", [run(0), run(1)])));
    expect((await paxbench("compare planned")).stdout).toMatch(/^pooled response\.p90, ms /m);
  });

  it("says what gives intervals where there is one run", async () => {
    const hint = /^~ too close to call; .*--repeat/m;
    leave("nearly", JSON.stringify(resultOf(run(0, { throughputOpsPerSec: 12_300 }))));
    expect((await paxbench("compare once nearly")).stdout).toMatch(hint);
    expect((await paxbench("compare slow fast")).stdout).not.toMatch(hint);
  });

  it.each<readonly [string, RegExp]>([
    ["compare", /^paxbench: compare needs two results, as in: paxbench compare results\/before results\/latest, /],
    ["compare slow", /^paxbench: compare needs two results, /],
    ["compare three", /^paxbench: three has protocol-0, protocol-1, protocol-2: choose two, as in -p /],
    ["compare three -p protocol-0,raft", /^paxbench: -p raft: three has no such protocol; allowed: protocol-0, /],
    ["compare once leased", /cannot be compared: protocol is .*; read-by is log in A, lease in B; /],
    ["compare slow nowhere", /^paxbench: nowhere: no such result; name a result folder or its result\.json$/],
    ["compare slow empty", /^paxbench: cannot read .*empty\/result\.json: there is no such file$/],
    ["compare slow cut", /^paxbench: .*cut\/result\.json:1:\d+: /],
    ["compare slow old", /^paxbench: .*old\/result\.json:1:\d+: schema: allowed: "paxbench\.result\/1"$/],
    ["compare slow holed", /^paxbench: .*holed\/result\.json:\d+:\d+: runs\.0\.throughputOpsPerSec: /],
    [
      "compare slow other",
      /^paxbench: slow and other cannot be compared: protocol is protocol-0 in A, protocol-3 in B; clients is 10 in A, 20 in B; .*paxbench report slow other shows both$/,
    ],
  ])("%s: one line, exit code 2", async (words, message) => {
    const { code, stdout, stderr } = await paxbench(words);
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr.trim()).toMatch(message);
    expect(stderr.trim()).not.toContain("\n");
  });
});
