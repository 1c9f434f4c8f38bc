import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { Ledger } from "../../../../src/check/ledger.ts";
import { Reader, Writer } from "../../../../src/sdk/core/bytes.ts";
import { Cells } from "../../../../src/cluster/machines/kv/cells.ts";
import { RequestTable } from "../../../../src/sdk/core/request-table.ts";
import { writeRequest } from "../../../../src/sdk/core/request.ts";
import {
  ExecutionLog,
  ExecutionReader,
  partsOf,
  type ExecutionChunk,
} from "../../../../src/hosts/runtime/node/executions.ts";
import { decodeReport, encodeReport } from "../../../../src/hosts/runtime/processes/control.ts";
import { simulation } from "../../../support/kinds.ts";

/** A log and keys per replica, all into one ledger; `chunks` counts what crossed. */
const connect = (
  replicas: number,
): { logs: ExecutionLog[]; cells: Cells[]; ledger: Ledger; chunks: ExecutionChunk[] } => {
  const ledger = new Ledger(replicas, { restarts: false });
  const chunks: ExecutionChunk[] = [];
  const cells = Array.from({ length: replicas }, () => new Cells());
  const logs = cells.map((own, replica) => {
    const reader = new ExecutionReader(ledger, replica);
    return new ExecutionLog(
      (chunk) => {
        chunks.push(structuredClone(chunk));
        reader.take(structuredClone(chunk));
      },
      (writer, key) => own.writeKey(writer, key),
    );
  });
  return { logs, cells, ledger, chunks };
};

test("nothing is delivered before a chunk is full, or it is asked for", () => {
  const { logs, cells, chunks } = connect(1);
  logs[0]!.add(cells[0]!.of("a"), false, 0, 0);
  expect(chunks).toEqual([]);
  logs[0]!.flush();
  logs[0]!.flush();
  expect(chunks).toHaveLength(1);
});

test("equal histories over many chunks and keys are clean, whatever numbers the keys have", simulation, () => {
  const { logs, cells, ledger, chunks } = connect(2);
  const entries = Array.from({ length: 20_000 }, (_, i) => ({
    key: `k${i % 300}`,
    readOnly: i % 5 === 0,
    sequence: i,
  }));
  // The other replica meets the keys in another order: it executes each key's requests in turn.
  const byKey = entries.toSorted((a, b) => b.key.localeCompare(a.key) || a.sequence - b.sequence);
  for (const { key, readOnly, sequence } of entries) logs[0]!.add(cells[0]!.of(key), readOnly, 7, sequence);
  for (const { key, readOnly, sequence } of byKey) logs[1]!.add(cells[1]!.of(key), readOnly, 7, sequence);
  for (const log of logs) log.flush();
  expect(chunks.length).toBeGreaterThan(4);
  const named = chunks.map(({ newKeys }) => Buffer.from(newKeys).toString("latin1")).join("");
  expect(named.match(/k\d+/g)).toHaveLength(600);
  expect(ledger.violations).toEqual([]);
});

test("the ledger sees key, request and order as they were", () => {
  const { logs, cells, ledger } = connect(2);
  logs[0]!.add(cells[0]!.of("x"), false, 1, 10);
  logs[0]!.add(cells[0]!.of("y"), false, 2_000_000, 4_000_000_000);
  logs[0]!.addScan(3, 31);
  logs[0]!.flush();
  logs[1]!.add(cells[1]!.of("y"), false, 3, 30);
  logs[1]!.add(cells[1]!.of("z"), false, 1, 10);
  logs[1]!.addScan(3, 31);
  for (const log of logs) log.flush();
  expect(ledger.violations).toEqual([
    {
      check: "ledger",
      detail: 'key "y" position 0: replica 1 executed 3.30, but replica 0 executed 2000000.4000000000 there before',
    },
    { check: "ledger", detail: "replica 1 executed scan 3.31 after 2 writes, but replica 0 after others" },
  ]);
});

test("a request on several keys is one request", () => {
  const { logs, cells, ledger } = connect(1);
  for (const key of ["x", "y"]) logs[0]!.add(cells[0]!.of(key), false, 1, 10, key === "y");
  logs[0]!.flush();
  expect(ledger.violations).toEqual([]);
});

test.each([
  ["their own keys", (client: number) => `k${client}`],
  ["one shared key", () => "hot"],
])("writes of clients on %s cross as one record each", (_, keyOf) => {
  const { logs, cells, chunks } = connect(1);
  for (let i = 0; i < 5000; i++) logs[0]!.add(cells[0]!.of(keyOf(i % 8)), false, i % 8, Math.floor(i / 8));
  logs[0]!.flush();
  expect([logs[0]!.size, ...chunks.map(({ words }) => words.length / 3)]).toEqual([5000, 4096, 904]);
});

test("through chunks the ledger finds what it finds request by request", simulation, () => {
  let refuted = 0;
  const seeds = 400;
  for (let seed = 0; seed < seeds; seed++) {
    const random = createRandom(seed, "chunks");
    const sequences = [0, 0, 0];
    const requests = Array.from({ length: 120 }, () => {
      const client = random.below(3);
      const kind = ["scan", "read", "both", "hot", "hot"][random.below(24)] ?? "own";
      const keys =
        kind === "scan"
          ? []
          : kind === "both"
            ? [`k${client}`, "hot"]
            : kind === "hot"
              ? ["hot"]
              : [`k${kind === "read" ? random.below(3) : client}`];
      return { client, sequence: sequences[client]!++, keys, readOnly: kind === "read" };
    });
    // The second replica swaps two neighbours, which may commute; or it leaves one out, or repeats one.
    const at = random.below(119);
    const [one, next] = [requests[at]!, requests[at + 1]!];
    const instead = [[next], [one, one, next]][random.below(8)] ?? [next, one];
    const orders = [requests, requests.toSpliced(at, 2, ...instead)];
    const { logs, cells, ledger } = connect(2);
    const direct = new Ledger(2, { restarts: false });
    for (const [replica, order] of orders.entries()) {
      for (const { client, sequence, keys, readOnly } of order) {
        if (keys.length === 0) {
          logs[replica]!.addScan(client, sequence);
          direct.scanned(replica, client, sequence);
        }
        for (const [i, key] of keys.entries()) {
          logs[replica]!.add(cells[replica]!.of(key), readOnly, client, sequence, i > 0);
          direct.executed(replica, key, readOnly, client, sequence, i > 0);
        }
        if (random.below(40) === 0) logs[replica]!.flush();
      }
      logs[replica]!.flush();
    }
    const verdictOf = (checker: Ledger) => {
      for (const [client, count] of sequences.entries()) checker.acknowledged(client, count);
      const checks = new Set(checker.violations.map(({ check }) => check));
      return [...checks, ...checker.checkDurability([0, 1]).map(({ detail }) => detail)].toSorted();
    };
    expect(verdictOf(ledger), `seed ${seed}`).toEqual(verdictOf(direct));
    if (verdictOf(direct).length > 0) refuted++;
  }
  expect([refuted > seeds / 4, refuted < (3 * seeds) / 4]).toEqual([true, true]);
});

test("a table of puts crosses as its requests do one by one, without those of other runs", () => {
  const firstClient = 100;
  const random = createRandom(1, "table");
  const sequences = new Map<number, number>();
  const writer = new Writer();
  for (let i = 0; i < 250; i++) {
    const client = [7, 100, 101, 102, 100 + 2 ** 21][random.below(5)]!;
    const sequence = (sequences.get(client) ?? 0) + (random.below(20) === 0 ? 2 : 1);
    sequences.set(client, sequence);
    const key = random.below(10) === 0 ? "hot" : `client-${client}`;
    writeRequest(writer, { client, sequence, operation: { type: "put", key, value: new Uint8Array(16) } });
  }
  const puts = new RequestTable();
  puts.read(new Reader(writer.copy()));
  expect(puts.count).toBe(250);
  const [tabled, single] = [connect(1), connect(1)];
  for (const { cells } of [tabled, single]) cells[0]!.applyTable(puts);
  tabled.logs[0]!.addTable(puts, firstClient);
  for (let row = 0; row < puts.count; row++) {
    const client = puts.clients[row]! - firstClient;
    if (client >= 0 && client <= 2) single.logs[0]!.add(puts.cells[row]!, false, client, puts.sequences[row]!);
  }
  for (const { logs } of [tabled, single]) logs[0]!.flush();
  expect([tabled.logs[0]!.size, tabled.chunks]).toEqual([single.logs[0]!.size, single.chunks]);
  expect(single.chunks[0]!.words.length / 3).toBe(single.logs[0]!.size);
});

test("no chunk, and no part of one, begins in the middle of a request", () => {
  const { logs, cells, chunks } = connect(1);
  const widths = Array.from({ length: 3000 }, (_, sequence) => (sequence === 1300 ? 9000 : 3));
  for (const [sequence, keys] of widths.entries())
    for (let key = 0; key < keys; key++) logs[0]!.add(cells[0]!.of(`k${key}`), false, 0, sequence, key > 0);
  logs[0]!.flush();
  const parts = chunks.flatMap((chunk) => partsOf(chunk, 256));
  expect([chunks.length, parts.length > 30]).toEqual([3, true]);
  expect(parts.filter(({ words }) => (words[0]! & 2) !== 0)).toEqual([]);
  expect(parts.reduce((sum, { words }) => sum + words.length / 3, 0)).toBe(widths.reduce((sum, keys) => sum + keys));
});

test("a report of executions keeps its group, tenure and keys", () => {
  const chunk = {
    words: Uint32Array.of(9, 4, 7, 2 ** 31).subarray(1),
    newNumbers: Uint32Array.of(1),
    newKeys: Uint8Array.of(1, 120),
  };
  const report = { type: "executed", group: 2, tenure: { range: 3, epoch: 1 }, chunk } as const;
  expect(decodeReport(encodeReport(report))).toEqual(report);
  expect(() => decodeReport(encodeReport(report).subarray(0, -1))).toThrow("cannot be read");
});

test("executions that wait behind a snapshot survive the reuse of their frame and of their words", () => {
  const ledger = new Ledger(2, { restarts: false });
  const readers = [0, 1].map((replica) => new ExecutionReader(ledger, replica));
  const report = (replica, sequences) => {
    const { logs, cells, chunks } = connect(1);
    for (const sequence of sequences) logs[0].add(cells[0].of("x"), false, 7, sequence);
    logs[0].flush();
    const frame = encodeReport({ type: "executed", chunk: chunks[0] });
    const { chunk } = decodeReport(frame);
    frame.fill(0);
    readers[replica].take(chunk);
  };
  readers[1].take(new Map([[7, [0, 0]]]));
  report(1, [2, 3]);
  report(0, [0, 1]);
  readers[1].release();
  expect(ledger.violations.map(({ detail }) => detail)).toEqual([
    'key "x" position 1: replica 1 executed 7.2, but replica 0 executed 7.1 there before',
  ]);
});
