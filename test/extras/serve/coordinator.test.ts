/** The service's two-phase commit without a network: coordinators whose calls reach the machines of three ranges in any order. */
import assert from "node:assert/strict";
import { expect, test } from "vitest";
import { removeLocks } from "../../../src/cluster/client/transactions/coordinator.ts";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { decode, encode } from "../../../src/sdk/core/codec.ts";
import { writeOperation } from "../../../src/sdk/core/operation.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { decodeReply } from "../../../src/sdk/core/transaction-calls.ts";
import { call, decodeLatest, reply, serviceKey, serviceLimits } from "../../../src/cluster/machines/service/calls.ts";
import { ServiceMachine } from "../../../src/cluster/machines/service/machine.ts";
import { decodePhase } from "../../../src/cluster/machines/service/phases.ts";
import { ServiceState } from "../../../src/cluster/machines/service/state.ts";
import { operationOf, ServiceCoordinator } from "../../../src/extras/serve/gateway/coordinator.ts";
import { readingPart, SplitCall } from "../../../src/extras/serve/gateway/parts.ts";
import { digestOf } from "../../../src/extras/serve/http/calls.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";
import { sampled } from "../../support/wide.ts";

const keys = ["a1", "a2", "b1", "b2", "c1", "c2"];
const rangeOf = (key) => "abc".indexOf(key[0]);
const textOf = (value) => value && Buffer.from(value).toString();
const put = (key, value = Buffer.from("1")) => ({ type: "put", key, value });
const large = (key) => put(key, new Uint8Array(serviceLimits.value));
const pick = (random, all) => all[random.below(all.length)];
const get = (key) => ({ type: "get", key });
const listing = { type: "range", prefix: "", from: "", to: null, limit: 100, values: true };

const callOf = (steps, key = null, conditions = []) => ({
  idempotency: key && { key, digest: digestOf(conditions, steps) },
  conditions,
  steps,
});
const split = (asked) => new SplitCall(asked, rangeOf, (range) => 7 + range);

const apply = (machine, operation) => {
  const writer = new Writer();
  writeOperation(writer, operation);
  return machine.apply(new Reader(writer.bytes.slice(0, writer.length)), { accessed() {} });
};

const snapshotOf = (machine) => {
  const writer = new Writer();
  machine.snapshot(writer, true);
  machine.extension.snapshot(writer);
  return writer.bytes.slice(0, writer.length);
};

class Ranges {
  machines = [0, 1, 2].map(() => new ServiceMachine());
  now = 0;
  #clients = 0;

  coordinator(later = (each) => this.send(each)) {
    const host = Object.defineProperty({ latest: () => this.now, later, counted() {} }, "now", { get: () => this.now });
    return new ServiceCoordinator(++this.#clients, 2000, host);
  }

  send(each) {
    return decodeReply(apply(this.machines[each.range], operationOf(each)));
  }

  /** Runs the task for this many rounds. Returns its result if it ends. */
  run(task, rounds = 1000) {
    for (let step = task.next(); rounds-- > 0;) {
      if (typeof step.value === "number") this.now += step.value;
      step = task.next(typeof step.value === "number" ? [] : step.value.map((each) => this.send(each)));
      if (step.done) return step.value;
    }
    return undefined;
  }

  commit(asked, rounds) {
    return this.run(this.coordinator().commit(split(asked), this.now), rounds);
  }

  /** Sends a call within one range. Returns null if it meets a lock. */
  call(asked) {
    const operation = { type: "swap", key: serviceKey, value: encode(call, asked) };
    const { ok, value } = apply(this.machines[rangeOf(asked.steps[0].key)], operation);
    return ok ? decode(reply, value) : null;
  }

  find(range, query) {
    return this.machines[range].extension.find(query);
  }

  restore(range) {
    const [machine, reader] = [new ServiceMachine(), new Reader(snapshotOf(this.machines[range]))];
    machine.install(reader, this.machines[range].snapshotFormat);
    machine.extension.install(reader);
    assert.deepEqual(snapshotOf(machine), snapshotOf(this.machines[range]));
    this.machines[range] = machine;
  }
}

const contentOf = ({ entries }) => entries.map(({ key, value }) => `${key}=${textOf(value)}`);

/** Each range counts its own revisions, so they are left out of the comparison with one store. */
const shown = ({ type, repeated, results, found }) => ({
  type,
  repeated,
  entries: contentOf({ entries: results ?? (found ? [found] : []) }),
});

const randomCall = (random, name) => {
  const value = () => Buffer.from(pick(random, ["1", "2", "3", "4", "x"]));
  const types = ["get", "get", "put", "swap", "increment", "delete", "publish"];
  const steps = Array.from({ length: 1 + random.below(3) }, () => ({
    type: pick(random, types),
    key: pick(random, keys),
    value: value(),
    by: "1",
  }));
  const conditions = Array.from({ length: pick(random, [0, 0, 0, 1, 2]) }, () =>
    pick(random, [
      { type: "present", key: pick(random, keys) },
      { type: "value", key: pick(random, keys), value: value() },
    ]),
  );
  return callOf(steps, random.below(3) === 0 ? null : name, conditions);
};

sampled(test, seeds(60), (_, index) => index < 20)(
  "calls and reads get the answers of one store, whatever dies (seed %i)",
  simulation,
  (seed) => {
    const random = createRandom(seed, "service");
    const ranges = new Ranges();
    // The model runs a transaction when it is decided, which is between its request and its reply.
    const model = new ServiceState();
    const modelled = (asked) => shown(decode(reply, model.execute(encode(call, asked))));
    const checkListing = (range) =>
      expect(contentOf(ranges.find(range, listing))).toEqual(
        contentOf(model.find({ ...listing, prefix: "abc"[range] })),
      );
    /** The calls and timers that are under way. Those of a dead gateway still arrive. */
    const events = [];
    const later = (each) => events.push(() => ranges.send(each));
    const answers = new Map();
    let [open, crashes] = [0, 0];

    const drive = (task, asked, done, died) => {
      let expected;
      const advance = (step) => {
        if (step.done) return done(step.value, expected);
        // A sleep lets some time pass, or most waiters would die of their many polls before any timeout.
        if (typeof step.value === "number") return events.push(() => ((ranges.now += 30), advance(task.next([]))));
        const replies = [];
        const dies = random.below(25) === 0;
        if (dies) crashes++;
        if (dies) events.push(died);
        for (const [index, each] of step.value.entries())
          if (!dies || random.below(2) === 0)
            events.push(() => {
              const found = (replies[index] = ranges.send(each));
              const isProposal = each.operation.type === "swap" && decodePhase(each.operation.value).type === "decide";
              if (isProposal && found.commit !== null) expected = modelled(asked);
              if (!dies && replies.filter(Boolean).length === step.value.length) advance(task.next(replies));
            });
      };
      open++;
      advance(task.next());
    };

    const answered = (asked, outcome, expected) => {
      expect(shown(outcome)).toEqual(expected);
      const changed = outcome.results?.filter(
        ({ revision }, index) => asked.steps[index].type !== "get" && revision > 0,
      );
      for (const { key, revision } of changed ?? [])
        expect(ranges.find(rangeOf(key), { type: "changes", after: revision - 1 }).changes[0].key).toBe(key);
      if (asked.idempotency === null || !("revision" in outcome)) return;
      const seen = [outcome.revision, outcome.results?.map(({ revision }) => revision), shown(outcome).entries];
      expect(seen).toEqual(answers.get(asked) ?? seen);
      answers.set(asked, seen);
    };

    const idle = [];
    const request = (asked) => {
      const direct = split(asked).parts.length === 1 ? ranges.call(asked) : null;
      if (direct !== null) return answered(asked, direct, modelled(asked));
      const coordinator = idle.pop() ?? ranges.coordinator(later);
      const done = (outcome, expected) => (open--, idle.push(coordinator), answered(asked, outcome, expected));
      drive(
        coordinator.commit(split(asked), ranges.now),
        asked,
        done,
        () => (open--, asked.idempotency && request(asked)),
      );
    };

    const list = (range) => {
      if (ranges.find(range, listing).attempts === undefined) return checkListing(range);
      const [coordinator, parts] = [ranges.coordinator(later), [readingPart(range, listing)]];
      const locked = ({ ticket }) => {
        open--;
        expect(ranges.find(range, listing).attempts).toBeUndefined();
        checkListing(range);
        coordinator.unlock(ticket, parts);
      };
      drive(coordinator.lock(parts, ranges.now), null, locked, () => open--);
    };

    const sent = [];
    const step = () => {
      ranges.now += 10;
      events.splice(random.below(events.length || 1), 1)[0]?.();
    };
    while (sent.length < 80) {
      step();
      if (random.below(100) === 0) ranges.restore(random.below(3));
      if (open >= 5 || random.below(3) > 0) continue;
      if (random.below(4) === 0) list(random.below(3));
      else {
        sent.push(
          random.below(5) === 0 && sent.length > 0
            ? pick(random, sent.slice(-4))
            : randomCall(random, `${sent.length}`),
        );
        request(sent.at(-1));
      }
    }
    for (let left = 100_000; events.length > 0 && left > 0; left--) step();
    expect([open, crashes > 0]).toEqual([0, true]);
    for (const range of [0, 1, 2]) {
      for (const ticket of ranges.find(range, { type: "attempts" }).attempts)
        ranges.run(removeLocks([{ ticket, range, keys: [] }]));
      expect(ranges.find(range, { type: "attempts" }).attempts).toEqual([]);
      checkListing(range);
    }
    expect(ranges.machines.reduce((sum, { extension }) => sum + extension.revision, 0)).toBe(model.revision);
  },
);

test("a gateway gets the revisions of a commit that another one has applied", () => {
  const ranges = new Ranges();
  const task = ranges.coordinator().commit(split(callOf([put("a1"), put("b1")])), 0);
  const round = (calls) => task.next(calls.map((each) => ranges.send(each))).value;
  const resolves = round(round(task.next().value));
  ranges.call(callOf([put("b2")]));
  expect(ranges.commit(callOf([put("b1")])).revision).toBe(3);
  expect(round(resolves).results.map(({ revision }) => revision)).toEqual([1, 2]);
});

test("a listing that waits for a transaction keeps younger ones out of its keys", () => {
  const ranges = new Ranges();
  ranges.commit(callOf([put("a1"), put("b1")]), 1);
  ranges.run(ranges.coordinator().lock([readingPart(0, { ...listing, to: "a3" })], 0), 1);
  expect(ranges.commit(callOf([put("a2"), put("b2")]), 3)).toBeUndefined();
  expect(ranges.commit(callOf([put("a3"), put("c1")]), 3).type).toBe("done");
});

test("a transaction does not commit while a renewed part has given way to an older one", () => {
  const ranges = new Ranges();
  const [holder, parts] = [ranges.coordinator(), split(callOf([put("b1")])).parts];
  const { ticket } = ranges.run(holder.lock(parts, 0));
  const task = ranges.coordinator().commit(split(callOf([put("a1"), put("b1")])), 2);
  const round = (calls) => task.next(calls.map((each) => ranges.send(each))).value;
  round(task.next().value);
  ranges.run(ranges.coordinator().lock(split(callOf([put("a1")])).parts, 1), 1);
  holder.unlock(ticket, parts);
  ranges.now += 1000;
  expect(round(task.next([]).value)).toBeTypeOf("number");
});

test("a retry has no effect while any range remembers its idempotency key", simulation, () => {
  const ranges = new Ranges();
  const asked = callOf([put("a1"), put("b1")], "once");
  ranges.commit(asked);
  ranges.call(callOf([large("a2")]));
  for (let each = 0; each <= serviceLimits.keptBytes / serviceLimits.value; each++)
    ranges.call(callOf([get("a2")], `${each}`));
  expect(() => ranges.commit(asked)).toThrow("has taken effect, but its reply was discarded");
  expect(ranges.machines.map(({ extension }) => extension.revision)).toEqual([2, 1, 0]);
  expect(ranges.find(0, { type: "attempts" }).attempts).toEqual([]);
});

test("the limit on the values that a request reads holds for all its ranges together", () => {
  const ranges = new Ranges();
  ranges.commit(callOf([large("a1"), large("b1")]));
  expect(ranges.commit(callOf([put("c1"), ...["a1", "a1", "a1", "b1", "b1"].map(get)])).type).toBe("callTooLarge");
  expect(ranges.machines[2].extension.revision).toBe(0);
});

test("a prepare changes the reserved key and the snapshot format, and a call does not", () => {
  const ranges = new Ranges();
  const [machine] = ranges.machines;
  const state = () => [decodeLatest(machine.read(get(serviceKey)).value), machine.snapshotFormat];
  ranges.call(callOf([put("a1")]));
  expect(state()).toEqual([{ revision: 1, store: 0 }, 3]);
  ranges.commit(callOf([put("a1"), put("b1")]), 1);
  expect(state()).toEqual([{ revision: 1, store: 0, phases: 1 }, 4]);
});

test("a prepared part keeps its space in a store that fills up", simulation, () => {
  const ranges = new Ranges();
  const asked = callOf([put("a1"), large("b1")], "once");
  ranges.commit(asked, 2);
  for (let each = 0; ranges.call(callOf([large(`b.${each}`)])).type === "done";) each++;
  expect(ranges.commit(asked)).toMatchObject({ type: "done", repeated: true });
  expect(ranges.commit(callOf([put("a2"), large("b2")])).type).toBe("storeFull");
});
