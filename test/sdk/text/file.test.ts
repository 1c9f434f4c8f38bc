import { truncateSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { z } from "zod";
import { linesOf, readText } from "../../../src/sdk/text/file.ts";
import { fields, readShaped } from "../../../src/sdk/text/shaped.ts";
import { notices, saved, savings } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

test.each(["utf8", "utf16le"] as const)(
  "line ends and characters across chunks stay whole: %s",
  simulation,
  (encoding) => {
    for (const end of ["\n", "\r\n", "\r"]) {
      for (let length = 2 ** 16 - 8; length <= 2 ** 16; length++) {
        const lines = ["a".repeat(length) + "😀", "", "ü"];
        expect([...linesOf(saved(Buffer.from(lines.join(end), encoding)))]).toEqual(lines);
      }
    }
  },
);

test("Windows-1252 is said, and keeps apart what differs", () => {
  const told = notices();
  expect(readText(saved(Buffer.from("a\nMüller\nMöller \x80", "latin1")))).toBe("a\nMüller\nMöller €");
  expect(told).toEqual(['file:2: not UTF-8; read as Windows-1252, which gives "Müller"']);
});

test.each([
  [Buffer.concat([Buffer.from("ü\n"), Buffer.from("ü\n", "latin1")]), /file:2: not UTF-8, though line 1 is/],
  [gzipSync("a"), /compressed with gzip/],
  [Buffer.from("BZh61AY&SY"), /compressed with bzip2/],
  [Buffer.from("PK\x03\x04"), /saved as CSV/],
  [Buffer.from([255, 254, 0, 0, 97, 0, 0, 0]), /UTF-32/],
  [Buffer.from([255, 254, 97, 0, 98]), /UTF-16, but is cut off/],
])("what is no text is named: %#", (bytes, message) => expect(() => readText(saved(bytes))).toThrow(message));

test("the size is looked at before a byte is read", () => {
  const file = saved("");
  truncateSync(file, 2 ** 30);
  expect(() => readText(file)).toThrow(/too large; allowed: 8 MiB$/);
});

const shape = fields({ name: z.string(), count: z.number(), on: z.boolean(), kind: z.enum(["wal"]) });
const content = { name: "Zürich 2", count: 10_000, on: true, kind: "wal" };

test.each(savings)("JSON and YAML with %s", (_, save) => {
  for (const text of [JSON.stringify(content, null, 2), "name: Zürich 2\ncount: 10 000\non: Yes\nkind: WAL"])
    expect(readShaped(saved(save(text)), shape)).toEqual(content);
});

test.each([
  ['{\n"name": "a"\n"count": 1}', /file:3:1: a comma is missing/],
  ['{"name": "a", "count": [1,', /the file is cut off/],
  ["{“name”: “a”}", /file:1:2: curly quotes/],
  ['{"name": "a",\n"name": "b"}', /file:2:1: name is given twice/],
  ["name: a\ncount:1\non: true", /file:2:1: the line has no colon and space/],
  ["Name: a", /name is missing, and Name is not used \(rename it\?\); allowed: name, count/],
  ["[".repeat(100_000), /nested too deep/],
])("a mistake is told in our words: %#", (text, message) =>
  expect(() => readShaped(saved(text), shape)).toThrow(message),
);
