/** Runs single rounds of kill.ts. hosts/runtime/restart.system.test.ts has those in which a majority stays up. */
// @module-tag wide
import { expect, test } from "vitest";
import { killRound, victims } from "./killing.ts";

test.each(["majority", "all"] as const)(
  "kill -9 of %s under load with fsync: a clean stall, linearizable, nothing lost",
  async (whom) => {
    const { complaints, result } = await killRound("raft", whom, 1, 1500, 2);
    expect(complaints).toEqual([]);
    expect(result.faults!.injected.crash).toBe(victims[whom].length);
  },
);
