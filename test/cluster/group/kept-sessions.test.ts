import { expect, test } from "vitest";
import { KeptSessions } from "../../../src/cluster/group/kept-sessions.ts";
import { done } from "../../../src/sdk/core/operation.ts";

test("a difference in the sessions names the other replica, and the request by a short name", () => {
  const sessions = new KeptSessions();
  const kept = [{ client: 662_497_269_972_992, sequence: 3, result: done }];
  expect(sessions.renewed(0, "a", 1, kept)).toBeNull();
  expect(sessions.renewed(1, "a", 1, kept)).toBeNull();
  expect(sessions.renewed(2, "a", 1, [])).toMatch(/than replica 0 had, .* lacks .* request 3 of client 0$/);
  expect(sessions.renewed(0, "a", 1, [])).toContain("before its restart");
});
