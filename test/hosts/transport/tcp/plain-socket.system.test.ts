import { once } from "node:events";
import { createServer, Socket, type AddressInfo } from "node:net";
import { createRandom } from "paxbench";
import { expect, onTestFinished, test } from "vitest";
import { PlainSocket } from "../../../../src/hosts/transport/tcp/plain-socket.ts";

const pair = async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const dialled = new PlainSocket().connect((server.address() as AddressInfo).port, "127.0.0.1");
  const early = dialled.writeNow(Uint8Array.of(1), 0, 1);
  const [[socket]] = await Promise.all([once(server, "connection"), once(dialled, "connect")]);
  const accepted = PlainSocket.replacing(socket);
  onTestFinished(() => [dialled, accepted].forEach((each) => each.destroy()));
  return { server: server.close(), dialled, accepted, early };
};

test("nothing is written at once before the connection stands, and its server closes all the same", async () => {
  const { server, early } = await pair();
  expect(early).toBe(0);
  await once(server, "close");
});

test.each([true, false])(
  "bytes arrive in order, written at once or after a wait, and stay as they are; own buffers: %s",
  async (hasOwnBuffers) => {
    const { dialled, accepted } = await pair();
    accepted.hasOwnBuffers = hasOwnBuffers;
    const random = createRandom(1, "bytes");
    const sent = Uint8Array.from({ length: 2 ** 24 }, (_, i) => i ^ (i >> 8) ^ (i >> 16));
    const chunks: Uint8Array[] = [];
    accepted.resume().onRead = (chunk) => chunks.push(chunk);
    let waited = 0;
    for (let from = 0; from < sent.length;) {
      // At first the other end reads nothing, so the system's buffers fill.
      const to = Math.min(sent.length, from + 1 + random.below(2 ** (4 + random.below(14))));
      const rest = dialled.writeNow(sent, from, to);
      if (rest < to) dialled.write(sent.subarray(rest, to));
      waited += to - rest;
      from = to;
      if (waited > 0) await new Promise(setImmediate);
    }
    dialled.end();
    await once(accepted, "end");
    expect(waited).toBeGreaterThan(0);
    expect(waited).toBeLessThan(sent.length / 2);
    expect(Buffer.compare(Buffer.concat(chunks), sent)).toBe(0);
  },
);

test("a write to a connection that was reset is an error of the socket", async () => {
  const { dialled, accepted } = await pair();
  dialled.pause();
  accepted.resetAndDestroy();
  await once(accepted, "close");
  const failed = once(dialled, "error");
  while (!dialled.destroyed) dialled.writeNow(Uint8Array.of(1), 0, 1);
  expect((await failed)[0].code).toMatch(/^(ECONNRESET|EPIPE)$/);
});

test("an accepted socket without a handle is used as it is, and reads", () => {
  const accepted = new Socket().pause();
  expect(PlainSocket.replacing(accepted)).toBe(accepted);
  expect([accepted.destroyed, accepted.isPaused()]).toEqual([false, false]);
  accepted.destroy();
});
