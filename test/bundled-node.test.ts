import { expect, test } from "vitest";
import lock from "../package-lock.json" with { type: "json" };

const namesOf = (holds) => Object.entries(lock.packages).flatMap(([name, entry]) => (holds(entry) ? name : []));

test("no dependency brings another node, which users with a recent one would download too", () =>
  expect(namesOf(({ bin = {} }) => "node" in bin)).toEqual([]));

test("no dependency is a folder of the clone, which `npm install` may remove from the lock file", () =>
  expect(namesOf(({ link }) => link)).toEqual([]));

test("a project that installs paxbench gets no install script, which pnpm would refuse", () =>
  expect(namesOf(({ dev, hasInstallScript }) => !dev && hasInstallScript)).toEqual([]));
