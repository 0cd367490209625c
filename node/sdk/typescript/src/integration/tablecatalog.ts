// Finds the columns for which rows with and without a value can share a statement.
import type { SqlExecutor } from "@signalbox/sdk";
import { isFakeDatabase } from "./node";
import { onlyConverts } from "./sqltext";
import { type Fallback, quoteName, quoteTable, type TableColumn, type TableName } from "./statements";

/** How a write can leave out the value of a column. */
export interface Omissions {
  /** NULL can stand for the missing value, and COALESCE retains the stored one. */
  coalesced: readonly TableColumn[];
  /** An upsert can omit the column, because it has a default or is nullable. */
  insertable: readonly TableColumn[];
  /** For coalesced columns in which an upsert cannot propose NULL, the value that it proposes instead. */
  fallbacks?: ReadonlyMap<TableColumn, Fallback>;
}

export const noOmissions: Omissions = { coalesced: [], insertable: [] };

const inSchema = "COALESCE(NULLIF(:schema, ''), DATABASE())";
/** MariaDB writes the default NULL as a word, and quotes any text. */
const mysqlDefault = "(c.column_default IS NOT NULL AND NOT (c.column_default = 'NULL' AND VERSION() LIKE '%MariaDB%'))";

// These queries omit a table with a trigger before its inserts, which could fill in a value that then replaces the stored one.
const postgresColumns = `SELECT a.attname::text AS name, a.attnotnull AS required, pg_catalog.format_type(a.atttypid, -1) AS type,
pg_catalog.pg_get_expr(d.adbin, d.adrelid) AS initial
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
WHERE c.oid = pg_catalog.to_regclass(:quoted) AND c.relkind IN ('r', 'p') AND t.typtype <> 'd' AND (a.attidentity = '' OR a.attname::text IN (:key))
AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND tgtype & 7 = 7)`;

/** These list the columns that are nullable or have a default. */
const insertableColumns: { [driver: string]: string } = {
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

interface PostgresColumn {
  name: string;
  required: boolean;
  type: string;
  /** The expression of its default. */
  initial: string | null;
}

const retainsNull = ({ cast }: TableColumn): boolean => cast === undefined || onlyConverts(cast);

/** Returns the default for a new row. For a stored one, it returns NULL if the column accepts that, and else its value. */
function fallbackOf({ name, required, type, initial }: PostgresColumn, table: TableName, key: [TableColumn, string][]): Fallback {
  const fresh = `CAST(${initial ?? "NULL"} AS ${type})`;
  return (valueOf) => {
    // Without the cast, the server would infer two types for the parameter of a key.
    const match = key.map(([column, keyType]) => `${quoteName(column.name, "postgres")} = CAST(${valueOf(column)} AS ${keyType})`);
    const stored = `FROM ${quoteTable(table)} WHERE ${match.join(" AND ")} LIMIT 1`;
    return required ? `(SELECT ${quoteName(name, "postgres")} ${stored} FOR NO KEY UPDATE), ${fresh}` : `CASE WHEN (SELECT 1 ${stored}) IS NULL THEN ${fresh} END`;
  };
}

/** PostgreSQL lets an upsert read its own table, so that every ordinary column can be coalesced. */
function postgresOmissions(tx: SqlExecutor, table: TableName, columns: readonly TableColumn[], key: readonly string[]): Omissions {
  const known = new Map(tx.query<PostgresColumn>(postgresColumns, { quoted: quoteTable(table), key }).map((column) => [column.name, column]));
  const listed = columns.filter(({ name }) => known.has(name));
  const keyTypes = listed.filter(({ name }) => key.includes(name)).map((column): [TableColumn, string] => [column, known.get(column.name)!.type]);
  const coalesced: TableColumn[] = [];
  const fallbacks = new Map<TableColumn, Fallback>();
  for (const column of listed.filter(retainsNull)) {
    const actual = known.get(column.name)!;
    const isPlain = !actual.required && actual.initial === null;
    if (!isPlain && (keyTypes.length < key.length || key.length === 0 || column.cast !== undefined)) continue;
    coalesced.push(column);
    if (!isPlain) fallbacks.set(column, fallbackOf(actual, table, keyTypes));
  }
  return { coalesced, fallbacks, insertable: listed.filter(({ name }) => !known.get(name)!.required || known.get(name)!.initial !== null) };
}

/** Reads the catalog for a write in a mode. */
export function omissionsOf(tx: SqlExecutor, table: TableName, columns: readonly TableColumn[], key: readonly string[], mode: string): Omissions {
  const { connection, driver, schema = "" } = table;
  if (isFakeDatabase(connection)) return noOmissions;
  if (mode === "update" && driver !== "mysql") return { coalesced: columns.filter(retainsNull), insertable: [] };
  if (driver === "postgres") return postgresOmissions(tx, table, columns, mode === "upsert" || mode === "mirror" ? key : []);
  const rows = tx.query(mode === "update" ? mysqlTextColumns : insertableColumns[driver]!, { schema, name: table.table });
  const hasDefault = new Map(rows.map((row) => [String(row.name).toLowerCase(), Number(row.has_default) === 1]));
  const insertable = columns.filter(({ name }) => hasDefault.has(name.toLowerCase()));
  return { coalesced: insertable.filter((column) => !hasDefault.get(column.name.toLowerCase()) && retainsNull(column)), insertable };
}
