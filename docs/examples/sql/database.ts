/** One replica's SQLite database. It lives in memory, because paxbench's journal and snapshots make it durable. */
import { DatabaseSync, type SQLInputValue, type SQLOutputValue } from "node:sqlite";
import type { Context } from "paxbench/machine";
import { guarded, maxValueBytes, type Guard } from "./guard.ts";
import { parse, type Parsed } from "./parse.ts";

type Value = null | boolean | number | string | { readonly hex: string };

export interface Statement {
  readonly sql: string;
  readonly parameters?: readonly Value[];
  /** Tables that the statement uses without naming them, as DROP INDEX does. */
  readonly tables?: readonly string[];
}

const maxResultLength = 2 ** 21;
const maxColumns = 1000;
const maxJoinedRows = 1e8;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Returns an expression that gives the column's value as SQL. Text is in hex, because it may not be valid UTF-8. `quote` loses the sign of -0.0. */
const literal = (column: string) =>
  `CASE WHEN typeof(${column}) = 'text' THEN 'CAST(x''' || hex(${column}) || ''' AS TEXT)'
    WHEN ${column} = 0 AND atan2(${column}, -1) < 0 THEN '-0.0' ELSE quote(${column}) END`;

const toSql = (value: Value): SQLInputValue => {
  if (typeof value === "boolean" || Number.isSafeInteger(value)) return BigInt(value as number);
  if (typeof value !== "object" || value === null) return value;
  if (/^(?:[\da-f]{2})*$/i.test(value.hex)) return Buffer.from(value.hex, "hex");
  throw new Error('a parameter is not a SQL value; allowed: null, a boolean, a number, a string, {"hex": "00ff"}');
};

/** A number that JSON cannot hold exactly becomes a string. */
const toJson = (value: SQLOutputValue): Value => {
  if (value instanceof Uint8Array) return { hex: Buffer.from(value).toString("hex") };
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  return value === Infinity || value === -Infinity ? String(value) : value;
};

export class Database {
  readonly #db = new DatabaseSync(":memory:", { readBigInts: true, returnArrays: true });
  readonly #guard: Guard = guarded(this.#db);
  readonly #withoutRowid = this.#db.prepare("SELECT wr FROM pragma_table_list(?)");

  constructor(dump: readonly string[]) {
    // AUTOINCREMENT creates sqlite_sequence, which then has the same place in the schema before and after a snapshot.
    this.#db.exec("CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT); DROP TABLE t; PRAGMA temp_store = MEMORY");
    // A constraint may depend on the time, and has been checked already.
    this.#db.exec("PRAGMA ignore_check_constraints = ON");
    for (const statement of dump) this.#db.exec(statement);
    this.#db.exec("PRAGMA ignore_check_constraints = OFF");
  }

  /** Runs all statements or none. */
  transact(statements: readonly Statement[], context: Context) {
    this.#guard.context = context;
    this.#db.exec("BEGIN");
    try {
      const results = statements.map((statement) => this.#run(statement));
      this.#db.exec("COMMIT");
      return results;
    } finally {
      if (this.#db.isTransaction) this.#db.exec("ROLLBACK");
    }
  }

  /** Returns statements that rebuild the database. SQLite's own pages would depend on the order of commands that commute. */
  dump(): string[] {
    const inserts = (table: string, columns: string[], order: string) =>
      this.#rows(`SELECT ${columns.map(literal).join()} FROM ${quoted(table)} ${order}`).map(
        (values) => `INSERT INTO ${quoted(table)} (${columns.join()}) VALUES (${values.join()})`,
      );
    const schema = this.#rows(
      "SELECT type, name, sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*' ORDER BY rowid",
    );
    const statements = schema.flatMap(([type, name, sql]) => {
      if (type !== "table") return sql!;
      const columns = this.#rows("SELECT name FROM pragma_table_info(?)", name!).map(([column]) => quoted(column!));
      return [
        sql!,
        ...(this.#hasRowid(name!)
          ? inserts(name!, ["_rowid_", ...columns], "ORDER BY _rowid_")
          : inserts(name!, columns, "")),
      ];
    });
    return [
      ...statements,
      "DELETE FROM sqlite_sequence",
      ...inserts("sqlite_sequence", ["name", "seq"], "ORDER BY name"),
    ];
  }

  #run(statement: Statement) {
    const parsed = parse(statement);
    const parameters = (statement.parameters ?? []).map(toSql);
    if (parsed.tables.length > 1) this.#refuseLargeJoin(statement.sql, parsed);
    const result = this.#restricted(parsed, () => {
      const prepared = this.#db.prepare(statement.sql);
      const rows: Value[][] = [];
      let length = 0;
      for (const row of prepared.iterate(...parameters)) {
        rows.push(Object.values(row).map(toJson));
        length += JSON.stringify(rows.at(-1)).length;
        if (length > maxResultLength) throw new Error(`the result is too long; allowed: ${maxResultLength} characters`);
      }
      return { columns: prepared.columns().map(({ name }) => name), rows };
    });
    if (parsed.kind === "query") return result;
    if (parsed.kind === "schema") {
      // A new generated column may fail on old rows. SQLite would notice that only when a snapshot is restored.
      if (/\balter\b/i.test(statement.sql)) new Database(this.dump()).#db.close();
      return { columns: [], rows: [] };
    }
    // After the largest possible rowid, SQLite would choose the next ones at random.
    for (const table of parsed.tables)
      if (this.#hasRowid(table) && this.#rows(`SELECT 1 FROM ${quoted(table)} WHERE _rowid_ > 1 << 62`).length > 0)
        throw new Error(`a rowid of ${table} is too large; allowed: up to 2^62`);
    return { ...result, changes: Number(this.#db.prepare("SELECT 1").run().changes) };
  }

  /** Nothing can interrupt a statement. This catches the usual cause of an endless one, a join without a condition. */
  #refuseLargeJoin(sql: string, parsed: Parsed): void {
    const plan = this.#restricted(parsed, () => this.#rows(`EXPLAIN QUERY PLAN ${sql}`));
    const scans = Map.groupBy(
      plan.filter(([, , , step]) => /^SCAN (?!CONSTANT ROW|.* VIRTUAL TABLE)/.test(step!)),
      ([, parent]) => parent,
    );
    const depth = Math.max(0, ...[...scans.values()].map((loops) => loops.length));
    if (depth < 2) return;
    const sizes = parsed.tables
      .filter((table) => this.#hasRowid(table) !== undefined)
      .map((table) => Number(this.#rows(`SELECT count(*) FROM ${quoted(table)}`)[0]));
    if (Math.max(10, ...sizes) ** depth > maxJoinedRows)
      throw new Error(`the join scans ${depth} tables in full; allowed: a condition that joins them`);
  }

  #restricted<T>(statement: Parsed, work: () => T): T {
    Object.assign(this.#guard, { statement, refusal: undefined });
    // A dump needs more of both than the statements that have filled the database.
    const { length, column } = this.#db.limits;
    Object.assign(this.#db.limits, { length: maxValueBytes, column: maxColumns });
    try {
      return work();
    } catch (error) {
      throw this.#guard.refusal === undefined ? error : new Error(this.#guard.refusal);
    } finally {
      this.#guard.statement = null;
      Object.assign(this.#db.limits, { length, column });
    }
  }

  /** Returns undefined if there is no such table. */
  #hasRowid(table: string): boolean | undefined {
    const row = this.#withoutRowid.get(table);
    return row && Number(row[0]) === 0;
  }

  #rows(sql: string, ...parameters: string[]): string[][] {
    return this.#db.prepare(sql).all(...parameters) as unknown as string[][];
  }
}
