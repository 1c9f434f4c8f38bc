/** Finds free loopback ports for the nodes of a local cluster. */
import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";

/**
 * Ports are claimed in blocks. The process that listens on a block's first port may use the others until it ends. So
 * two concurrent runs never choose the same port, although a replica binds its port late and releases it while it is
 * down.
 */
const block = 250;
/** All blocks lie below the ephemeral ports, so no outgoing connection takes the port of a replica that is down. */
const first = 10_000;
const blocks = 88;

let claimed: Promise<number> | null = null;
let allocated = 0;

/** Returns `count` free ports, which must be fewer than 250. */
export const freePorts = async (count: number): Promise<number[]> => {
  const start = await (claimed ??= claimBlock());
  const ports: number[] = [];
  while (ports.length < count) {
    const port = start + 1 + (allocated++ % (block - 1));
    const probe = await listening(port); // One of our clusters may still use the port, or one that outlived its parent.
    if (probe === null) continue;
    await new Promise((resolve) => probe.close(resolve));
    ports.push(port);
  }
  return ports;
};

const claimBlock = async (): Promise<number> => {
  for (;;) {
    const start = first + block * randomInt(blocks);
    const guard = await listening(start);
    if (guard === null) continue;
    guard.unref();
    return start;
  }
};

/** Resolves to null if the port is taken. */
const listening = (port: number): Promise<Server | null> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(null));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
