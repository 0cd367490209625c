// Finds out whether a write to a table of MySQL can reach an engine without transactions, such as MyISAM.
import type { SqlExecutor } from "@signalbox/sdk";
import type { TableName } from "./statements";

const inSchema = "COALESCE(NULLIF(:schema, ''), DATABASE())";

const withoutTransactions = `SELECT 1 AS found FROM information_schema.tables t JOIN information_schema.engines e ON e.engine = t.engine
WHERE t.table_schema = ${inSchema} AND e.transactions <> 'YES'`;

const definitions = [
  `SELECT CAST(view_definition AS CHAR) AS code FROM information_schema.views WHERE table_schema = ${inSchema} AND table_name = :name`,
  `SELECT CAST(action_statement AS CHAR) AS code FROM information_schema.triggers WHERE event_object_schema = ${inSchema} AND event_object_table = :name`,
];

/** Returns the qualifiers in SQL. They include every schema that it names. */
function qualifiersIn(code: string): string[] {
  const names = Array.from(code.matchAll(/(?:`([^`]+)`|"([^"]+)"|([\w$\u0080-\uffff]+))\s*\./g), (match) => (match[1] ?? match[2] ?? match[3])!);
  return [...new Set(names)];
}

/** A view or a trigger can write to any table of its own schema, and of those that it names. */
export function reachesOtherEngine(tx: SqlExecutor, { schema = "", table }: TableName): boolean {
  const params = { schema, name: table };
  if (tx.one(`${withoutTransactions} AND t.table_name = :name`, params) !== null) return true;
  const codes = definitions.flatMap((sql) => tx.query(sql, params)).map(({ code }) => (typeof code === "string" ? code : ""));
  if (codes.length === 0) return false;
  return [schema, ...qualifiersIn(codes.join("\n"))].some((one) => tx.one(`${withoutTransactions} LIMIT 1`, { schema: one }) !== null);
}
