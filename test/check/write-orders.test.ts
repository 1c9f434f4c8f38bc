import { createRandom, noReplicas, replicaSetOf } from "paxbench";
import { expect, test } from "vitest";
import { WriteOrders } from "../../src/check/write-orders.ts";

const any = (): boolean => true;

test.each(Array.from({ length: 20 }, (_, seed) => seed))(
  "finds what a list of each key's writes does: seed %i",
  (seed) => {
    const random = createRandom(seed, "orders");
    const orders = new WriteOrders(3);
    const keys = [0, 1].map(() => ({
      key: orders.addKey(),
      writes: [] as { client: number; sequence: number; by: number; position: number }[],
      positions: [0, 0, 0],
    }));
    let [differences, followed] = [0, 0];
    for (let step = 0; step < 1000; step++) {
      const { key, writes, positions } = keys[random.below(2)]!;
      const replica = random.below(3);
      const position = positions[replica]!;
      if (random.below(30) === 0) {
        positions[replica] = position + random.below(writes.length - position + 1);
        orders.place(key, replica, positions[replica]);
        continue;
      }
      const { client, sequence } = writes[position] ?? {
        client: random.below(2 ** 21),
        sequence: random.below(2 ** 31),
      };
      const requests = 1 + random.below(random.below(2) === 0 ? 2 : 9);
      for (let at = writes.length; at < position + requests; at++)
        writes.push({ client, sequence: sequence + at - position, by: replica, position: at });
      const other = writes
        .slice(position, position + requests)
        .find((write, i) => write.client !== client || write.sequence !== sequence + i);
      if (other !== undefined) differences++;
      positions[replica] = position + requests;
      const wrong = random.below(2);
      expect(orders.follow(key, replica, client + wrong, sequence + 1 - wrong)).toBe(false);
      const follows = requests === 1 && orders.follow(key, replica, client, sequence);
      if (follows) followed++;
      expect(follows ? null : orders.advance(key, replica, client, sequence, requests)).toEqual(other ?? null);
      orders.dropPassed(key, noReplicas);
      expect([orders.count(key), orders.position(key, replica)]).toEqual([writes.length, position + requests]);
      const last = Math.max(0, Math.min(...positions) - 1);
      expect(orders.find(key, last, any)).toEqual(writes[last]);
      expect(orders.find(key, 0, any)!.position).toBeGreaterThan(last - 10);
    }
    expect(Math.min(differences, followed)).toBeGreaterThan(10);
  },
);

test("keeps the last writes for a replica that is gone, and no more", () => {
  const orders = new WriteOrders(2);
  const key = orders.addKey();
  for (let sequence = 0; sequence < 1000; sequence++) {
    orders.advance(key, 0, 7, sequence, 1);
    orders.dropPassed(key, replicaSetOf([1]));
  }
  expect(orders.find(key, 0, any)!.position).toBe(935);
  expect(orders.advance(key, 1, 7, 0, 990)).toBeNull();
  expect(orders.advance(key, 1, 8, 0, 1)).toEqual({ client: 7, sequence: 990, by: 0, position: 990 });
});
