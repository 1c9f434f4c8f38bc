/** Plug-ins that use the kit's earlier names keep working. */
import * as paxbench from "paxbench";
import { expect, test } from "vitest";

const { createRandom, firstReplicas, Handover, mebibyte, noop, Reads, Retention, second, SendWindow } = paxbench;

/** Returns the environment of replica 0 of three, and effects that collect what it sends. */
const host = () => {
  const sent = [];
  const everyone = firstReplicas(3);
  const others = paxbench.withoutReplica(everyone, 0);
  const env = { self: 0, replicas: 3, everyone, others, nearest: [0, 1, 2], now: 0, random: createRandom(1, "kit") };
  const send = (to, message) => sent.push({ to, ...message });
  const outbox = { send, broadcast: send };
  return { env, sent, effects: { ...outbox, ahead: outbox, setTimer() {} } };
};

/** A class, because its methods need their `this`. */
class OldLog {
  #members = firstReplicas(2);
  reads = { giveUpLease() {} };
  ballot = () => 1;
  leader = () => 0;
  ask = () => true;
  configuration = () => this;
  involved() {
    return this.#members;
  }
}

test("Handover takes `involved` and has `isUnderWay`", () => {
  const { env, effects } = host();
  expect(paxbench.handoverMessages).toBe(paxbench.leadershipTransferMessages);
  expect(paxbench.handoverOptions).toBe(paxbench.leadershipTransferOptions);
  const handover = Handover.of(env, effects, { lead: "busiest", leadRatio: 2 }, second, new OldLog());
  handover.transferTo(2);
  expect(handover.isUnderWay).toBe(false);
  handover.transferTo(1);
  expect(handover.isUnderWay).toBe(true);
});

test("Reads takes a ReadLog with `involved`", () => {
  const { env, effects, sent } = host();
  new Reads(env, effects, new OldLog(), second, 0).onRead(noop, "quorum");
  expect(sent).toMatchObject([{ type: "askAccepted", to: firstReplicas(2) }]);
});

test("Retention takes a Keeper with `weight`, and has `look`, `forgettable` and `snapshotLeaves`", () => {
  const { env, effects, sent } = host();
  const keeper = { weight: 0, recordExecuted() {}, trim() {} };
  const retention = new Retention(env, effects, keeper, { trim: 64, keep: 1 });
  retention.look();
  expect([sent, retention.makeRoom()]).toEqual([[], true]);
  keeper.weight = mebibyte;
  retention.look();
  expect([sent.map(({ type }) => type), retention.makeRoom()]).toEqual([["askExecuted"], false]);
  retention.restore(9, 9);
  retention.snapshotLeaves(1, [4]);
  expect(retention.forgettable()).toBe(4);
});

test("SnapshotTransfer takes and returns `place`, and has `look`", () => {
  const { env, effects, sent } = host();
  const snapshot = { place: [7], state: Uint8Array.of(1) };
  const installed = [];
  const install = (received) => installed.push(received);
  const transfer = new paxbench.SnapshotTransfer(env, effects, () => snapshot, install);
  transfer.offer(1);
  env.now += second;
  transfer.look();
  expect(sent.map(({ place }) => place)).toEqual([[7], [7]]);
  transfer.onMessage(1, sent[0]);
  expect(installed).toMatchObject([snapshot]);
});

test("SendWindow has `answered`", () => {
  const window = new SendWindow(100);
  window.answered(1000, 100);
  expect(window.bytes).toBe(200);
});
