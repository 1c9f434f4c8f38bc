/** The service's own cluster is closed to those who cannot read its secret. */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { folderWith } from "../../support/saved.ts";
import { Service } from "../../support/service.ts";
import { runCommand } from "../../support/terminal.ts";

test("only the owner's commands reach the replicas", async () => {
  const folder = folderWith();
  const service = await Service.start("-p raft --replicas 1 --spares 0 --data store".split(" "), folder);
  onTestFinished(() => service.stop());
  const modeOf = (name: string) => statSync(join(folder, "store", name)).mode & 0o777;
  expect(["cluster.secret", "replica-0", "replica-0/journal"].map(modeOf)).toEqual([0o600, 0o700, 0o600]);
  const text = readFileSync(join(folder, "store", "cluster.yaml"), "utf8");
  writeFileSync(join(folder, "without.yaml"), text.replace(/^secret: .*\n/m, ""));
  writeFileSync(join(folder, "guessed.yaml"), text);
  writeFileSync(join(folder, "cluster.secret"), "a guess that is long enough");
  const members = (file: string) => runCommand(["members", "--cluster", file], folder);
  for (const file of ["without.yaml", "guessed.yaml"])
    expect(await members(file)).toMatchObject({ code: 2, stderr: expect.stringContaining("secret") });
  expect((await members("store/cluster.yaml")).code).toBe(0);
});
