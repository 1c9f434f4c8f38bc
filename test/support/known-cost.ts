/** EPaxos with a known CPU cost for each command that a replica gets from its own clients. */
import epaxos from "../../protocols/epaxos/index.ts";
import { NodeClock } from "../../src/hosts/runtime/node/clock.ts";
import { realCoreOf } from "../../src/hosts/runtime/node/slow-core.ts";

export const knownMicros = 1000;

const core = realCoreOf(new NodeClock());

export default {
  ...epaxos,
  name: "known-cost",
  create(...args: Parameters<typeof epaxos.create>) {
    const replica = epaxos.create(...args);
    const propose = replica.onRequest.bind(replica);
    replica.onRequest = (command) => {
      const began = core.cpu();
      while (core.cpu() - began < knownMicros);
      propose(command);
    };
    return replica;
  },
};
