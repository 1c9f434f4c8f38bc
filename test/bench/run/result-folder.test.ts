import fs, { mkdirSync, mkdtempSync, realpathSync, rmSync, unlinkSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { throughLatest } from "../../../src/bench/run/latest.ts";
import { ResultFolder } from "../../../src/bench/run/result-folder.ts";

const cwd = realpathSync(mkdtempSync(join(tmpdir(), "results-")));
afterAll(() => rmSync(cwd, { recursive: true }));

test("results/latest links to the last of several results, and is named if it cannot", () => {
  const create = (): string => ResultFolder.create(undefined, "raft", new Date(), cwd).path;
  const latest = join(cwd, "results/latest");
  for (let count = 0; count < 2; count++) expect(create()).toBe(realpathSync(latest));
  unlinkSync(latest);
  mkdirSync(latest);
  expect(create).toThrow(
    `${latest}: cannot write there (it is a folder, not a file); choose a link, or nothing, in a folder that can be written`,
  );
});

test("without symbolic links, paths through results/latest lead to the last result that was kept", () => {
  const refusal = vi.spyOn(fs, "symlinkSync").mockImplementation(() => {
    throw Object.assign(new Error("no links"), { code: "EPERM" });
  });
  syncBuiltinESMExports();
  onTestFinished(() => (refusal.mockRestore(), syncBuiltinESMExports()));
  const [first, second] = [0, 1].map(() => ResultFolder.create(undefined, "raft", new Date(0), join(cwd, "plain")));
  const latest = join(cwd, "plain/results/latest");
  expect(throughLatest(join(latest, "result.json"))).toBe(join(second!.path, "result.json"));
  second!.discard();
  expect(throughLatest(latest)).toBe(first!.path);
  fs.writeFileSync(latest, '{"type":"invoke"}\n');
  expect(throughLatest(latest)).toBe(latest);
});

test("a discarded result leaves results/latest to the newest one that is kept", () => {
  const root = join(cwd, "several");
  const create = (second: number): ResultFolder => {
    const folder = ResultFolder.create(undefined, "raft", new Date(1000 * second), root);
    folder.write("manifest.json", "{}");
    return folder;
  };
  const latest = () => realpathSync(join(root, "results/latest"));
  const [interrupted, kept] = [create(0), create(1)];
  interrupted.discard();
  expect(latest()).toBe(kept.path);
  for (const folder of [create(2), create(3)]) folder.discard();
  expect(latest()).toBe(kept.path);
});
