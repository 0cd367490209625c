// Finds out whether a write to a table of MySQL can reach an engine without transactions, such as MyISAM.
import type { SqlExecutor } from "@signalbox/sdk";
import type { TableName } from "./statements";
import type { EngineReach } from "./types";

const inSchema = "COALESCE(NULLIF(:schema, ''), DATABASE())";

const withoutTransactions = "information_schema.tables t JOIN information_schema.engines e ON e.engine = t.engine WHERE e.transactions <> 'YES'";

const ownEngine = `SELECT 1 AS found FROM ${withoutTransactions} AND t.table_schema = ${inSchema} AND t.table_name = :name`;

/** `named` is null if the user sees no such table. */
const otherEngines = `SELECT MAX(INSTR(:code, CAST(t.table_name AS CHAR))) AS named FROM ${withoutTransactions}
AND t.table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`;

const definitions = [
  `SELECT CAST(view_definition AS CHAR) AS code FROM information_schema.views WHERE table_schema = ${inSchema} AND table_name = :name`,
  `SELECT CAST(action_statement AS CHAR) AS code FROM information_schema.triggers WHERE event_object_schema = ${inSchema} AND event_object_table = :name`,
];

const visibleTable = "SELECT 1 AS found FROM information_schema.tables WHERE table_schema = :schema AND table_name = :name";

const identifier = '(`[^`]+`|"[^"]+"|[\\w$\\u0080-\\uffff]+)';
const qualifiedTable = new RegExp(`\\b(?:FROM|JOIN|INSERT|REPLACE|INTO|UPDATE|CALL)[\\s(]+(?!NEW\\.)${identifier}\\s*\\.\\s*${identifier}`, "gi");

const unquoted = (name = ""): string => name.replace(/^[`"]|[`"]$/g, "");

/** Reports whether SQL names a table with its schema, and the user cannot see that table. Its engine is then unknown. */
function namesInvisibleTable(tx: SqlExecutor, code: string): boolean {
  return Array.from(code.matchAll(qualifiedTable)).some(([, schema, name]) => tx.one(visibleTable, { schema: unquoted(schema), name: unquoted(name) }) === null);
}

/** A view or a trigger can write to a table of any schema, through other views, triggers and procedures. */
export function engineReachOf(tx: SqlExecutor, { schema = "", table }: TableName): EngineReach {
  const params = { schema, name: table };
  if (tx.one(ownEngine, params) !== null) return "likely";
  const codes = definitions.flatMap((sql) => tx.query(sql, params)).map(({ code }) => (typeof code === "string" ? code : ""));
  if (codes.length === 0) return "none";
  const all = codes.join("\n");
  const named: unknown = tx.one(otherEngines, { code: all })?.named ?? null;
  if (named === null) return namesInvisibleTable(tx, all) ? "possible" : "none";
  const isHidden = codes.includes(""); // the user lacks the privilege to read it
  return isHidden || Number(named) > 0 ? "likely" : "possible";
}
