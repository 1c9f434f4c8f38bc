import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import digests from "../bin/node/digests.json" with { type: "json" };
import lock from "../package-lock.json" with { type: "json" };
import { simulation } from "./support/kinds.ts";

const packages: Record<
  string,
  { dev?: boolean; bin?: object; hasInstallScript?: boolean; name?: string; link?: boolean; version?: string }
> = lock.packages;

test.each(Object.entries(digests))(
  "%s is the one whose digest is known; else run test/campaigns/node-digests.ts",
  simulation,
  (name, { sha256, ...locked }) => {
    expect(packages[`node_modules/${name}`]).toMatchObject(locked);
    const file = new URL(`../node_modules/${name}/bin/node`, import.meta.url);
    if (!existsSync(file)) return; // of another platform
    expect(createHash("sha256").update(readFileSync(file)).digest("hex")).toBe(sha256);
  },
);

test("a project that installs paxbench gets no other node, and no install script, which pnpm would refuse", () => {
  const unwanted = Object.entries(packages).filter(
    ([, { dev, bin = {}, hasInstallScript }]) => !dev && ("node" in bin || hasInstallScript),
  );
  expect(unwanted.map(([name]) => name)).toEqual([]);
});
