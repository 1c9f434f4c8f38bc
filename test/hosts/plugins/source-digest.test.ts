import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { sourceDigest } from "../../../src/hosts/plugins/source-digest.ts";
import { folderWith } from "../../support/saved.ts";

const folder = mkdtempSync(join(tmpdir(), "digest-"));
afterAll(() => rmSync(folder, { recursive: true }));
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
const digest = (): string => sourceDigest(pathToFileURL(join(folder, "index.ts")).href);

test("changes with a module's file and with what it imports by path, however far; with nothing else", () => {
  write("index.ts", 'import { union } from "paxbench";\nimport {\n  b,\n} from "./b.ts"; // like from "./gone.ts"');
  write("b.ts", 'import "./index.ts"; export const c = import("./c.ts");');
  write("c.ts", "1");
  write("other.ts", "1");
  const first = digest();
  expect(first).toMatch(/^[0-9a-f]{8}$/);
  write("other.ts", "2");
  expect(digest()).toBe(first);
  write("c.ts", "2");
  expect(digest()).not.toBe(first);
  write("c.ts", "1");
  expect(digest()).toBe(first);
});

test("follows an absolute path, and the imports beside the target of a link", () => {
  const elsewhere = folderWith({ "real.ts": 'import "./near.ts";', "near.ts": "1" });
  const links = folderWith();
  symlinkSync(join(elsewhere, "real.ts"), join(links, "link.ts"));
  write("index.ts", `import "${join(links, "link.ts")}";`);
  const first = digest();
  writeFileSync(join(elsewhere, "near.ts"), "2");
  expect(digest()).not.toBe(first);
});
