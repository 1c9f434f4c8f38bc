import { createRandom, LogTransfer, millisecond, second } from "paxbench";
import { expect, test } from "vitest";

const roundTrip = 100 * millisecond;

/** Fetches `count` entries of `bytes` each over a link that is busy until `busyUntil`. Each entry is its own position. */
const fetchAll = ({ count = 500, bytes = 10_000, mbps = Infinity, loss = 0, busyUntil = 0 }) => {
  const env = { now: 0 };
  const random = createRandom(1, "losses");
  const [log, replies, requestedAt] = [[], [], []];
  let [free, sent, longestQueue] = [busyUntil, 0, 0];
  const request = (_donor, from, end) => {
    requestedAt.push(env.now);
    if (random.unit() < loss) return;
    const length = Math.min(end - from, Math.max(1, Math.floor(transfer.partBytes / bytes)));
    sent += length;
    free = Math.max(free, env.now) + (8 * length * bytes) / mbps;
    longestQueue = Math.max(longestQueue, free - env.now);
    replies.push({ at: free + roundTrip, from, entries: Array.from({ length }, (_, i) => from + i) });
  };
  const transfer = new LogTransfer(env, { timeout: second, byteSizeOf: () => bytes, request });
  while (log.length < count && env.now < 60 * second) {
    transfer.tick(log.length);
    transfer.fetch(log.length, [{ donor: 1, from: 0, end: count }]);
    env.now = Math.min(env.now + roundTrip, replies[0]?.at ?? Infinity);
    if (replies[0]?.at !== env.now) continue;
    const { from, entries } = replies.shift();
    transfer.onPart(1, from, entries);
    log.push(...transfer.take(log.length));
  }
  if (loss < 1) expect(log).toEqual(Array.from({ length: count }, (_, i) => i));
  return { took: env.now, copies: sent / count, longestQueue, requestedAt };
};

test("5 MB cross a wide link in two round trips", () => {
  expect(fetchAll({ count: 5000, bytes: 1000 })).toMatchObject({ took: 2 * roundTrip, copies: 1 });
});

test.each([
  [8, 1000],
  [20, 40_000],
  [20, 200_000],
])("a link of %i Mbit/s is kept busy with entries of %i bytes, and its queue stays short", (mbps, bytes) => {
  const { took, copies, longestQueue } = fetchAll({ count: 10e6 / bytes, bytes, mbps });
  expect(took).toBeLessThan((1.1 * 80e6) / mbps);
  expect(copies).toBe(1);
  expect(longestQueue).toBeLessThan(second / 2);
});

test("only lost parts are sent again", () => {
  expect(fetchAll({ mbps: 20, loss: 0.2 }).copies).toBe(1);
});

test("late replies count, and cause few copies", () => {
  expect(fetchAll({ mbps: 20, busyUntil: 5 * second }).copies).toBeLessThan(1.05);
});

test("requests to a silent donor back off", () => {
  const repeats = fetchAll({ loss: 1 }).requestedAt.filter((at) => at > 0);
  expect(repeats.slice(0, 5).map((at) => at / second)).toEqual([1, 3, 7, 15, 23]);
});

test("a repeated request leaves out what the log has gained, because the donor may have trimmed that", () => {
  const [env, requests] = [{ now: 0 }, []];
  const request = (_donor, from, end) => requests.push(`${from} to ${end}`);
  const transfer = new LogTransfer(env, { timeout: second, byteSizeOf: () => 1, request });
  transfer.fetch(5, [{ donor: 1, from: 0, end: 9 }]);
  env.now = second;
  transfer.tick(7);
  expect(requests).toEqual(["5 to 9", "7 to 9"]);
  transfer.onPart(1, 5, [5, 6, 7, 8]);
  transfer.onPart(1, 7, [7, 8]);
  expect(transfer.take(7)).toEqual([7, 8]);
});
