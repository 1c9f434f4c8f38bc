import { mebibyte, millisecond, second, SendWindow } from "paxbench";
import { expect, test } from "vitest";

const part = mebibyte / 16;
const roundTrip = 20 * millisecond;

/** Sends for a while over a link of that many bytes per µs. Returns how many arrive, and how long one takes. */
const sent = (perMicro: number, first?: number) => {
  const window = new SendWindow(first);
  /** When each part left, and when its answer comes; the oldest first. */
  const underWay: { left: number; answer: number }[] = [];
  let free = 0;
  let answered = 0;
  let longest = 0;
  for (let now = 0; now < 10 * second; now = underWay[0]!.answer) {
    for (; underWay[0]?.answer === now; answered += part) {
      const took = now - underWay.shift()!.left;
      window.acknowledged(took, part);
      if (now > second) longest = Math.max(longest, took);
    }
    while (underWay.length * part < window.bytes) {
      free = Math.max(free, now) + part / perMicro;
      underWay.push({ left: now, answer: free + roundTrip });
    }
  }
  return { share: answered / (10 * second * perMicro), longest };
};

test.each([10, 100, 1000])("a link of %i Mbit/s is used, and nothing waits long on it", (mbps) => {
  const { share, longest } = sent(mbps / 8);
  expect(share).toBeGreaterThan(0.95);
  expect(longest).toBeLessThan(roundTrip + 200 * millisecond);
});

test("it may begin with more", () => {
  expect(new SendWindow().bytes).toBe(part);
  expect(new SendWindow(mebibyte).bytes).toBe(mebibyte);
  expect(sent(12.5, 2 * mebibyte).longest).toBeLessThan(roundTrip + 200 * millisecond);
});

test("one round trip that is too short does not keep the window small", () => {
  const window = new SendWindow();
  window.acknowledged(millisecond, part);
  for (let i = 0; i < 10; i++) window.acknowledged(200 * millisecond, window.bytes);
  expect(window.bytes).toBeGreaterThan(mebibyte);
});
