import { expect, test } from "vitest";
import { Contention } from "../../../src/cluster/engine/contention.ts";

test("a request counts as conflicting also if no other replica has touched its first key", () => {
  const contention = new Contention(String);
  const [own, shared] = [1, 2];
  for (let round = 0; round < 2; round++) {
    const since = contention.now;
    contention.begin(false, null);
    contention.accessed(shared, false, false);
    contention.begin(false, { since, batchSize: 1, fast: false });
    contention.accessed(own, false, false);
    contention.accessed(shared, false, true);
    expect(contention.interfered).toBe(1);
  }
});
