import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { Cells } from "../../../src/cluster/machines/kv/cells.ts";
import { writeRequest, type ReadOptions, type Request } from "../../../src/sdk/core/request.ts";
import { get, inStep, put, started } from "./puppet.ts";

const read = (client: number, by: ReadOptions["by"], minPosition = 0): Request => ({
  ...get(client, -1, "k"),
  read: { by, minPosition },
});

test("each request has its own kind: those that arrive together go their ways", () => {
  const puppet = started({ self: 0 });
  for (const request of [read(1, "index"), read(2, "local"), get(3, 0, "k"), read(4, "index"), read(5, "lease")]) {
    const writer = new Writer();
    writeRequest(writer, request);
    puppet.engine.requestEncoded(new Reader(writer.copy()), 0);
  }
  puppet.engine.propose();
  expect(puppet.take()).toEqual([
    "respond 2.-1 ok",
    "read 0",
    "respond 5.-1 rejected",
    `index 0.${2 ** 47 + 1}`,
    "request 0.1",
  ]);
  const [apart, logged] = puppet.commands;
  expect(inStep(puppet, () => puppet.effects.read!(apart!), 7)).toEqual([
    "respond 1.-1 ok",
    "respond 4.-1 ok",
    "read 7 ×2",
  ]);
  expect(() => puppet.effects.read!(logged!)).toThrow("must be one that onRead received");
});

test("a write does not pass for a read", () => {
  const puppet = started();
  puppet.requests(0, { ...put(1, -1, "k", 9), read: { by: "local", minPosition: 0 } }, read(2, "local"));
  expect(puppet.take()).toEqual(["respond 1.-1 rejected", "respond 2.-1 ok", "read 0"]);
});

test("a local read waits for what its client has seen, be it executed or installed", () => {
  const [one, other] = [started(), started()];
  one.requests(0, put(1, 0, "k", 9));
  for (const puppet of [one, other]) puppet.requests(0, read(2, "local", 1));
  expect(other.take()).toEqual([]);
  expect(inStep(one, () => one.effects.execute(one.commands[0]!))).toContain("respond 2.-1 ok [9]");
  expect(inStep(other, () => other.effects.install!(one.effects.snapshot!()))).toContain("respond 2.-1 ok [9]");
});

test("a local read does not wait for what another client has seen", () => {
  const puppet = started();
  puppet.requests(0, put(1, 0, "k", 9));
  puppet.requests(0, read(2, "local", 1), read(3, "local", 2));
  const events = inStep(puppet, () => puppet.effects.execute(puppet.commands[0]!));
  expect(events.filter((event) => /^respond [23]/.test(event))).toEqual(["respond 2.-1 ok [9]"]);
});

test("an open read is rejected when a snapshot is installed, which may cover it", () => {
  const puppet = started();
  puppet.requests(0, read(1, "index"));
  puppet.take();
  expect(inStep(puppet, () => puppet.effects.install!(started().effects.snapshot!()))).toContain(
    "respond 1.-1 rejected",
  );
});

test("the version of a deleted key goes with a snapshot", () => {
  const [cells, other, writer] = [new Cells(), new Cells(), new Writer()];
  cells.written(cells.of("k"));
  cells.write(writer);
  other.replace(new Reader(writer.copy()));
  expect([other.get(other.of("k")), other.versionOf(other.of("k"))]).toEqual([null, 1]);
});

test.each([
  ["1, without versions", "01020101000001016b010900000101020000000100"],
  ["2, without the service", "02020101000001016b01020900000101020000000100"],
])("a snapshot of format %s, is installed", (_, hex) => {
  const puppet = started();
  puppet.effects.install!(Uint8Array.from(Buffer.from(hex, "hex")));
  puppet.requests(0, read(2, "local", 1));
  expect(puppet.take()).toContain("respond 2.-1 ok [9]");
});
