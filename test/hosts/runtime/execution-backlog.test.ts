import { expect, test } from "vitest";
import { ExecutionBacklog } from "../../../src/hosts/runtime/coordinator/execution-backlog.ts";
import type { ExecutionChunk } from "../../../src/hosts/runtime/node/executions.ts";
import { simulation } from "../../support/kinds.ts";

const chunkOf = (first: number, records: number): ExecutionChunk => ({
  words: Uint32Array.from({ length: 3 * records }, (_, i) => 3 * first + i),
  newNumbers: Uint32Array.of(first),
  newKeys: Uint8Array.of(0),
});

test("each reader gets all its records and keys in order, and a silent one holds up none", simulation, () => {
  const backlog = new ExecutionBacklog();
  const readers = [0, 1, 2].map(() => {
    const parts: ExecutionChunk[] = [];
    return { parts, take: (part) => void parts.push({ ...part, words: part.words.slice() }) };
  });
  const wordsOf = ({ parts }: (typeof readers)[number]) => parts.flatMap(({ words }) => [...words]);
  backlog.add(readers[2]!, chunkOf(0, 10));
  for (let chunk = 0; chunk < 20; chunk++)
    for (const reader of readers.slice(0, 2)) backlog.add(reader, chunkOf(4000 * chunk, 4000));
  const [first, second] = readers.map((reader) => wordsOf(reader).length / 3) as [number, number];
  expect(first).toBeGreaterThan(50_000);
  expect(Math.abs(first - second)).toBeLessThanOrEqual(256);
  backlog.flush();
  expect(readers.map((reader) => wordsOf(reader).filter((word, i) => word === i).length / 3)).toEqual([
    80_000, 80_000, 10,
  ]);
  expect(readers[0]!.parts.flatMap(({ newNumbers }) => [...newNumbers])).toEqual(
    Array.from({ length: 20 }, (_, i) => 4000 * i),
  );
});
