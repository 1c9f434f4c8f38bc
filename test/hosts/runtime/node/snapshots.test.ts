import { expect, test } from "vitest";
import { Snapshots } from "../../../../src/hosts/runtime/node/snapshots.ts";

const setUp = (journal) => {
  const taken = [];
  const replica = {
    group: 1,
    compacted: () => [new Uint8Array(3), new Uint8Array(4)],
    snapshotTaken: (one) => taken.push(one),
  };
  const idle = { group: 0, compacted: () => [new Uint8Array(5)], snapshotTaken: () => expect.unreachable() };
  return { taken, replica, snapshots: new Snapshots(journal, [idle, replica]) };
};

test("without a journal a snapshot is taken when it is ordered, and only then", () => {
  const { snapshots, replica, taken } = setUp(null);
  snapshots.takeIfDue();
  snapshots.request(replica);
  snapshots.takeIfDue();
  snapshots.takeIfDue();
  expect(taken).toEqual([{ bytes: 7, journal: "none" }]);
});

test("an order waits for the compaction that is under way, and is answered when its own has ended", () => {
  const ends = [];
  const journal = {
    isLong: true,
    isRewriting: false,
    rewrite(records, rewritten) {
      Object.assign(journal, {
        isLong: false,
        isRewriting: true,
        written: [...records.values()].map((own) => [...own].length),
      });
      ends.push((isRewritten) => {
        journal.isRewriting = false;
        rewritten(isRewritten);
      });
    },
  };
  const { snapshots, replica, taken } = setUp(journal);
  snapshots.takeIfDue();
  snapshots.request(replica);
  snapshots.takeIfDue();
  expect(ends).toHaveLength(1);
  ends[0](true);
  snapshots.takeIfDue();
  expect(taken).toEqual([]);
  expect(journal, "the new file has every group").toMatchObject({ written: [1, 2] });
  ends[1](false);
  expect(taken).toEqual([{ bytes: 7, journal: "failed" }]);
});
