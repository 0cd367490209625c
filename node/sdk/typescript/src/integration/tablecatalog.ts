// Finds the columns for which rows with and without a value can share a statement.
import type { SqlExecutor } from "@signalbox/sdk";
import { isFakeDatabase } from "./node";
import { onlyConverts } from "./sqltext";
import { quoteTable, type TableColumn, type TableName } from "./statements";

/** How a write can leave out the value of a column. */
export interface Omissions {
  /** NULL can stand for the missing value, and COALESCE retains the stored one. */
  coalesced: readonly TableColumn[];
  /** An upsert can omit the column, because it has a default or is nullable. */
  insertable: readonly TableColumn[];
}

export const noOmissions: Omissions = { coalesced: [], insertable: [] };

const inSchema = "COALESCE(NULLIF(:schema, ''), DATABASE())";
/** MariaDB writes the default NULL as a word, and quotes any text. */
const mysqlDefault = "(c.column_default IS NOT NULL AND NOT (c.column_default = 'NULL' AND VERSION() LIKE '%MariaDB%'))";

/**
 * These list the columns that are nullable or have a default. They omit a table with a trigger before its inserts,
 * which could fill in a value that then replaces the stored one.
 */
const insertableColumns: { [driver: string]: string } = {
  postgres: `SELECT a.attname::text AS name, (a.atthasdef OR a.attidentity <> '')::int AS has_default
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
WHERE c.oid = pg_catalog.to_regclass(:quoted) AND c.relkind IN ('r', 'p') AND t.typtype <> 'd' AND (a.atthasdef OR NOT a.attnotnull)
AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND tgtype & 7 = 7)`,
  mysql: `SELECT CAST(c.column_name AS CHAR) AS name, ${mysqlDefault} OR c.extra <> '' OR c.data_type = 'bit' AS has_default
FROM information_schema.columns c WHERE c.table_schema = ${inSchema} AND c.table_name = :name AND (${mysqlDefault} OR c.is_nullable = 'YES')
AND EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = ${inSchema} AND table_name = :name AND table_type = 'BASE TABLE')
AND NOT EXISTS (SELECT 1 FROM information_schema.triggers WHERE event_object_schema = ${inSchema} AND event_object_table = :name
AND event_manipulation = 'INSERT' AND action_timing = 'BEFORE')`,
  sqlite: `SELECT name, dflt_value IS NOT NULL AS has_default FROM pragma_table_info(:name, COALESCE(NULLIF(:schema, ''), 'main'))
WHERE pk = 0 AND (dflt_value IS NOT NULL OR "notnull" = 0)`,
};

/** In MySQL, COALESCE with a parameter converts the stored value to text, which is exact for these types. */
const mysqlTextColumns = `SELECT CAST(column_name AS CHAR) AS name, 0 AS has_default FROM information_schema.columns
WHERE table_schema = ${inSchema} AND table_name = :name
AND data_type IN ('char', 'varchar', 'tinytext', 'text', 'mediumtext', 'longtext', 'tinyint', 'smallint', 'mediumint', 'int', 'bigint', 'decimal', 'date')`;

/** Reads the catalog for a write that only updates rows, or one that can insert them. */
export function omissionsOf(tx: SqlExecutor, table: TableName, columns: readonly TableColumn[], onlyUpdates: boolean): Omissions {
  const { connection, driver, schema = "" } = table;
  if (isFakeDatabase(connection)) return noOmissions;
  const retainsNull = ({ cast }: TableColumn): boolean => cast === undefined || onlyConverts(cast);
  if (onlyUpdates && driver !== "mysql") return { coalesced: columns.filter(retainsNull), insertable: [] };
  const params = driver === "postgres" ? { quoted: quoteTable(table) } : { schema, name: table.table };
  const fold = (name: unknown): string => (driver === "postgres" ? String(name) : String(name).toLowerCase());
  const rows = tx.query(onlyUpdates ? mysqlTextColumns : insertableColumns[driver]!, params);
  const hasDefault = new Map(rows.map((row) => [fold(row.name), Number(row.has_default) === 1]));
  const insertable = columns.filter(({ name }) => hasDefault.has(fold(name)));
  return { coalesced: insertable.filter((column) => !hasDefault.get(fold(column.name)) && retainsNull(column)), insertable };
}
