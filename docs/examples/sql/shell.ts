/** A shell for the database: `node shell.ts [URL]`. Statements end with a semicolon. Those from BEGIN to COMMIT are sent together. */
import { createInterface } from "node:readline";
import { tokensOf } from "./parse.ts";

const url = new URL("/v1/machine", process.argv[2] ?? "http://localhost:7379");

const fail = (message: string): void => {
  console.error(`error: ${message}`);
  process.exitCode = 1;
};

const send = async (statements: string[], tables: string[] = []): Promise<void> => {
  const body = JSON.stringify({ transaction: statements.map((sql) => ({ sql, tables })) });
  const response = await fetch(url, { method: "POST", body }).catch(() => null);
  if (response === null) return fail(`no reply from ${url.origin}; the statements may or may not have run`);
  const { result, message } = (await response.json()) as {
    result?: { columns: string[]; rows: unknown[][]; changes?: number }[];
    message: string;
  };
  if (result === undefined) {
    // DROP INDEX does not name its table, but the refusal does. A refused transaction has had no effect.
    const table = /^the statement uses the table (.*) without naming it/s.exec(message)?.[1];
    return table === undefined || tables.includes(table) ? fail(message) : send(statements, [...tables, table]);
  }
  for (const { columns, rows, changes } of result) {
    if (columns.length === 0) console.log(changes === undefined ? "ok" : `${changes} changed`);
    else
      for (const row of [columns, ...rows])
        console.log(row.map((value) => (typeof value === "string" ? value : JSON.stringify(value))).join(" | "));
  }
};

let transaction: string[] | null = null;
const run = async (sql: string): Promise<void> => {
  const words = tokensOf(sql).join(" ").toLowerCase();
  const keyword = /^(begin|commit|end|rollback)(?: deferred| immediate| exclusive)?(?: transaction)?$/.exec(words)?.[1];
  if (words === "") return;
  if (keyword === undefined) return transaction === null ? send([sql]) : void transaction.push(sql);
  if ((keyword === "begin") !== (transaction === null))
    return fail(`${transaction === null ? "no" : "a"} transaction is open`);
  const statements = transaction ?? [];
  transaction = keyword === "begin" ? [] : null;
  if (keyword !== "rollback" && statements.length > 0) await send(statements);
};

const lines = createInterface({
  input: process.stdin,
  ...(process.stdin.isTTY && { output: process.stdout }),
  prompt: "sql> ",
});
let text = "";
lines.prompt();
for await (const line of lines) {
  text += `${line}\n`;
  let start = 0;
  for (const { 0: word, index } of tokensOf(text)) {
    // The rest is a text in quotes that goes on in the next line.
    if (word === "'" || word === '"') break;
    if (word !== ";") continue;
    await run(text.slice(start, index));
    start = index + 1;
  }
  text = text.slice(start);
  if (process.stdin.isTTY) lines.prompt();
}
await run(text);
if (transaction !== null) fail("the last transaction has no COMMIT, and was not sent");
