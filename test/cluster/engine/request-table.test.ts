/** Each test compares a table of requests with the ordinary path, which takes them one by one. */
import { commandIdOf, createRandom, pooledValue, type Random } from "paxbench";
import { expect, test } from "vitest";
import { DecodeError, Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { readIntervals } from "../../../src/sdk/core/interval-set.ts";
import { RequestTable } from "../../../src/sdk/core/request-table.ts";
import { writeRequest, type Request } from "../../../src/sdk/core/request.ts";
import { writeReplies, writeReply } from "../../../src/sdk/core/replies.ts";
import { resultToKeep } from "../../../src/cluster/engine/sessions.ts";
import { KvMachine } from "../../../src/cluster/machines/kv/machine.ts";
import { commandOf, get, inStep, put, started } from "./puppet.ts";
import { simulation } from "../../support/kinds.ts";

const seeds = Array.from({ length: 30 }, (_, seed) => seed);

const oneOf = <T>(random: Random, values: readonly T[]): T => values[random.below(values.length)]!;

/** Mostly what a table takes; now and then a retry, another operation, or a number, key or value of another length. */
const drawn = (random: Random, count: number): Request[] => {
  const clients = [0, 1, 127, 128, 4096, 4097, 20_000, 2 ** 27];
  const next = new Map(clients.map((client) => [client, oneOf(random, [0, 120, 16_380, 2 ** 21 - 5])]));
  const requests: Request[] = [];
  const rarely = (): boolean => random.below(150) === 0;
  while (requests.length < count) {
    const client = rarely() ? 2 ** 40 + requests.length : oneOf(random, clients);
    const sequence = next.get(client) ?? 0;
    next.set(client, sequence + 1);
    const others = ["", "a", "hot", "ключ", "client-0", "client-1", "clienT-0", `k${random.below(300)}`];
    const key = rarely() ? "k".repeat(130) : random.below(4) === 0 ? oneOf(random, others) : `client-${client}`;
    const length = random.below(8) === 0 ? oneOf(random, [0, 3, 4, 5, 127, 128, 129, 300]) : 16;
    const value = Array.from({ length }, () => random.below(256));
    if (rarely()) requests.push({ client, sequence, operation: { type: "delete", key } });
    else requests.push(random.below(3) === 0 ? get(client, sequence, key) : put(client, sequence, key, ...value));
    if (rarely()) requests.push(oneOf(random, requests));
  }
  return requests;
};

const encoded = (requests: readonly Request[]): Reader => {
  const writer = new Writer();
  writer.byte(0); // frames begin anywhere
  for (const request of requests) writeRequest(writer, request);
  return new Reader(writer.copy(), 1);
};

const inLots = (requests: readonly Request[], size: number): Request[][] =>
  Array.from({ length: Math.ceil(requests.length / size) }, (_, lot) => requests.slice(lot * size, (lot + 1) * size));

test("takes gets and puts up to the first other request, and says where that begins", () => {
  const plain = Array.from({ length: 40 }, (_, i) => (i % 2 === 0 ? get : put)(i * 100, i * 1000, "some key"));
  const table = new RequestTable();
  expect(
    table.read(encoded([...plain, { client: 0, sequence: 1, operation: { type: "delete", key: "a" } }, ...plain])),
  ).toBe(true);
  expect([table.count, table.clients[39], table.sequences[39]]).toEqual([40, 3900, 39_000]);
  expect(table.end).toBe(encoded(plain).end);
});

test.each(seeds)("leaves the state, answers and reports that single requests do: seed %i", simulation, (seed) => {
  // A table reports versions from its first row on if any row reads, so the first request does.
  const requests = [get(5, 0, "a"), ...drawn(createRandom(seed, "puts"), 900)];
  const after = (size: number) => {
    const puppet = started({ batch: size, commutative: seed % 2 === 0 });
    // Proposed before any is executed, so that retries come through the log.
    for (const lot of inLots(requests, size)) puppet.requests(0, ...lot);
    const lines = inStep(puppet, () => puppet.commands.forEach((command) => puppet.effects.execute(command)));
    const snapshot = new Reader(puppet.effects.snapshot!(), 1);
    for (let origin = 0; origin < 3; origin++) readIntervals(snapshot); // the commands differ
    return {
      applied: lines.filter((line) => line.startsWith("applied")),
      answers: lines.filter((line) => line.startsWith("respond")),
      state: Buffer.from(snapshot.bytes.subarray(snapshot.position)).toString("hex"),
    };
  };
  const tabled = after(300);
  expect(tabled.applied.length).toBeGreaterThan(850);
  expect(tabled).toEqual(after(3));
});

test.each(seeds)("makes the commands that single requests do: seed %i", simulation, (seed) => {
  const random = createRandom(seed, "intake");
  const requests = drawn(random, 600);
  const settings = { batch: oneOf(random, [1, 7, 200, 1024]), commutative: seed % 2 === 0 };
  const [single, tabled] = [started(settings), started(settings)];
  const before = commandOf(commandIdOf(1, 2), [requests[random.below(600)]!]);
  for (const puppet of [single, tabled]) inStep(puppet, () => puppet.effects.execute(before));
  single.requests(5, ...requests);
  const counted = inLots(requests, 100).map((lot) => tabled.engine.requestEncoded(encoded(lot), 5));
  tabled.engine.propose();
  expect(counted).toEqual(inLots(requests, 100).map((lot) => lot.length));
  expect(tabled.take()).toEqual(single.take());
  const bytesOf = ({ commands }: typeof single) =>
    commands.map(({ payload: { bytes, start, end }, ...rest }) => ({
      ...rest,
      payload: Buffer.from(bytes.subarray(start, end)).toString("hex"),
    }));
  expect(bytesOf(tabled)).toEqual(bytesOf(single));
});

test("fills a command with bytes as single requests do", () => {
  const requests = Array.from({ length: 200 }, (_, client) => put(client, 0, `k${client}`, ...new Uint8Array(1000)));
  const [single, tabled] = [started({ batch: 1024 }), started({ batch: 1024 })];
  single.requests(0, ...requests);
  tabled.engine.requestEncoded(encoded(requests), 0);
  tabled.engine.propose();
  expect(single.commands).toHaveLength(4);
  expect(tabled.commands.map(({ keys }) => keys)).toEqual(single.commands.map(({ keys }) => keys));
});

test("of a frame that is cut off takes the whole requests, and throws at the rest", () => {
  const requests = Array.from({ length: 30 }, (_, client) => put(client, 0, `k${client}`, ...new Uint8Array(16)));
  for (let missing = 1; missing < 23; missing++) {
    const [puppet, reader] = [started({ batch: 1024 }), encoded(requests)];
    reader.end -= missing;
    expect(() => puppet.engine.requestEncoded(reader, 0)).toThrow(DecodeError);
    puppet.engine.propose();
    expect(puppet.commands[0]!.payload.end - puppet.commands[0]!.payload.start).toBe(
      encoded(requests.slice(0, 29)).end - 1,
    );
  }
});

const writeOf = (length: number) =>
  ({ type: "put", key: `key ${length}`, value: new Uint8Array(length).fill(9) }) as const;

test.each([
  ["without headers", null, undefined],
  ["with headers", 2 ** 40, undefined],
  ["of reads beside the log", 7, "lease"],
] as const)("is answered with the bytes of single replies %s", (_, position, path) => {
  const numbers = [1, 127, 128, 2 ** 14, 2 ** 21, 2 ** 28 - 1];
  const lengths = [0, 3, 16, 127, 128, 20_000];
  const [single, tabled] = [new KvMachine(), new KvMachine()];
  const unwatched = { accessed() {}, scanned() {} };
  for (const machine of [single, tabled])
    for (const length of lengths.slice(0, -1)) machine.applyDecoded(writeOf(length), unwatched);
  const requests = numbers.flatMap((client, row) =>
    numbers.map((sequence, i): Request => {
      const read = get(client, sequence, `key ${lengths[i]}`);
      if (path !== undefined) return { ...read, sequence: -sequence, read: { by: path, minPosition: sequence } };
      return row === 1 ? { ...read, operation: writeOf(lengths[i]!) } : read;
    }),
  );
  const [table, expected, written] = [new RequestTable(), new Writer(), new Writer()];
  table.read(encoded([...requests, ...requests.slice(0, 1).map((first) => ({ ...first, client: 2 ** 40 }))]), path);
  expect(table.count).toBe(36);
  tabled.applyTable(table);
  for (let row = 0; row < table.count;) row = writeReplies(written, table, row, position);
  for (const { client, sequence, operation } of requests) {
    const result = single.applyDecoded(operation, unwatched);
    const header = position === null ? undefined : { position, mark: 0, versions: single.lastVersions() };
    writeReply(expected, { client, sequence, result, header });
  }
  expect(Buffer.from(written.copy()).equals(expected.copy())).toBe(true);
});

test("the session of a gateway's client keeps no shared buffer alive", () => {
  const result = { ok: true, value: pooledValue(1, 2, 8) };
  const kept = resultToKeep(2 ** 49, result) as typeof result;
  expect([kept, kept.value.buffer.byteLength]).toEqual([result, 8]);
});
