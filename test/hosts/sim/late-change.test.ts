/** An attempt at a change of members that arrives when it was carried out, and another one after it. */
import { second, type Protocol } from "paxbench";
import { evenTopology, simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import multipaxos from "../../../protocols/multipaxos/index.ts";
import raft from "../../../protocols/raft/index.ts";
import { simulation } from "../../support/kinds.ts";

test.each([multipaxos, raft].map((protocol) => ({ name: protocol.name, protocol: protocol as unknown as Protocol })))(
  "$name: a replica that stood still hands on an old request, and members stay as they were wanted last",
  simulation,
  ({ protocol }) => {
    const { executedCommands, violations } = simulateProtocol(protocol, {
      replicas: 4,
      spares: 1,
      initialLeader: 1,
      topology: evenTopology(4, 20),
      clientsPerSite: 1,
      duration: 8 * second,
      scenario: {
        name: "late",
        steps: [
          // The operator asks it first.
          { at: second, fault: { type: "pause", replica: 0, for: 5 * second } },
          { at: second, fault: { type: "add", replica: 3 } },
          { at: second, fault: { type: "remove", replica: 3 } },
        ],
      },
    });
    expect(violations).toEqual([]);
    expect(executedCommands.map((count) => count !== null)).toEqual([true, true, true, false]);
  },
);
