/** The clocks keep their promises in bounded memory. */
import { createRandom, everyKey, noop, type Command } from "paxbench";
import { expect, test } from "vitest";
import { Clocks } from "../../../protocols/tempo/clocks.ts";
import { simulation } from "../../support/kinds.ts";

const commandOn = (keys: readonly number[]): Command => ({ ...noop, keys });

/** Does what a replica does when it proposes a timestamp of at least `least`, and returns the timestamp. */
const propose = (clocks: Clocks, command: Command, leader: number, number: number, least: number): number => {
  const timestamp = Math.max(least, clocks.read(command) + 1);
  clocks.attach(command, leader, number, clocks.attachedOn(command));
  clocks.bump(command, timestamp);
  return timestamp;
};

test("a key that is forgotten keeps its clock and its attached instances", () => {
  const random = createRandom(1, "clocks");
  const clocks = new Clocks(3);
  const promised = Array.from({ length: 200 }, () => ({ clock: 0, attached: [0, 0, 0] }));
  const broken: string[] = [];
  for (let number = 1; number <= 5000; number++) {
    if (random.below(20) === 0) clocks.forgetIdleKeys();
    const [first, leader, isScan] = [random.below(199), random.below(3), random.below(200) === 0];
    const keys = isScan ? [...promised.keys()] : [first, first + 1].slice(random.below(2));
    const command = commandOn(isScan ? [everyKey] : keys);
    const attached = clocks.attachedOn(command);
    const timestamp = propose(clocks, command, leader, number, random.below(number));
    for (const key of keys) {
      const before = promised[key]!;
      if (timestamp <= before.clock || before.attached.some((last, q) => last > attached[q]!))
        broken.push(`command ${number}, key ${key}`);
      promised[key] = { clock: timestamp, attached: before.attached.with(leader, number) };
    }
  }
  expect(broken).toEqual([]);
});

test("a key keeps its clock if its own lookup ends a full generation", () => {
  const clocks = new Clocks(3);
  const promised = propose(clocks, commandOn([0]), 0, 1, 100);
  clocks.forgetIdleKeys();
  propose(clocks, commandOn(Array.from({ length: 2 ** 17 }, (_, i) => i + 1)), 0, 2, 1);
  expect(propose(clocks, commandOn([0]), 1, 1, 1)).toBe(promised + 1);
});

test("ever new keys take bounded memory, and a member still repeats the coordinator's timestamp", simulation, () => {
  // With f=2 the fast path needs that. The coordinator has not heard of the member's last 50 commands.
  const random = createRandom(1, "keys");
  const clocks = new Clocks(5);
  const highest: number[] = [];
  let [largest, raised] = [0, 0];
  for (let number = 0; number < 30_000; number++) {
    const command = commandOn(Array.from({ length: 100 }, (_, i) => 100 * number + i));
    const least = (highest[number - 1 - random.below(50)] ?? 0) + 1;
    if (propose(clocks, command, number % 5, number, least) > least) raised++;
    highest.push(clocks.highest);
    largest = Math.max(largest, clocks.size);
  }
  expect(raised).toBe(0);
  expect(largest).toBeLessThanOrEqual(2 ** 18 + 200);
  for (let generation = 0; generation < 2; generation++) clocks.forgetIdleKeys();
  expect(clocks.size).toBe(0);
});
