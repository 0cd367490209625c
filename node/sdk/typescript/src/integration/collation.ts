// Asks a database which letters it finds equal in the columns of a key. The name of a collation does not show that:
// Swedish distinguishes "ä" from "a", and Turkish "I" from "i".
import type { SqlExecutor } from "@signalbox/sdk";
import { quoteName, quoteTable, type TableName } from "./statements";

/** Each letter of the first text equals the one at its position in the second. A single letter equals the whole text. */
type Letters = readonly [from: string, to: string];

/** The equal letters for each column of a key. */
export interface KeyCollation {
  columns: string[];
  equal: Letters[][];
  /** The field of a result that has the columns, if it is not the result itself. */
  within?: string | undefined;
}

const byCase = (upper: string): Letters => [upper, upper.toLowerCase()];

// A database confirms each set as a whole. Where two letters form one, as "aa" in Danish, their spellings differ, so
// the sets have such pairs too.
const ascii = [byCase("ABCDEFGHJKLMNOPQRSTUVWXYZ aA cH cS lJ lL"), byCase("I")];
const letters: Letters[] = [
  ...ascii,
  byCase("ÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÐÑÒÓÔÕÖØÙÚÛÜÝÞ"),
  byCase("ĀĂĄĆČĎĐĒĖĘĚĞĢĪĮĶĹĻĽŁŃŅŇŐŒŔŘŚŞŠŢŤŪŮŰŲŸŹŻŽȘȚ"),
  byCase("ΑΒΓΔΕΖΗΘΙΚΛΜΝΞΟΠΡΣΤΥΦΧΨΩΆΈΉΊΌΎΏ"),
  byCase("АБВГДЕЁЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯЄІЇ"),
  ["àáâãçèéêëìíîïñòóôõùúûýÿ áa çh", "aaaaceeeeiiiinoooouuuyy aa ch"],
  ["äåöü", "aaou"],
  ["āăąćčďēėęěğģīįķĺļľńņňőŕřśşšţťūůűųźżžșț", "aaaccdeeeeggiiklllnnnorrsssttuuuuzzzst"],
  ["ß", "s"],
  ["ß", "ss"],
];

/** Returns the sets for which the comparison of its two parameters holds. */
function confirmed(db: SqlExecutor, sets: Letters[], compare: (a: string, b: string) => string): Letters[] {
  const tests = sets.map((_, i) => `CASE WHEN ${compare(`:a${i}`, `:b${i}`)} THEN 1 ELSE 0 END AS equal${i}`);
  const row = db.one(`SELECT ${tests.join(", ")}`, Object.fromEntries(sets.flatMap(([from, to], i) => [[`a${i}`, from], [`b${i}`, to]])));
  return sets.filter((_, i) => Number(row?.[`equal${i}`]) === 1);
}

const mysqlColumn = `SELECT CAST(character_set_name AS CHAR) AS encoding, CAST(collation_name AS CHAR) AS rules FROM information_schema.columns
WHERE table_schema = COALESCE(NULLIF(:schema, ''), DATABASE()) AND table_name = :table AND LOWER(column_name) = LOWER(:name) AND RIGHT(collation_name, 4) <> '_bin'`;

function inMysql(db: SqlExecutor, { schema = "", table }: TableName, name: string): Letters[] {
  const [column] = db.query(mysqlColumn, { schema, table, name });
  if (column === undefined) return [];
  const text = (param: string): string => `CONVERT(CONVERT(${param} USING utf8mb4) USING ${quoteName(String(column.encoding), "mysql")}) COLLATE ${quoteName(String(column.rules), "mysql")}`;
  // A letter that the character set lacks becomes a question mark. MySQL would reject it in a parameter that is converted directly.
  return confirmed(db, letters, (a, b) => `${text(a)} = ${text(b)} AND LOCATE('?', ${text(a)}) = 0`);
}

/** It omits a column that a unique index compares in another way. */
const postgresColumn = `SELECT CASE WHEN t.typname = 'citext' THEN t.oid::regtype::text ELSE 'text' END AS type,
c.collnamespace::regnamespace::text || '.' || quote_ident(c.collname) AS rules, current_setting('server_encoding') AS encoding
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_type d ON d.oid = a.atttypid
JOIN pg_catalog.pg_type t ON t.oid = COALESCE(NULLIF(d.typbasetype, 0), d.oid) JOIN pg_catalog.pg_collation c ON c.oid = a.attcollation
WHERE a.attrelid = pg_catalog.to_regclass(:quoted) AND a.attname::text = :name AND (t.typname = 'citext' OR NOT c.collisdeterministic)
AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_index i, unnest(i.indkey::int2[], i.indcollation::oid[]) AS k (number, rules)
WHERE i.indrelid = a.attrelid AND i.indisunique AND k.number = a.attnum AND k.rules <> c.oid)`;

function inPostgres(db: SqlExecutor, table: TableName, name: string): Letters[] {
  const [column] = db.query(postgresColumn, { quoted: quoteTable(table), name });
  if (column === undefined) return [];
  const text = (param: string): string => `CAST(CAST(${param} AS text) AS ${String(column.type)}) COLLATE ${String(column.rules)}`;
  return confirmed(db, column.encoding === "UTF8" ? letters : ascii, (a, b) => `${text(a)} = ${text(b)}`);
}

const sqliteSchema = "COALESCE(NULLIF(:schema, ''), 'main')";
/** A row for each unique index of the column, or one without `rules` if it has none. */
const sqliteIndexes = `SELECT upper(k.coll) AS rules FROM pragma_table_info(:table, ${sqliteSchema}) c
LEFT JOIN (SELECT x.cid, x.coll FROM pragma_index_list(:table, ${sqliteSchema}) i, pragma_index_xinfo(i.name, ${sqliteSchema}) x
WHERE i."unique" AND NOT i.partial AND x."key") k ON k.cid = c.cid WHERE c.name = :name COLLATE NOCASE`;

/** The catalog lacks the collation of a column, but a union applies it. */
function inSqlite(db: SqlExecutor, table: TableName, name: string): Letters[] {
  const indexes = db.query(sqliteIndexes, { schema: table.schema ?? "", table: table.table, name });
  if (indexes.length === 0 || indexes.some(({ rules }) => rules !== null && rules !== "NOCASE")) return [];
  const union = `SELECT ${quoteName(name, "sqlite")} FROM ${quoteTable(table)} WHERE 0 UNION SELECT 'a' UNION SELECT 'A'`;
  return db.query(union).length === 1 ? ascii : [];
}

/** Returns undefined if the table distinguishes all letters in its key, or does not exist. */
export function keyCollation(db: SqlExecutor, table: TableName, columns: readonly string[], within?: string): KeyCollation | undefined {
  const equalIn = table.driver === "mysql" ? inMysql : table.driver === "postgres" ? inPostgres : table.driver === "sqlite" ? inSqlite : undefined;
  const equal = columns.map((name) => equalIn?.(db, table, name) ?? []);
  return equal.some((sets) => sets.length > 0) ? { columns: [...columns], equal, within } : undefined;
}
