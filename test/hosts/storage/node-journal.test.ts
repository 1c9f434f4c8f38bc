import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { diskTime } from "../../../src/hosts/storage/disk-time.ts";
import { Journal } from "../../../src/hosts/storage/journal.ts";
import { NodeJournal } from "../../../src/hosts/storage/node-journal.ts";
import { until } from "../../support/cluster.ts";
import { identity, ownerOf } from "./fixtures/owner.ts";

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "paxbench-"))));
afterEach(() => rmSync(folder, { recursive: true }));

const partitioned = { ...identity, partitions: { splits: ["h", "p"], spread: false, manager: identity } };

const open = (hasPartitions = true) => {
  const durable: Record<number, number> = {};
  const opened = Journal.open(
    { ...ownerOf(0), ...(hasPartitions && { identity: partitioned }), folder, sync: true },
    {
      durable: (records) => journal.distribute(records, (group, own) => (durable[group] = own)),
      failed: (error) => expect.unreachable(error.message),
    },
  );
  const journal = new NodeJournal(opened, hasPartitions);
  const append = (group: number, text: string): void => journal.append(group, Buffer.from(`${text}…`), text.length);
  return { journal, durable, append, stored: opened.records };
};

const reopened = (): string[][] => {
  const { journal } = open();
  return [0, 1, 2].map((group) => journal.takeRecords(group).map((record) => Buffer.from(record).toString()));
};

test("one sync serves all groups, and each counts only its own records", async () => {
  const { journal, durable, append } = open();
  const before = diskTime().syncs;
  for (const [index, group] of [0, 2, 0, 1].entries()) append(group, `r${index}`);
  journal.flush();
  append(2, "late");
  expect(durable).toEqual({});
  await until(() => 0 in durable);
  expect([durable, diskTime().syncs - before]).toEqual([{ 0: 2, 1: 1, 2: 1 }, 1]);
  journal.flush();
  await until(() => durable[2] === 2);
  expect(reopened()).toEqual([["r0", "r2"], ["r3"], ["r1", "late"]]);
});

test("a rewrite shrinks the file although a group is idle, and keeps what is appended meanwhile", async () => {
  const { journal, durable, append } = open();
  append(1, "idle");
  append(0, "x".repeat(100_000));
  journal.flush();
  await until(() => 0 in durable);
  const states = new Map([0, 1].map((group) => [group, [Buffer.from(`state ${group}`)]]));
  const rewritten = new Promise((resolve) => journal.rewrite(states, resolve));
  append(2, "meanwhile");
  append(0, "too");
  expect(await rewritten).toBe(true);
  expect(durable).toEqual({ 0: 2, 1: 1, 2: 1 });
  expect(statSync(join(folder, "journal")).size).toBeLessThan(1000);
  expect(reopened()).toEqual([["state 0", "too"], ["state 1"], ["meanwhile"]]);
});

test("without partitions the header names no node, and records have no prefix", async () => {
  const { journal, durable, append } = open(false);
  append(0, "plain");
  journal.flush();
  await until(() => durable[0] === 1);
  const file = readFileSync(join(folder, "journal"));
  const header = file.toString("utf8", 32, 32 + file.readUInt32LE(16));
  expect([file.readUInt32LE(8), header]).toEqual([7, JSON.stringify(identity)]);
  expect(open(false).stored).toEqual([Buffer.from("plain")]);
});
