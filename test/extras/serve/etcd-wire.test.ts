/** Sends bytes through a gateway's decoding, its methods, the state machine and the encoding of the response. */
import { readFileSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import protobuf from "protobufjs";
import { expect, onTestFinished, test, vi } from "vitest";
import { call as callCodec, encodeStatus } from "../../../src/cluster/machines/etcd/calls.ts";
import { Revisions } from "../../../src/cluster/machines/etcd/revisions.ts";
import { EtcdState } from "../../../src/cluster/machines/etcd/state.ts";
import { RpcError } from "../../../src/extras/serve/etcd/errors.ts";
import { servicesOf } from "../../../src/extras/serve/etcd/services.ts";
import { EtcdStore } from "../../../src/extras/serve/etcd/store.ts";
import { methods as known } from "../../../src/extras/serve/etcd/wire.ts";
import { decode, encode } from "../../../src/sdk/core/codec.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { seeds } from "../../support/seeds.ts";
import { simulation } from "../../support/kinds.ts";

const methods = known.filter(({ name }) => !["HashKV", "MoveLeader"].includes(name));
const proto = readFileSync(new URL("../../../src/cluster/machines/etcd/api.proto", import.meta.url), "utf8");
const root = protobuf.parse(proto, { keepCase: true }).root.resolveAll();
const definitionOf = ({ path, name }) => root.lookupService(/(\w+)\/\w+$/.exec(path)[1]).methods[name];

/** `send` resolves to the responses or to the text of a refusal, and rejects if the gateway has a defect. */
const newGateway = () => {
  const [state, journal] = [new EtcdState(), []];
  let isOver = false;
  onTestFinished(() => void (isOver = true));
  const isBefore = (revision) => !isOver && state.status.revision < revision;
  const replicas = {
    async submit(call) {
      if (call !== null) journal.push(call);
      return { value: call === null ? encodeStatus(state.status) : state.execute(call) };
    },
    async ask(query, { revision = 0 }) {
      while (isBefore(revision)) await turn();
      return state.answer(query);
    },
  };
  const store = new EtcdStore(replicas, { quota: 2 ** 30, timeout: 60_000 });
  const cluster = { header: (revision) => ({ revision }), members: () => [] };
  const { unary, streams } = servicesOf(store, cluster, { left: () => 1 }, "test");
  const send = async (method, bytes) => {
    const responses = [];
    const respond = (message) =>
      responses.push(definitionOf(method).resolvedResponseType.decode(method.encode(message)));
    const failed = Promise.withResolvers();
    const outlet = { send: respond, takes: () => true, drained: async () => {}, fail: failed.reject };
    // A lock may be taken, and an observer never ends.
    const left = new AbortController();
    void turn()
      .then(turn)
      .then(turn)
      .then(() => left.abort(new RpcError("cancelled", "cancelled")));
    const handler = streams[method.name]?.(outlet, left.signal);
    try {
      const request = method.decode(bytes);
      if (handler === undefined)
        respond(await unary[method.name](request, { bytes: bytes.length, signal: left.signal }));
      else await Promise.race([handler.request(request).then(turn), failed.promise]);
      return responses;
    } catch (error) {
      if (error instanceof RpcError) return error.message;
      throw new Error(`${method.name} ${Buffer.from(bytes).toString("hex", 0, 1000)}`, { cause: error });
    } finally {
      handler?.close?.();
    }
  };
  return { state, journal, send };
};

const pick = (random, choices) => choices[random.below(choices.length)];

const usual = { bool: [false, false, true], bytes: ["a", "b", "c", "\0"], number: [0, 0, 0, 1, 2] };
const extreme = {
  bool: [true],
  bytes: ["", "a/1", "\xff\xfe", "\xed\xa0\x80", "__proto__", "k".repeat(20_000)],
  number: [-1, 4, 5, 2 ** 31 - 1, 2 ** 32, "9007199254740993", "9223372036854775807", "-9223372036854775808"],
};

/** Draws any message of the type, whether it makes sense or not. */
const messageOf = (random, { fieldsArray }, depth = 0) => {
  const valueOf = ({ type, resolvedType }) => {
    if (resolvedType !== null) return messageOf(random, resolvedType, depth + 1);
    const values = random.below(8) === 0 ? extreme : usual;
    const value = pick(random, values[type] ?? values.number);
    return type === "bytes" ? Buffer.from(value, "latin1") : value;
  };
  const present = fieldsArray.filter(({ name }) => name === "key" || (depth < 7 && random.below(2) === 0));
  return Object.fromEntries(
    present.map((field) => [
      field.name,
      field.repeated ? Array.from({ length: random.below(4) }, () => valueOf(field)) : valueOf(field),
    ]),
  );
};

const damaged = (random, bytes) => {
  const [from, to] = [random.below(bytes.length + 1), random.below(bytes.length + 1)];
  const noise = Uint8Array.from({ length: random.below(12) }, () => pick(random, [0xff, random.below(256)]));
  return Buffer.concat([bytes.subarray(0, from), noise, bytes.subarray(pick(random, [to, from + noise.length]))]);
};

const txn = methods.find(({ name }) => name === "Txn");

test.each(seeds(5))(
  "seed %i: any bytes get a response or a refusal, and the journal replays",
  simulation,
  async (seed) => {
    const random = createRandom(seed, "wire");
    const { state, journal, send } = newGateway();
    // The members come from the cluster, which this gateway lacks.
    const drawn = [...methods.filter(({ name }) => !name.startsWith("Member")), txn, txn, txn, txn];
    const outcomes = new Set();
    for (let step = 0; step < 1000; step++) {
      const method = pick(random, drawn);
      const type = definitionOf(random.below(10) === 0 ? pick(random, methods) : method).resolvedRequestType;
      const bytes = type.encode(type.fromObject(messageOf(random, type))).finish();
      const outcome = await send(method, random.below(4) === 0 ? damaged(random, bytes) : bytes);
      outcomes.add(typeof outcome === "string" ? outcome : method.name);
    }
    const replayed = new EtcdState();
    for (const call of journal) replayed.execute(call);
    expect(replayed.digest()).toBe(state.digest());
    expect([...outcomes]).toEqual(
      expect.arrayContaining(["Txn", "Put", "Watch", "Lock", "the message is not a valid Txn request"]),
    );
  },
);

const field = (number, bytes) =>
  protobuf.Writer.create()
    .uint32(8 * number + 2)
    .bytes(bytes)
    .finish();

/** Encodes nested transactions of these widths, by hand because the library limits their depth. */
const nested = (widths, operation) => {
  let request;
  for (const width of widths.toReversed()) {
    request = Buffer.concat(Array(width).fill(field(2, operation)));
    operation = field(4, request);
  }
  return request;
};

const [read, put, deletion] = [1, 2, 3].map((number) => field(number, field(1, Buffer.from("k"))));
const tooMany = "etcdserver: too many operations in txn request";

test.each([
  ["128 levels", Array(128).fill(1), read, [{ succeeded: true }]],
  ["129 levels", Array(129).fill(1), read, tooMany],
  ["1,000 levels", Array(1000).fill(1), read, tooMany],
  ["10,000 operations", [10, 27, 36], deletion, [{ succeeded: true }]],
  ["10,001 operations", [1, 10, 27, 36], deletion, tooMany],
])("a transaction with %s", simulation, async (_, widths, operation, outcome) => {
  const { send } = newGateway();
  await send(txn, nested([1], put));
  expect({ outcome: await send(txn, nested(widths, operation)) }).toMatchObject({ outcome });
});

test(
  "a transaction that scans too much has no effect, unless it is replayed from a journal of 0.4.0",
  simulation,
  async () => {
    const { state, journal, send } = newGateway();
    const type = root.lookupType("TxnRequest");
    const run = (...success) => send(txn, type.encode({ success }).finish());
    const key = Buffer.from("k");
    const reads = (target) => ({
      txn: { success: Array.from({ length: 64 }, () => ({ range: { key, keysOnly: true, target } })) },
    });
    const [byKey, byValue] = [reads(0), reads(4)];
    await run({ put: { key, value: Buffer.alloc(2 ** 20) } });
    expect(await run(...Array.from({ length: 64 }, () => byKey))).toMatchObject([{ succeeded: true }]);
    expect(await run(...Array.from({ length: 60 }, () => byValue))).toMatchObject([{ succeeded: true }]);
    expect(await run({ put: { key: Buffer.from("l") } }, ...Array.from({ length: 61 }, () => byValue))).toBe(
      "etcdserver: request scans too many keys",
    );
    expect(state.status.revision).toBe(2);
    const { quota, requests } = decode(callCodec, journal.at(-1));
    state.execute(encode(callCodec, { quota, requests: [requests[0].operation] }));
    expect(state.status.revision).toBe(3);
  },
);

test("a transaction of too many scans is refused before the first", simulation, async () => {
  const { send } = newGateway();
  for (const group of "abcde") {
    const success = Array.from({ length: 120 }, (_, index) => ({ put: { key: Buffer.from(`k${group}${index}`) } }));
    await send(txn, root.lookupType("TxnRequest").encode({ success }).finish());
  }
  const scans = vi.spyOn(Revisions.prototype, "within");
  onTestFinished(() => scans.mockRestore());
  const all = field(3, Buffer.concat([field(1, Buffer.from("k")), field(2, Buffer.from("l"))]));
  expect(await send(txn, nested([20, 20, 20], all))).toBe("etcdserver: request scans too many keys");
  expect(scans).not.toHaveBeenCalled();
});

test("a response cannot repeat a few keys without end", simulation, async () => {
  const { send } = newGateway();
  const success = Array.from({ length: 100 }, (_, index) => ({ put: { key: Buffer.from(`k${index}`) } }));
  await send(txn, root.lookupType("TxnRequest").encode({ success }).finish());
  const list = field(1, Buffer.concat([field(1, Buffer.from("k")), field(2, Buffer.from("l"))]));
  expect(await send(txn, nested([45, 45], list))).toBe("etcdserver: response is too large");
});
