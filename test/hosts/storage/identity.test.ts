import { expect, test } from "vitest";
import { differenceOf, type Identity } from "../../../src/hosts/storage/identity.ts";
import { identity } from "./fixtures/owner.ts";

const now = (changes: Partial<Identity>): string | null => differenceOf(identity, { ...identity, ...changes });

test("a cluster goes on with its journals after a new option, one that is gone, and a changed default", () => {
  expect(now({})).toBe(null);
  expect(now({ options: { heartbeat: 100, timeout: 1000, preVote: true } })).toBe(null);
  expect(now({ options: { timeout: 1000 } })).toBe(null);
  expect(now({ options: { heartbeat: 50, timeout: 1000 } })).toBe(null);
});

test("an option that its file sets to another value, or sets no longer, is a difference", () => {
  expect(now({ options: { heartbeat: 100, timeout: 500 } })).toBe("its option timeout is 1000, not 500; allowed: 1000");
  expect(now({ options: { heartbeat: 100, timeout: 500 }, chosen: [] })).toBe(
    "its option timeout is 1000, not 500; allowed: 1000",
  );
  expect(now({ options: { heartbeat: 50, timeout: 1000 }, chosen: ["heartbeat", "timeout"] })).toBe(
    "its option heartbeat is 100, not 50; allowed: 100",
  );
  expect(now({ chosen: [] }), "the default is the same").toBe(null);
});

test.each<readonly [Partial<Identity>, string]>([
  [{ cluster: "mine" }, "its name is lab, not mine; allowed: lab"],
  [{ protocol: "raft" }, "its protocol is primary, not raft; allowed: primary"],
  [{ records: 2 }, "its version of records is 1, not 2; allowed: 1"],
  [{ replicas: 5 }, "its number of replicas is 3, not 5; allowed: 3"],
  [{ leader: 1 }, "its leader is 0, not 1; allowed: 0"],
])("%j is a difference", (changes, difference) => expect(now(changes)).toBe(difference));
