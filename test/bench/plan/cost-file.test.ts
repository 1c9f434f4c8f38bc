import { expect, test } from "vitest";
import { costsOf, sharedMachineOf, type CostFile } from "../../../src/bench/plan/draft/cost-file.ts";
import { noCosts } from "../../../src/hosts/sim/costs.ts";

const file: CostFile = {
  name: "x",
  source: "y",
  costs: { turn: 5, receive: 2, record: 1, sync: 3 },
  protocols: { slow: { receive: 20, execute: 7 } },
  load: { turn: 9 },
  judge: { execute: 0.3 },
};

test("a protocol's own costs stand above those of all; what nobody names is free", () => {
  expect(costsOf(file, { name: "other" }, "wal")).toEqual({ ...noCosts, turn: 5, receive: 2, record: 1, sync: 3 });
  expect(costsOf(file, { name: "slow" }, "wal")).toEqual({
    ...noCosts,
    turn: 5,
    receive: 20,
    record: 1,
    sync: 3,
    execute: 7,
  });
});

test("without durability there is no journal to write", () => {
  expect(costsOf(file, { name: "other" }, "none")).toEqual({ ...noCosts, turn: 5, receive: 2 });
});

test("one machine for all has cores, clients and a checker; else each replica has one, and those are free", () => {
  expect(sharedMachineOf(file, 2)).toEqual({
    cores: 2,
    load: { ...noCosts, turn: 9 },
    checker: { ...noCosts, execute: 0.3 },
  });
  expect(sharedMachineOf(file, 0)).toBeNull();
});
