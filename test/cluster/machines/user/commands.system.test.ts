/** Runs the counter of docs/guides/state-machine.md, and a machine with a mistake, through the command line. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { codeBlocks } from "../../../support/code-blocks.ts";
import { expectRefusal } from "../../../support/refusal.ts";
import { Service } from "../../../support/service.ts";
import { rowsWith, sampled } from "../../../support/wide.ts";
import { runCommand } from "../../../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-machine-"));
afterAll(() => rmSync(folder, { recursive: true }));

writeFileSync(
  join(folder, "counter.ts"),
  codeBlocks("guides/state-machine.md").find(({ file }) => file === "counter.ts").text,
);
writeFileSync(
  join(folder, "wrong.ts"),
  `import { mistaken } from "${new URL("bank.ts", import.meta.url).href}";\nexport default mistaken.write;\n`,
);

writeFileSync(join(folder, "bank.ts"), `export { default } from "${new URL("bank.ts", import.meta.url).href}";\n`);

const paxbench = (line) => runCommand(line.split(" "), folder, { replies: 20 });
const briefly = "--duration 500ms --warmup 0s --set think=10 --no-report --json";

sampled(
  test,
  ["-p epaxos --transport tcp", "-p raft --read-by index"],
  rowsWith("-p raft --read-by index"),
)("the counter passes the checks with %s", async (flags) => {
  const { code, stdout } = await paxbench(`run ${flags} --machine ./counter.ts ${briefly}`);
  expect(code).toBe(0);
  expect(JSON.parse(stdout).runs).toMatchObject([
    { stateMachine: { name: "counter" }, checks: { linearizable: true, converged: true } },
  ]);
});

test("an undeclared key is named by run, even on Raft, and by serve", async () => {
  const [run, serve] = [
    await paxbench(`run -p raft --transport sim --topology even-20ms --machine ./wrong.ts ${briefly}`),
    await paxbench("serve -p raft --machine ./wrong.ts"),
  ];
  expect([run.code, run.stdout]).toEqual([1, expect.stringMatching(/machine bank .* declared/)]);
  expectRefusal(serve, "machine bank", /\{.*/g);
});

const add = async (service, amount) => service.ask("POST", "/v1/machine", { type: "add", name: "visits", amount });

test("a service keeps its machine's state through restarts", async () => {
  let service = await Service.start(
    "-p raft --replicas 1 --spares 0 --machine ./counter.ts --data data --timeout 60s".split(" "),
    folder,
  );
  onTestFinished(() => service.stop());
  expect((await add(service, 2)).json).toEqual({ result: 2 });
  expect(await add(service, "x")).toMatchObject({ status: 422, json: { message: "the amount must be an integer" } });
  expect((await service.ask("POST", "/v1/machine", { type: "add" })).status).toBe(400);
  await service.stop();
  // A refused start must leave the folder as it was.
  expect((await paxbench("serve --data data --machine ./bank.ts")).stderr).toContain("by counter, not bank");
  // A start compacts the journals, so the third one restores a snapshot.
  for (const total of [3, 4]) {
    await service.stop();
    service = await Service.start(["--data", "data", "--timeout", "60s"], folder);
    expect((await add(service, 1)).json).toEqual({ result: total });
  }
});
