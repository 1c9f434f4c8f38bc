import { expect, test } from "vitest";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { packetLossRules } from "../../../src/bench/analysis/packet-loss.ts";
import { Packets } from "../../../src/cluster/network/packet-loss.ts";
import type { Random } from "../../../src/sdk/core/random.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const busy = { packets: 100, lone: 0, needed: 0 };

test.each([
  [[], []],
  [[{ ...busy, needed: 1_000_000 }], []],
  [[busy, { ...busy, needed: 1_000_001 }], ["congestion"]],
  [[{ ...busy, lone: 25 }], []],
  [[{ ...busy, lone: 26 }], ["idle"]],
  [[busy, ...Array.from({ length: 9 }, () => ({ packets: 1, lone: 1, needed: 0 }))], []],
])("a second of %j warns of %j", (lossy, expected) => {
  const warned = Object.entries(packetLossRules).filter(([, { detail }]) => detail({ lossy, measuredMs: 1000 }));
  expect(warned.map(([rule]) => rule)).toEqual(expected);
});

test.each<[Partial<RunFlags>, string[]]>([
  [{ set: ["packetLoss=0.01"] }, []],
  [{ set: ["packetLoss=0.01", "valueBytes=4096"] }, ["congestion"]],
  [{ set: ["packetLoss=0.1"], topology: "lan", clients: "1", rate: "100" }, ["idle"]],
  [{ set: ["packetLoss=0.1"], topology: "lan", clients: "1", duration: "200ms", warmup: "100ms" }, ["idle"]],
  [{ topology: "lan", clients: "1", rate: "100" }, []],
])("a run with %j warns of %j", simulation, async (flags, expected) => {
  const usual = { topology: "epaxos5-aws-2020", clients: "10", duration: "2s" };
  const { warnings } = await simulatedResult(await planOf(flagsOf({ ...usual, ...flags }), import.meta.dirname));
  expect(warnings.map(({ rule }) => rule).filter((rule) => rule in packetLossRules)).toEqual(expected);
});

test.each([
  [0.01, 60_000, 12.2],
  [0.0001, 200_000, 315.2],
])("at a loss of %d, CUBIC needs a round trip of %i µs for %d packets", (share, roundTrip, window) => {
  const packets = new Packets({ share, roundTrip }, { unit: () => 0.5 } as Random);
  packets.send(0, window * 1448);
  expect(packets.takeUsage().needed / roundTrip).toBeCloseTo(1, 3);
});
