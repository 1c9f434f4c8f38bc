/** A SQL database as a state machine. A command is one statement, or several that form a transaction. */
import { share } from "paxbench";
import { CommandError, defineMachine } from "paxbench/machine";
import { Database, type Statement } from "./database.ts";
import { parse } from "./parse.ts";
import { refuseOtherFields, validate } from "./validate.ts";

type Command = Statement | { readonly transaction: readonly Statement[] };

const statementsOf = (command: Command): readonly Statement[] => {
  const statements = command instanceof Object && "transaction" in command ? command.transaction : [command];
  if (Array.isArray(statements) && statements.length > 0 && statements.every((each) => typeof each?.sql === "string"))
    return statements;
  throw new Error('no statement; allowed: {"sql": "…", "parameters": […]}, or {"transaction": […]} with such');
};

const accounts = (table: string) => ({
  sql: `CREATE TABLE IF NOT EXISTS ${table} (id INTEGER PRIMARY KEY, balance INTEGER, changed TEXT, token INTEGER)`,
});

const deposit = (table: string, id: number, amount: number) => ({
  sql: `INSERT INTO ${table} VALUES (?, ?, datetime('now'), random() % 1000)
    ON CONFLICT DO UPDATE SET balance = balance + excluded.balance, changed = excluded.changed RETURNING *`,
  parameters: [id, amount],
});

export default defineMachine({
  name: "sql",
  create: () => new Database([]),

  keys(command: Command) {
    const statements = statementsOf(command);
    const parsed = statements.map(parse);
    if ("transaction" in command) refuseOtherFields(command, ["transaction"]);
    statements.forEach(validate);
    const tables = parsed.flatMap((each) => each.tables);
    // A statement such as SELECT 1 needs a key too.
    if (tables.length === 0) tables.push("no table");
    return parsed.every((each) => each.kind === "query") ? { reads: tables } : { writes: tables };
  },

  apply(database, command, context) {
    try {
      const results = database.transact(statementsOf(command), context);
      return "transaction" in command ? results : results[0];
    } catch (error) {
      // SQLite has rolled the transaction back.
      throw new CommandError((error as Error).message);
    }
  },

  snapshot: (database) => database.dump(),
  restore: (dump: string[]) => new Database(dump),

  // Each client is a branch of a bank with a table of its own. Some transfers go to the head office's table.
  workload: {
    options: {
      shared: share(0.1, "fraction of transfers that write the table of the head office"),
      queries: share(0.2, "fraction of commands that only read"),
    },
    next({ client, sequence, random }, { shared, queries }): Command {
      const branch = `branch_${client}`;
      if (sequence === 0) return { transaction: [accounts(branch), accounts("head_office")] };
      if (random.unit() < queries) return { sql: `SELECT count(*), sum(balance) FROM ${branch}` };
      const [to, amount] = [random.unit() < shared ? "head_office" : branch, 1 + random.below(100)];
      return { transaction: [deposit(branch, random.below(50), -amount), deposit(to, random.below(50), amount)] };
    },
  },
});
