/**
 * Takes a tenth of a protocol's throughput, on any machine. Extra work per message would not, because batches grow to absorb
 * it. Here all replicas stall in the same tenth of the machine's time, and closed-loop clients cannot make up for that.
 */
import type { Protocol } from "paxbench";

export const handicap = 0.1;

/**
 * This is in ms. It divides the length of a turn, so every turn loses the same time. A stall is much longer than a request,
 * so little of it is hidden by work that clients had left, and it is much shorter than a timeout.
 */
const period = 50;

/** With this offset, the cheaper `performance.now()` is the same in all threads and processes. */
const origin = -performance.now() + Number(process.hrtime.bigint()) / 1e6;

/** It spins, because a sleep ends late and gives the core to the compiler and the checker. */
const stall = (): void => {
  while ((origin + performance.now()) % period < handicap * period);
};

export const withHandicap = (protocol: Protocol): Protocol => ({
  ...protocol,
  create(env, effects, options) {
    const replica = protocol.create(env, effects, options);
    const [onRequest, onMessage] = [replica.onRequest.bind(replica), replica.onMessage.bind(replica)];
    replica.onRequest = (command) => {
      stall();
      onRequest(command);
    };
    replica.onMessage = (from, message) => {
      stall();
      onMessage(from, message);
    };
    return replica;
  },
});
