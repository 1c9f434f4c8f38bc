/** The tally of a client that learns from votes, with a protocol that needs two replicas with equal votes. */
import { uint, union } from "paxbench";
import { describe, expect, test } from "vitest";
import { Learner } from "../../../src/cluster/client/learner.ts";
import { encode } from "../../../src/sdk/core/codec.ts";
import { done } from "../../../src/sdk/core/operation.ts";

const messages = union({ vote: { view: uint } });
const twoEqual = (replies) => {
  const isConfirmed = (a) => replies.some((b) => b.from !== a.from && b.vote?.view === a.vote?.view);
  const reply = replies.find(isConfirmed);
  return reply === undefined ? null : { reply, path: "fast" };
};

const twoFinal = (replies) => {
  const final = replies.filter(({ vote }) => vote === null);
  return final.length > 1 ? { reply: final[0] } : null;
};

const asked = (learn = twoEqual) => {
  const learner = Learner.of({ name: "two", messages, learn }, 3, {});
  learner.multicast({ client: 4, sequence: 1 }, 10);
  const vote = (from, view, { sequence = 1, result = done } = {}) =>
    learner.count(from, 4, sequence, result, { vote: encode(messages, { type: "vote", view }) }, 50);
  return { learner, vote };
};

test("a result is accepted once, and replies to an earlier attempt count", () => {
  const { learner, vote } = asked();
  expect(vote(0, 1)).toBeNull();
  learner.multicast({ client: 4, sequence: 1 }, 30);
  expect(vote(1, 1)).toMatchObject({ result: done, path: "fast", latency: 40 });
  expect(vote(2, 1)).toBeNull();
});

test("votes for the previous request do not count, whenever they arrive", () => {
  const { learner, vote } = asked();
  vote(0, 1);
  learner.multicast({ client: 4, sequence: 2 }, 30);
  expect([vote(1, 1), vote(2, 1, { sequence: 2 })]).toEqual([null, null]);
});

test("a replica that sends many replies displaces only its own", () => {
  let kept = 0;
  const { vote } = asked((replies) => ((kept = replies.length), twoEqual(replies)));
  vote(0, 1);
  for (let view = 2; view < 100; view++) vote(1, view);
  expect(kept).toBe(9);
  expect(vote(2, 1)).not.toBeNull();
});

test("a rejection is no reply", () => {
  const { learner } = asked();
  expect([0, 1].map((from) => learner.count(from, 4, 1, null, undefined, 50))).toEqual([null, null]);
});

test("learn must return a reply with a result", () => {
  const { vote } = asked(([reply]) => ({ reply }));
  expect(() => vote(0, 1, { result: null })).toThrow("two: learn returned no reply with a result");
});

const askedOfSeven = () => {
  const learner = Learner.of({ name: "bft", messages, byzantineFaults: () => 2 }, 7, {});
  learner.multicast({ client: 4, sequence: 1 }, 10);
  return (from, result, header) => learner.count(from, 4, 1, result, header, 50);
};

describe("among traitors", () => {
  const lie = { ok: true, value: Uint8Array.of(1) };

  test("a result needs f+1 different replicas", () => {
    const reply = askedOfSeven();
    expect([0, 0, 0, 1, 1].map((from) => reply(from, lie))).toEqual(Array(5).fill(null));
    expect([reply(2, done), reply(3, done)]).toEqual([null, null]);
    expect(reply(4, { ...done })).toMatchObject({ result: done });
  });

  test("a header counts only with the vote that it came with", () => {
    const learner = Learner.of({ name: "bft", messages, byzantineFaults: () => 1, learn: twoFinal }, 4, {});
    learner.multicast({ client: 4, sequence: 1 }, 10);
    const [undone, decided] = [1, 2].map((version) => ({ position: version, mark: 0, versions: [version] }));
    learner.count(1, 4, 1, done, { ...undone, vote: encode(messages, { type: "vote", view: 0 }) }, 50);
    learner.count(0, 4, 1, done, undone, 50);
    expect(learner.count(2, 4, 1, done, decided, 50)).toMatchObject({ result: done, header: undefined });
  });

  test("a vote that does not decode is ignored", () => {
    const reply = askedOfSeven();
    expect([0, 1, 2].map((from) => reply(from, done, { vote: Uint8Array.of(99) }))).toEqual([null, null, null]);
  });
});
