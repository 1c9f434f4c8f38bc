import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { listPlugins, loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { outsidersFolder } from "./outsider.ts";

const { outside, urlOf } = outsidersFolder();
const builtIn = (path: string): string => new URL(`../../../${path}`, import.meta.url).href;

describe("resolvePlugin", () => {
  test.each([
    ["a built-in", "conflict", "", builtIn("workloads/conflict/index.ts")],
    ["a file", "./typed.ts", "", urlOf("typed.ts")],
    ["a file elsewhere", "../../plain.js", "nested/deeper", urlOf("plain.js")],
    ["an absolute path", join(outside, "plain.js"), "nested", urlOf("plain.js")],
    ["a URL", urlOf("plain.js"), "nested", urlOf("plain.js")],
    ["a folder with index.ts", "./folder-ts", "", urlOf("folder-ts/index.ts")],
    ["a folder with index.js, from inside", ".", "folder-js", urlOf("folder-js/index.js")],
    ["a folder whose package.json has exports", "./declared", "", urlOf("declared/lib/a.js")],
    ["a folder whose package.json has main", "../main/", "declared", urlOf("main/b.js")],
    ["a file without ./", "plain.js", "", urlOf("plain.js")],
    ["a package", "a-package", "", urlOf("node_modules/a-package/c.js")],
    ["a package, from a folder below", "@scope/other", "nested/deeper", urlOf("node_modules/@scope/other/d.js")],
  ])("%s: %s", (_, spec, folder, url) => {
    expect(resolvePlugin("workload", spec, join(outside, folder))).toBe(url);
  });

  const remedy = "give a path, a package or a name from paxbench list workloads";
  test.each([
    ["conflicts", `unknown workload "conflicts" (did you mean conflict?); ${remedy}`],
    ["empty", `unknown workload "empty" (did you mean ./empty?); ${remedy}`],
    ["", `unknown workload ""; ${remedy}`],
    ["a-package/inside", `unknown workload "a-package/inside"; ${remedy}`],
    ["./gone.ts", "no workload at ./gone.ts: there is no such file or folder"],
    ["./empty", "no workload at ./empty: the folder has no index.ts, index.js"],
    ["file://elsewhere/x.js", /^no workload at file:\/\/elsewhere\/x\.js: TypeError: /],
    ["./broken-json", /broken-json\/package\.json: SyntaxError: /],
  ])("refuses %o", (spec, message) => {
    const resolving = (): unknown => resolvePlugin("workload", spec, outside);
    expect(resolving).toThrow(UsageError);
    expect(resolving).toThrow(message);
  });

  test("does not take a workload for a protocol", () => {
    expect(() => resolvePlugin("protocol", "conflict", outside)).toThrow('unknown protocol "conflict"');
  });
});

test("listPlugins names the built-in folders", () => {
  expect(listPlugins("workload")).toContain("conflict");
  expect(listPlugins("protocol")).toContain("multipaxos");
});

describe("loading", () => {
  test.each([
    ["typed.ts", "typed"],
    ["plain.js", "plain"],
    ["declared/lib/a.js", "declared"],
    ["node_modules/a-package/c.js", "a-package"],
    ["commonjs/typed.ts", "commonjs-typed"],
    ["commonjs/plain.js", "commonjs-plain"],
  ])("an outsider's %s finds paxbench", async (path, name) => {
    expect((await loadWorkload(urlOf(path))).name).toBe(name);
  });

  test.each(listPlugins("workload"))("built-in workload %s", async (name) => {
    expect((await loadWorkload(resolvePlugin("workload", name, outside))).name).toBe(name);
  });

  test.each([
    ["bad-syntax.ts", /^cannot load workload .*bad-syntax\.ts: SyntaxError: .* \(.*bad-syntax\.ts:2\)$/],
    ["throws.js", /^cannot load workload .*throws\.js: TypeError: first line$/],
    ["throws-text.js", /^cannot load workload .*throws-text\.js: just text$/],
    ["missing-import.js", /^cannot load workload .*missing-import\.js: Error: Cannot find module .*gone\.js/],
    ["data.csv", /data\.csv: it is not a module; allowed: a \.ts or \.js file$/],
    ["data.json", /data\.json: it is not a module; allowed: a \.ts or \.js file$/],
    ["imports-data.js", /imports-data\.js: .*data\.csv/],
    ["no-default.js", /no-default\.js has no default export; the module must export its workload as the default$/],
    ["number.js", /^the default export of .*number\.js is not a valid workload: "name" has to be a line of text$/],
    [
      "bad-option.js",
      /^the default export of .*bad-option\.js is not a valid workload: "options" has to be an object of options, each with default, doc, allowed and parse$/,
    ],
    ["proto-option.js", /proto-option\.js: has an option named __proto__; rename it$/],
    [
      "incomplete.js",
      /^the default export of .*incomplete\.js is not a valid workload: "create" has to be a function$/,
    ],
  ])("refuses %s", async (path, message) => {
    const loading = loadWorkload(urlOf(path));
    await expect(loading).rejects.toThrow(UsageError);
    await expect(loading).rejects.toThrow(message);
  });

  test.each([
    ["node.py", '"exec:COMMAND" for another language'],
    ["constant-f.js", '"byzantineFaults" has to be a function'],
  ])("refuses the protocol %s", async (path, message) => {
    await expect(loadProtocol(urlOf(path))).rejects.toThrow(message);
  });

  test("accepts a workload that has messages of its own", async () =>
    expect((await loadWorkload(urlOf("with-messages.js"))).name).toBe("with-messages"));

  test("does not take a workload for a protocol, nor the other way round", async () => {
    await expect(loadProtocol(urlOf("plain.js"))).rejects.toThrow(
      'is not a valid protocol: "title" has to be a line of text',
    );
    const protocol = builtIn("test/hosts/runtime/fixtures/primary.ts");
    await expect(loadWorkload(protocol)).rejects.toThrow('is not a valid workload: "messages" has to be left out');
    expect((await loadProtocol(protocol)).name).toBe("primary");
  });
});

test("a plug-in's own imports follow links", async () => {
  expect((await loadWorkload(urlOf("linking.ts"))).name).toBe("linked");
});
