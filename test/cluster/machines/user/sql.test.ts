/** The SQL database of docs/examples/sql, without a cluster. */
import { describe, expect, test } from "vitest";
import sql from "../../../../docs/examples/sql/machine.ts";
import { parseOptions } from "../../../../src/sdk/core/option.ts";
import { audit } from "../../../../src/cluster/machines/user/audit.ts";
import { Instance } from "../../../../src/cluster/machines/user/instance.ts";
import { firstCallsOf, workloadOf } from "../../../../src/cluster/machines/user/workload.ts";
import { simulation } from "../../../support/kinds.ts";

const now = Date.UTC(2030, 1, 3, 4, 5, 6);
const commandOf = (given) => (typeof given === "string" ? { sql: given } : given);
const callOf = (given, seed = 1) => JSON.stringify([now, seed, commandOf(given)]);

const database = (snapshot = null) => {
  const instance = new Instance(sql, snapshot);
  const run = (given) => {
    try {
      sql.keys(commandOf(given));
    } catch (error) {
      return { error: error.message };
    }
    return JSON.parse(instance.apply(callOf(given), false));
  };
  return { instance, run, rows: (given) => ((outcome) => outcome.result?.rows ?? outcome)(run(given)) };
};

const schema = [
  "CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT, x, twice AS (x * 2), at DEFAULT CURRENT_TIMESTAMP) -- end",
  'CREATE TABLE "B c" (k TEXT PRIMARY KEY, v CHECK (v < unixepoch())) WITHOUT ROWID',
  "CREATE TABLE plain (x)",
  "CREATE UNIQUE INDEX by_x ON plain (x)",
  "INSERT INTO a (x) VALUES (1), (0.1 + 0.2), (9e999), (x'00ff'), (CAST(x'ff0041' AS TEXT)), (9007199254740993), (-0.0), (8)",
  "DELETE FROM a WHERE id = 8",
  "INSERT INTO [b C] VALUES ('it''s; --', 1)",
  "INSERT INTO plain (rowid, x) VALUES (7, 'seven'), (3, random())",
];
const filled = () => {
  const db = database();
  for (const statement of schema) expect(db.run(statement).error).toBeUndefined();
  return db;
};

test("parameters and results keep their types", () => {
  const parameters = [1, 1.5, "'; DROP TABLE a", null, true, { hex: "00ff" }];
  expect(database().run({ sql: "SELECT typeof(?) AS t, ?, ?, ?, ?, ?, 1 << 60 AS big", parameters }).result).toEqual({
    columns: ["t", "?", "?", "?", "?", "?", "big"],
    rows: [["integer", 1.5, "'; DROP TABLE a", null, 1, { hex: "00ff" }, "1152921504606846976"]],
  });
});

test.each([
  [{ sql: "SELECT ?", params: [5] }, "no field params"],
  [{ transaction: [{ sql: "SELECT 1" }], parameters: [5] }, "no field parameters"],
  [{ sql: "SELECT ?2, ?, '?'", parameters: [1, 2] }, "parameter 3 is missing"],
  [{ sql: "SELECT ?", parameters: [2 ** 60] }, "beyond 2^53"],
  ["SELECT 9223372036854775808", "would be rounded"],
])("%j is refused, but keeps its effect if it is in a journal", (command, message) => {
  const { run, instance } = database();
  expect(run(command).error).toContain(message);
  expect(JSON.parse(instance.apply(callOf(command), false))).toHaveProperty("result");
});

test("integers of 64 bits are exact in both directions", () => {
  const query = { sql: "SELECT CAST(? AS INTEGER) + 1, -9223372036854775808", parameters: ["1234567890123456789"] };
  expect(database().rows(query)).toEqual([["1234567890123456790", "-9223372036854775808"]]);
});

const drawn = (seed) => new Instance(sql).apply(callOf("SELECT random(), randomblob(8)", seed), true);

test("time and randomness come from the command", () => {
  const times =
    "SELECT datetime('NOW', '+1 day'), date(), current_time, strftime('%Y'), unixepoch('subsec'), date(x'6e6f77')";
  expect(database().rows(times)).toEqual([
    ["2030-02-04 04:05:06", "2030-02-03", "04:05:06", "2030", now / 1000, "2030-02-03"],
  ]);
  expect(drawn(1)).toBe(drawn(1));
  expect(drawn(1)).not.toBe(drawn(2));
});

test("a transaction that fails has no effect", () => {
  const { run, rows } = filled();
  const transaction = ["UPDATE a SET x = 0", "DROP TABLE [b c]", "INSERT INTO plain VALUES ('seven')"].map(commandOf);
  expect(run({ transaction })).toEqual({ error: "UNIQUE constraint failed: plain.x" });
  expect(rows('SELECT (SELECT x FROM a WHERE id = 1), count(*) FROM "b c"')).toEqual([[1, 1]]);
  expect(run({ transaction: transaction.slice(0, 2) }).result.map(({ changes }) => changes)).toEqual([7, undefined]);
});

test("a snapshot has all values, rowids, indexes and sequences", () => {
  const original = filled();
  const copy = database(original.instance.snapshot());
  for (const query of [
    "SELECT *, typeof(x), hex(x), atan2(x, -1) FROM a",
    "SELECT rowid, * FROM plain, 'b c'",
    "SELECT rowid, * FROM sqlite_schema",
    "INSERT INTO a (x) VALUES (9) RETURNING id",
  ]) {
    const rows = original.rows(query);
    expect(rows.length).toBeGreaterThan(0);
    expect(copy.rows(query)).toEqual(rows);
  }
  expect(copy.instance.snapshot()).toEqual(original.instance.snapshot());
});

test.each([
  [
    "SELECT * FROM a, main.plain AS p JOIN (SELECT 1, 2 FROM [B c]) WHERE a.x IN (1, 2)",
    { reads: ["a", "plain", "b c"] },
  ],
  ["UPDATE OR IGNORE a SET x = 'FROM b' /* FROM c */", { writes: ["a"] }],
  ['SELECT ?1FROM "main"."a" NOT INDEXED', { reads: ["a"] }],
  ["WITH c AS (SELECT 1) \ufeffDELETE FROM a", { writes: ["a"] }],
  ["ALTER TABLE a RENAME TO ignore", { writes: ["a", "ignore", "sqlite_master"] }],
  ["ALTER TABLE a RENAME TO z", { writes: ["a", "z", "sqlite_master"] }],
])("the keys of %s", (statement, keys) => expect(sql.keys({ sql: statement, parameters: [1] })).toEqual(keys));

describe("refused without an effect", () => {
  test.each([
    ["ATTACH 'file' AS f", /begins with "attach"/],
    ["VACUUM INTO 'file'", /begins with "vacuum"/],
    ["PRAGMA temp_store_directory = '.'", /begins with "pragma"/],
    ["SELECT load_extension('file')", /load_extension/],
    ["SELECT 1; ATTACH 'file' AS f", /several statements/],
    ["SELEC 1", /begins with "selec"/],
    ["SELECT * FROM", /incomplete input/],
    ["SELECT * FROM missing", /no such table/],
    ["SELECT * FROM pragma_database_list", /internal/],
    ["SELECT * FROM dbstat", /internal/],
    ["CREATE TABLE t AS SELECT * FROM sqlite_schema", /internal/],
    ["CREATE TEMP TABLE t (x)", /not supported/],
    ["CREATE TABLE temp.t (x)", /not supported/],
    ["CREATE TABLE t AS SELECT rootpage FROM a AS window, sqlite_schema", /internal/],
    ["CREATE TABLE t (x --\r'\n REFERENCES a --'\n)", /foreign keys/],
    ["WITH c AS (SELECT $v(')) DELETE FROM a --') FROM a", /parameter has a name/],
    ["SELECT :update", /parameter has a name/],
    ["ALTER TABLE plain ADD COLUMN y AS (x ->> 'name')", /malformed JSON/],
    ["ALTER TABLE plain ADD COLUMN y DEFAULT 0 CHECK (y > 0)", /CHECK constraint/],
    ["CREATE VIEW v AS SELECT 1", /not supported/],
    ["CREATE VIRTUAL TABLE t USING fts5(x)", /not supported/],
    ["CREATE TABLE t (x REFERENCES a)", /foreign keys/],
    ["WITH r(n) AS (SELECT 1 UNION ALL SELECT n FROM r) SELECT count(*) FROM r", /recursive/],
    [`SELECT count(*) FROM ${Array.from({ length: 15 }, (_, n) => `a t${n}`).join()}`, /scans 15 tables/],
    ["INSERT INTO plain VALUES (zeroblob(1e9))", /too big/],
    ["SELECT randomblob(1e9)", /too big/],
    ["SELECT zeroblob(500000) FROM a", /result is too long/],
    ["SELECT last_insert_rowid()", /depends on the replica/],
    ["SELECT datetime('now', 'localtime')", /time zones/],
    ["INSERT INTO plain (rowid) VALUES (9223372036854775807)", /rowid of plain is too large/],
    ["DROP INDEX by_x", /"tables": \["plain"\]/],
    [{ sql: "SELECT ?", parameters: [[]] }, /not a SQL value/],
    [{ transaction: [] }, /no statement/],
    [null, /no statement/],
  ])("%j", simulation, (statement, message) => {
    const { run, instance } = filled();
    const before = instance.snapshot();
    expect(run(statement)).toEqual({ error: expect.stringMatching(message) });
    expect(instance.snapshot()).toEqual(before);
  });
});

test("a table cannot have more columns than a snapshot can read", () => {
  const columns = Array.from({ length: 2000 }, (_, n) => `c${n}`);
  expect(database().run(`CREATE TABLE t (${columns.join()})`).error).toMatch(/too many columns/);
});

test("json_each does not count as a table that a join scans", () => {
  const { run, rows } = filled();
  run({
    sql: "INSERT INTO a (x) SELECT value FROM json_each(?)",
    parameters: [JSON.stringify(Array(500).fill("[1]"))],
  });
  expect(rows("SELECT count(*) FROM a, json_each('[1]'), json_each('[1, 2]')")).toEqual([[1014]]);
});

test("the audit finds no mistake in the workload, or in changes of the schema", simulation, () => {
  const workload = workloadOf(sql);
  const changes = [
    "SELECT value FROM json_each('[1, 2]')",
    "ALTER TABLE plain ADD COLUMN y DEFAULT 5",
    { sql: "DROP INDEX by_x", tables: ["plain"] },
    "ALTER TABLE plain ADD COLUMN checked CHECK (checked > 0)",
    "ALTER TABLE plain RENAME TO other",
    "ALTER TABLE other RENAME COLUMN y TO z",
    "CREATE TABLE copy AS SELECT * FROM other",
    "ALTER TABLE other DROP COLUMN z",
    "SELECT * FROM sqlite_master",
    "DROP TABLE a",
  ];
  const { run } = filled();
  for (const statement of changes) expect(run(statement).error).toBeUndefined();
  const calls = firstCallsOf(workload, parseOptions("sql", workload.options, new Map()), 60);
  expect(audit(sql, [...[...schema, ...changes].map(callOf), ...calls], 1)).toBeNull();
});
