/** Mencius after long outages, when messages name slots that are very far ahead. */
import { commandIdOf, createRandom, nextBallot, noBallot, noop, type Command, type Env } from "paxbench";
import { describe, expect, test } from "vitest";
import { Log } from "../../../protocols/mencius/log.ts";
import type { JournalRecord, Message, Output } from "../../../protocols/mencius/messages.ts";
import { around, namesOf } from "../stage.ts";
import { newCluster } from "./support.ts";
import { simulation } from "../../support/kinds.ts";

/** A slot of replica 0. No array is so long, and no loop up to it would end. */
const far = 3 * 2 ** 40;
const ballot = nextBallot(noBallot, 1);
const commandOf = (counter: number): Command => ({ ...noop, id: commandIdOf(counter, 0), readOnly: false, keys: [9] });
const old = commandOf(1000);

describe.each(["false", "true"])("with outOfOrder=%s, the cluster serves", (outOfOrder) => {
  const span = { from: 0, to: far };

  test.each<Message>([
    { type: "suggest", slot: far + 1, command: old, from: 1 },
    { type: "skip", from: 1, to: far + 1 },
    { type: "prepare", ballot, ...span },
    { type: "propose", ballot, ...span, commands: [] },
    { type: "chosen", ...span, commands: [] },
    { type: "revoked", owner: 2, ballot, upTo: far },
  ])("after a far $type, and after a restart", simulation, (message) => {
    const cluster = newCluster(3, { outOfOrder });
    // The sender has done what its message says.
    cluster.incarnations[1]!.journal.push({ type: "chosen", from: 1, to: far + 1, commands: [] });
    if (message.type === "suggest")
      cluster.incarnations[1]!.journal.push({ type: "suggest", slot: far + 1, command: old });
    cluster.incarnations[0]!.journal.push({ type: "chosen", ...span, commands: [] });
    for (const replica of [0, 1]) cluster.reboot(replica);
    cluster.inFlight.unshift({ from: 1, to: 2, message });
    cluster.deliver();
    cluster.reboot(2);
    const x = cluster.request(0, 1);
    cluster.run(1500);
    expect(cluster.orders.map((order) => order.toSorted())).toEqual([
      (message.type === "suggest" ? namesOf(x, old) : namesOf(x)).toSorted(),
    ]);
    expect(cluster.statusOf(2).executed).toBeGreaterThan(far);
  });

  test("after it has revoked all slots of an absent replica up to a far one, and when that replica returns", () => {
    const cluster = newCluster(3, { outOfOrder });
    cluster.crash(2);
    // An earlier version wrote these records before it failed on them.
    const records: JournalRecord[] = [
      { type: "chosen", ...span, commands: [] },
      { type: "suggest", slot: far, command: old },
    ];
    cluster.incarnations[0]!.journal.push(...records);
    cluster.reboot(0);
    cluster.run(1500);
    expect(cluster.orders).toEqual([namesOf(old)]);
    cluster.restart(2);
    const x = cluster.request(2, 1);
    cluster.run(1500);
    expect(cluster.orders).toEqual([namesOf(old, x)]);
  });
});

test("a vote for a long run of no-ops wins over an older vote for a command inside it", () => {
  const cluster = newCluster();
  const span = { from: 0, to: 3000 };
  cluster.incarnations[1]!.journal.push({ type: "suggest", slot: 1500, command: old });
  cluster.incarnations[2]!.journal.push(
    { type: "promise", owner: 0, ballot, upTo: span.to },
    { type: "propose", ballot, ...span, commands: [] },
  );
  for (const replica of [1, 2]) cluster.reboot(replica);
  cluster.crash(0);
  cluster.run(1500, around(0));
  expect(cluster.statusOf(1).executed).toBeGreaterThan(1490);
  const x = cluster.request(1, 1);
  cluster.run(200);
  expect(cluster.orders).toEqual([namesOf(x)]);
});

const newLog = () => new Log({ replicas: 3 } as Env, { commit() {} } as unknown as Output, () => {});

test("a log that collects many runs beyond a gap finds each of them, and joins them when the gap closes", () => {
  const log = newLog();
  const [spans, length] = [1000, 300];
  for (let span = 1; span <= spans; span++)
    log.apply({ type: "chosen", from: span * length, to: (span + 1) * length, commands: [] });
  const end = (spans + 1) * length;
  expect([length - 3, end / 2 + 147, end - 3, end].map((slot) => log.isChosen(slot))).toEqual([
    false,
    true,
    true,
    false,
  ]);
  log.apply({ type: "chosen", from: 0, to: length, commands: [] });
  expect(log.known[0]).toBe(end);
});

test("the log, and a log restored from its records, have the entries that a plain array would have", () => {
  const slots = 4500;
  for (let seed = 0; seed < 4; seed++) {
    const random = createRandom(seed, "log");
    const log = newLog();
    const plain: (string | undefined)[] = Array.from({ length: slots });
    const commandAt = (slot: number): Command => (slot % 701 < 3 ? commandOf(slot + 1) : noop);
    for (let step = 0, round = noBallot; step < 20; step++) {
      const isChosen = random.below(2) === 0;
      const from = random.below(4) === 0 ? log.known[random.below(3)]! : random.below(slots);
      const to = from + 3 * random.below(Math.max(1, Math.min(500, Math.floor((slots - from) / 3))));
      round = nextBallot(round, 0);
      const commands = [];
      for (let slot = from; slot < to; slot += 3) {
        const command = isChosen || step % 2 === 0 ? commandAt(slot) : noop;
        if (command !== noop) commands.push({ slot, command });
        if (plain[slot]?.endsWith("chosen") !== true) plain[slot] = `${command.id} ${isChosen ? "chosen" : round}`;
      }
      log.apply({ type: isChosen ? "chosen" : "propose", ballot: round, from, to, commands });
      if (step % 7 === 6) log.trim(log.start + random.below(1200));
    }
    const restored = newLog();
    restored.trim(log.start);
    for (const record of log.records())
      if (record.type === "chosen" || record.type === "propose") restored.apply(record);
    const entriesOf = (one: Log) =>
      plain
        .map((_, slot) => one.at(slot))
        .map((entry) => entry && `${entry.command.id} ${entry.isChosen ? "chosen" : entry.ballot}`);
    const expected = plain.fill(undefined, 0, log.start).join();
    expect([entriesOf(log).join(), entriesOf(restored).join()]).toEqual([expected, expected]);
    expect([restored.known, restored.weight]).toEqual([log.known, log.weight]);
  }
});
