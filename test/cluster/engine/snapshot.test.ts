import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { IntervalSet, readIntervals, writeIntervals } from "../../../src/sdk/core/interval-set.ts";
import { SequenceSets } from "../../../src/sdk/core/sequence-sets.ts";
import { Sessions } from "../../../src/cluster/engine/sessions.ts";
import { Store } from "../../../src/cluster/machines/kv/store.ts";

const bytesOf = (write: (writer: Writer) => void): Reader => {
  const writer = new Writer();
  write(writer);
  return new Reader(writer.copy());
};

const put = (to: Store, key: string, value: string) => to.apply({ type: "put", key, value: Buffer.from(value) });

describe("a snapshot", () => {
  test("has every interval of a set", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 40 })), fc.nat({ max: 41 }), (values, more) => {
        const set = new IntervalSet();
        for (const value of values) set.add(value);
        const copy = IntervalSet.of(readIntervals(bytesOf((writer) => writeIntervals(writer, set.intervals))));
        expect(copy.add(more)).toBe(set.add(more));
        expect([copy.size, copy.highest, copy.firstGap]).toEqual([set.size, set.highest, set.firstGap]);
        for (let value = 0; value < 42; value++) expect(copy.has(value)).toBe(set.has(value));
      }),
    );
  });

  test("has a client's requests, early ones too", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 20 })), fc.array(fc.nat({ max: 20 })), (values, others) => {
        const sets = new SequenceSets();
        const copy = new SequenceSets();
        for (const value of values) sets.add(3, value);
        for (const value of others) copy.add(3, value);
        copy.set(3, sets.intervalsOf(3));
        for (const value of [...others, 21]) expect(copy.add(3, value)).toBe(sets.add(3, value));
        expect(copy.intervalsOf(3)).toEqual(sets.intervalsOf(3));
      }),
    );
  });

  test("takes the place of a store, whose keys keep their numbers", () => {
    const [donor, store] = [new Store(), new Store()];
    put(donor, "b", "1");
    put(donor, "c", "");
    put(donor, "ä", "3");
    put(donor, "gone", "4");
    donor.apply({ type: "delete", key: "gone" });
    put(store, "a", "old");
    put(store, "b", "older than that");
    expect(store.apply({ type: "scan", key: "", limit: 9 })).toMatchObject({ entries: [{ key: "a" }, { key: "b" }] });
    store.replace(bytesOf((writer) => donor.write(writer)));
    expect(store.digest()).toBe(donor.digest());
    expect([store.keyOf(0), store.keyOf(1), store.numberOf("b")]).toEqual(["a", "b", 1]);
    expect(store.apply({ type: "scan", key: "", limit: 9 })).toEqual(donor.apply({ type: "scan", key: "", limit: 9 }));
    put(store, "a", "back");
    expect(store.apply({ type: "get", key: "a" })).toEqual({ ok: true, value: new Uint8Array(Buffer.from("back")) });
  });

  test("has what clients may ask for again", () => {
    const [donor, sessions] = [new Sessions(), new Sessions()];
    const result = { ok: true, value: Uint8Array.of(7) };
    for (const client of [2, 2 ** 40]) {
      donor.record(donor.of(client), 0, { ok: true, value: null });
      donor.record(donor.of(client), 2, result);
    }
    sessions.of(9);
    const executed = sessions.replace(bytesOf((writer) => donor.write(writer)));
    expect([...executed]).toEqual([2, 2 ** 40].map((client) => [client, [0, 0, 2, 2]]));
    for (const client of [2, 2 ** 40]) {
      const session = sessions.find(client)!;
      expect([0, 1, 2].map((sequence) => sessions.executed(session, sequence))).toEqual([true, false, true]);
      expect([sessions.result(session, 0), sessions.result(session, 2)]).toEqual([undefined, result]);
    }
  });
});
