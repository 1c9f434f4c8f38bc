import { expect, test } from "vitest";
import { ClientConnections } from "../../../../src/hosts/runtime/processes/client-connections.ts";
import { FrameQueue } from "../../../../src/hosts/transport/frames.ts";

test.each([
  [1, 100],
  [3, 33],
  [8, 12],
  [101, 1],
])("each of %i load generators begins %i handshakes, and another when one ends", (generators, expected) => {
  const handshakes: ((failure: null) => void)[] = [];
  const endpoint = {
    clients: { has: () => false, frames: () => new FrameQueue() },
    dialClient: (_node, _client, ended) => handshakes.push(ended),
  };
  const connections = new ClientConnections({ endpoint, turn: (work) => work() } as never, generators);
  connections.slots = 300;
  for (let client = 0; client < 300; client++) connections.connect(0, client);
  expect(handshakes).toHaveLength(expected);
  handshakes[0]!(null);
  expect(handshakes).toHaveLength(expected + 1);
});
