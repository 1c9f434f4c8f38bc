import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { ReadPositions } from "../../src/check/read-positions.ts";
import { byTier } from "../support/tiers.ts";

test.each([2, 3, 12])("reads are found as in a Map while they come and go, %i of each name", (names) => {
  const random = createRandom(names, "reads");
  const reads = new ReadPositions();
  const model = new Map<string, [position: number, by: number]>();
  for (let step = 0; step < byTier(2000, 10_000); step++) {
    const read = [random.below(names), random.below(names), 2 ** 32 - 1 - random.below(names)] as const;
    const row = reads.find(...read);
    expect(reads.isFree(row) ? undefined : [reads.position(row), reads.by(row)]).toEqual(model.get(read.join()));
    if (reads.isFree(row)) {
      reads.add(row, ...read, step, step % 31);
      model.set(read.join(), [step, step % 31]);
    } else {
      reads.delete(row);
      model.delete(read.join());
    }
  }
});

test("a revision deletes reads, and changes who has the others behind them", () => {
  const reads = new ReadPositions();
  for (const client of [1, 2]) reads.add(reads.find(0, client, 5), 0, client, 5, 9, 0);
  reads.revise((seenBy, client) => (client === 1 ? null : ((seenBy | 0b100) as typeof seenBy)));
  expect(reads.isFree(reads.find(0, 1, 5))).toBe(true);
  expect(reads.seenBy(reads.find(0, 2, 5), 1)).toBe(0b111);
});
