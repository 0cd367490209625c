// The statement that creates a target's table. Hosted databases require a primary key: MySQL with
// sql_require_primary_key for every table, and PostgreSQL to update or delete the rows of a published one.
import { quoteName, quoteTable, type TableColumn } from "./statements";
import type { TableOptions } from "./table";

/** InnoDB indexes up to 3,072 bytes, and a character has up to four. It leaves room for columns without a length. */
const maxIndexedChars = 760;

const typeOf = ({ declared = "TEXT" }: TableColumn): string => declared;

const isUnbounded = (column: TableColumn): boolean => /^\w*(text|blob)\b/i.test(typeOf(column));

const lengthOf = (column: TableColumn): number => (isUnbounded(column) ? Infinity : Number(/\((\d+)\)/.exec(typeOf(column))?.[1] ?? 0));

/** MySQL needs a prefix of a TEXT column. MariaDB ignores this form of comment, and indexes a hash of the whole value. */
function mysqlKeyPart(column: TableColumn, parts: number): string {
  const prefix = /^tiny/i.test(typeOf(column)) ? 63 : Math.floor(maxIndexedChars / parts);
  return quoteName(column.name, "mysql") + (isUnbounded(column) ? ` /*!80000 (${prefix}) */` : "");
}

/** Returns a numbered column as the primary key. Where the server can, it hides the column from `SELECT *`. */
function surrogateKey({ driver, columns }: TableOptions): string {
  let name = "signalbox_id";
  const taken = columns.map((column) => column.name.toLowerCase());
  while (taken.includes(name)) name += "_";
  return driver === "mysql"
    ? `${name} bigint NOT NULL AUTO_INCREMENT /*!80023 INVISIBLE */ /*M!100303 INVISIBLE */ PRIMARY KEY`
    : `${name} bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY`;
}

export function createTable(options: TableOptions): string {
  const { driver, mode, columns, key: names = [] } = options;
  const parts = columns.map((column) => `${quoteName(column.name, driver)} ${typeOf(column)}${column.required === true ? " NOT NULL" : ""}`);
  const key = mode === "replace" ? [] : columns.filter(({ name }) => names.includes(name));
  const isDeclared = columns.some((column) => /primary key|auto_increment/i.test(typeOf(column)));
  const needsPrimary = !isDeclared && (driver === "mysql" || (driver === "postgres" && mode !== "insert"));
  // The key of an insert may be empty.
  const isPrimary = needsPrimary && key.length > 0 && mode !== "insert" && (driver !== "mysql" || key.reduce((sum, column) => sum + lengthOf(column), 0) <= maxIndexedChars);
  if (needsPrimary && !isPrimary) parts.push(surrogateKey(options));
  const keyParts = key.map((column) => (driver === "mysql" ? mysqlKeyPart(column, key.length) : quoteName(column.name, driver)));
  if (key.length > 0) parts.push(`${isPrimary ? "PRIMARY KEY" : "UNIQUE"} (${keyParts.join(", ")})`);
  return `CREATE TABLE IF NOT EXISTS ${quoteTable(options)} (${parts.join(", ")})`;
}
