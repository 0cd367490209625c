// The SQL of table targets. Names are always quoted, and values are always parameters.
import type { ExecManyOptions } from "../sql";
import { onlyConverts } from "./sqltext";
import type { Data } from "./types";

/** A table of an outgoing SQL connection. */
export interface TableName {
  connection: string;
  driver: string;
  schema?: string;
  table: string;
}

/** A mapped column. */
export interface TableColumn {
  name: string;
  /** SQL in which ? is the value. */
  cast?: string;
  /** Null leaves the stored value unchanged. */
  retain?: boolean;
  /** Undefined leaves the stored value unchanged, and null erases it. */
  optional?: boolean;
  /** The type for which its values are converted. A run fails if the actual type could change them. */
  assumed?: string;
  /** The value is the time of the node's clock, whose precision the column may reduce. */
  clock?: boolean;
  /** The type and NOT NULL constraint in a new table. */
  declared?: string;
  required?: boolean;
}

/** The precision of a column's actual type. */
export type ColumnLimit = Omit<NonNullable<ExecManyOptions["limits"]>[number], "parameter">;

/** Returns further arguments of COALESCE for a missing value. `valueOf` returns the SQL of another column's value. */
export type Fallback = (valueOf: (column: TableColumn) => string) => string;

export const quoteName = (name: string, driver: string): string =>
  driver === "mysql" ? `\`${name.replaceAll("`", "``")}\`` : `"${name.replaceAll('"', '""')}"`;

export const quoteTable = ({ driver, schema = "", table }: TableName): string =>
  (schema === "" ? "" : `${quoteName(schema, driver)}.`) + quoteName(table, driver);

/**
 * The statements that remove a mirror's absent rows. A temporary table lists the stored keys that match those of the
 * input. The database therefore compares keys as in a write, and a row whose key is NULL is absent.
 */
export interface RemovalStatements {
  /** Returns the key columns of each row. */
  keysOf: (rows: readonly Data[]) => Data[];
  /** Returns the parameters of the executions of `addPresent` that list results of `keysOf`. */
  bind: (keys: Data[]) => Data[];
  countAll: string;
  dropPresent: string;
  createPresent: string;
  addPresent: string;
  indexPresent: string[];
  /** Returns the query, with its parameters, for the stored key that matches that of a row. */
  find: (row: Data) => [string, Data];
  countAbsent: string;
  /** Returns the keys of all absent rows, sorted. */
  listAbsent: string;
  /** The condition that selects the absent rows. */
  isAbsent: string;
}

/** The column of `storedKeys` with the number of rows. */
export const rowCountColumn = "signalbox_rows";

/** MySQL needs a round trip for each execution, so one lists this many keys. */
const keysAtOnce = 100;

/** Returns the named values of each row under other names, with null for an absent one. */
const project = (rows: readonly Data[], names: string[], as: string[]): Data[] => rows.map((row) => {
  const values: Data = {};
  for (let i = 0; i < names.length; i++) values[as[i]!] = row[names[i]!] ?? null;
  return values;
});

/** The statements for a set of columns. */
export class Statements {
  /** Whether the parameters have the names of the columns. */
  readonly plainNames: boolean;
  readonly #tableName: TableName;
  readonly #driver: string;
  readonly #table: string;
  readonly #columns: readonly TableColumn[];
  readonly #key: readonly TableColumn[];
  readonly #others: readonly TableColumn[];

  constructor(table: TableName, columns: readonly TableColumn[], key: readonly string[]) {
    this.plainNames = columns.every(({ name }) => /^[A-Za-z]\w*$/.test(name));
    this.#tableName = table;
    this.#driver = table.driver;
    this.#table = quoteTable(table);
    this.#columns = columns;
    this.#key = columns.filter(({ name }) => key.includes(name));
    this.#others = columns.filter(({ name }) => !key.includes(name));
  }

  /** Returns the parameters for each row. */
  bind(rows: readonly Data[]): Data[] {
    return project(rows, this.#columns.map(({ name }) => name), this.#columns.map((column) => this.#parameter(column)));
  }

  /** Returns the options that let the node combine the rows of `insert`, `upsert` or `delete` into few statements. */
  combining(statement: "insert" | "upsert" | "delete"): ExecManyOptions {
    if (!this.#columns.every(({ cast }) => cast === undefined || onlyConverts(cast))) return {};
    const { schema = "", table } = this.#tableName;
    const key = statement === "upsert" ? this.#key : [];
    return { table: { schema, name: table, columns: this.#columns.map(({ name }) => name), key: key.map(({ name }) => name) } };
  }

  /** Returns the options that let the node reject a row which one of the columns would round or could misread. */
  limiting(all: readonly ColumnLimit[] = []): ExecManyOptions {
    const limits = this.#columns.flatMap((c) => all.filter(({ column }) => column === c.name).map((limit) => ({ ...limit, parameter: this.#parameter(c) })));
    return limits.length === 0 ? {} : { limits };
  }

  insert(fallbacks?: ReadonlyMap<TableColumn, Fallback>): string {
    if (this.#columns.length === 0 && this.#driver !== "mysql") return `INSERT INTO ${this.#table} DEFAULT VALUES`;
    const values = this.#columns.map((c) => {
      const fallback = fallbacks?.get(c)?.((other) => this.#value(other));
      return fallback === undefined ? this.#value(c) : `COALESCE(${this.#value(c)}, ${fallback})`;
    });
    return `INSERT INTO ${this.#table} (${this.#names(this.#columns)}) VALUES (${values.join(", ")})`;
  }

  /** In the `coalesced` columns, NULL leaves the stored value unchanged. */
  upsert(coalesced: readonly TableColumn[] = [], fallbacks?: ReadonlyMap<TableColumn, Fallback>): string {
    const changes = (proposed: (name: string) => string): string[] => this.#others.map((c) => {
      const name = this.#name(c);
      return `${name} = ${coalesced.includes(c) ? `COALESCE(${proposed(name)}, ${this.#table}.${name})` : proposed(name)}`;
    });
    if (this.#driver !== "mysql") {
      const action = this.#others.length > 0 ? `UPDATE SET ${changes((name) => `excluded.${name}`).join(", ")}` : "NOTHING";
      return `${this.insert(fallbacks)} ON CONFLICT (${this.#names(this.#key)}) DO ${action}`;
    }
    // MySQL updates the row that conflicts in any unique index. The subquery fails if that row has another key.
    const key = this.#key.map((c) => this.#name(c));
    const sameRow = `IF(${key.map((name) => `${name} = VALUES(${name})`).join(" AND ")}, 1, (SELECT 1 UNION SELECT 2))`;
    const guard = `${key[0]!} = IF(${sameRow}, ${key[0]!}, NULL)`;
    return `${this.insert()} ON DUPLICATE KEY UPDATE ${[guard, ...changes((name) => `VALUES(${name})`)].join(", ")}`;
  }

  /** `coalesced` is as in `upsert`. */
  update(coalesced: readonly TableColumn[] = []): string {
    const changes = this.#others.length > 0
      ? this.#others.map((c) => `${this.#name(c)} = ${coalesced.includes(c) ? `COALESCE(${this.#value(c)}, ${this.#name(c)})` : this.#value(c)}`)
      : this.#key.map((c) => `${this.#name(c)} = ${this.#name(c)}`);
    return `UPDATE ${this.#table} SET ${changes.join(", ")} WHERE ${this.#match()}`;
  }

  delete(): string {
    return `DELETE FROM ${this.#table} WHERE ${this.#match()}`;
  }

  /** Returns a query, with its parameters, whose column `found` is 1 if the table has the key of each row. */
  allExist(rows: readonly Data[]): [string, Data] {
    const params: Data = {};
    const tests = rows.map((row, i) => {
      for (const column of this.#key) params[`r${i}_${this.#parameter(column)}`] = row[column.name];
      return `EXISTS (SELECT 1 FROM ${this.#table} WHERE ${this.#match(`r${i}_`)})`;
    });
    return [`SELECT CASE WHEN ${tests.join(" AND ")} THEN 1 ELSE 0 END AS found`, params];
  }

  /** Returns a query for the stored keys that match any of `width` keys, and the parameters of its executions for the rows. */
  storedKeys(rows: readonly Data[], width: number): [string, Data[]] {
    const prefixes = Array.from({ length: width }, (_, i) => `r${i}_`);
    const key = this.#key.map((c) => `${this.#name(c)} AS ${this.#name(c)}`).join(", ");
    const matches = prefixes.map((prefix) => this.#match(prefix)).join(" OR ");
    const sql = `SELECT ${key}, COUNT(*) AS ${rowCountColumn} FROM ${this.#table} WHERE ${matches} GROUP BY ${this.#names(this.#key)}`;
    return [sql, this.#bindKeys(rows, prefixes)];
  }

  /** Returns the statements of a mirror, whose columns are the key. `number` distinguishes the mirrors of a transaction. */
  removal(number: string): RemovalStatements {
    const driver = this.#driver;
    const name = `signalbox_present_${number}`;
    const present = { postgres: `pg_temp.${name}`, sqlite: `temp.${name}` }[driver] ?? name;
    const isMySQL = driver === "mysql";
    const stored = this.#key.map((c) => this.#name(c));
    // MySQL cannot index a whole TEXT column, so checksums follow the key, and have the index.
    const values = isMySQL ? [...stored, ...stored.map((column) => `CRC32(${column})`)] : stored;
    const aliases = values.map((_, i) => `signalbox_key_${i}`);
    const select = `SELECT ${values.map((value, i) => `${value} AS ${aliases[i]!}`).join(", ")} FROM ${this.#table}`;
    const isAbsent = `NOT EXISTS (SELECT 1 FROM ${present} WHERE ${values.map((value, i) => `${aliases[i]!} = ${value}`).join(" AND ")})`;
    const indexed = `(${aliases.slice(-stored.length).join(", ")})`;
    const indexes: { [driver: string]: string[] } = {
      postgres: [`CREATE INDEX ON ${present} ${indexed}`, `ANALYZE ${present}`],
      sqlite: [`CREATE INDEX ${present}_index ON ${name} ${indexed}`],
    };
    // In MySQL, CREATE INDEX and a DROP without TEMPORARY would commit the transaction. sql_require_primary_key applies here too.
    const definition = isMySQL ? `(signalbox_row bigint AUTO_INCREMENT PRIMARY KEY, INDEX ${indexed})` : "AS";
    const prefixes = isMySQL ? Array.from({ length: keysAtOnce }, (_, i) => `r${i}_`) : [""];
    const names = this.#key.map((c) => c.name);
    return {
      keysOf: (rows) => project(rows, names, names),
      bind: (keys) => (isMySQL ? this.#bindKeys(keys, prefixes) : this.plainNames ? keys : this.bind(keys)),
      countAll: `SELECT COUNT(*) AS n FROM ${this.#table}`,
      dropPresent: `DROP ${isMySQL ? "TEMPORARY " : ""}TABLE IF EXISTS ${present}`,
      createPresent: `CREATE TEMPORARY TABLE ${name} ${definition} ${select} WHERE 1 = 0`,
      addPresent: `INSERT INTO ${present} (${aliases.join(", ")}) ${select} WHERE ${prefixes.map((prefix) => this.#match(prefix)).join(" OR ")}`,
      indexPresent: indexes[driver] ?? [],
      find: (row) => [`${select} WHERE ${this.#match()}`, this.bind([row])[0]],
      countAbsent: `SELECT COUNT(*) AS n FROM ${this.#table} WHERE ${isAbsent}`,
      listAbsent: `SELECT ${stored.join(", ")} FROM ${this.#table} WHERE ${isAbsent} ORDER BY ${stored.join(", ")}`,
      isAbsent,
    };
  }

  /** Returns sets of parameters that have one key for each prefix. The last key is repeated to fill its set. */
  #bindKeys(rows: readonly Data[], prefixes: string[]): Data[] {
    const sets = Array.from({ length: Math.ceil(rows.length / prefixes.length) }, (): Data => ({}));
    for (const column of this.#key) {
      const parameters = prefixes.map((prefix) => prefix + this.#parameter(column));
      for (let i = 0, next = 0; i < sets.length; i++) {
        for (let j = 0; j < parameters.length; j++) sets[i][parameters[j]!] = (rows[next++] ?? rows.at(-1))[column.name] ?? null;
      }
    }
    return sets;
  }

  #name(column: TableColumn): string {
    return quoteName(column.name, this.#driver);
  }

  #names(columns: readonly TableColumn[]): string {
    return columns.map((c) => this.#name(c)).join(", ");
  }

  #parameter(column: TableColumn): string {
    return this.plainNames ? column.name : `c${this.#columns.indexOf(column)}`;
  }

  #value(column: TableColumn, prefix = ""): string {
    return (column.cast ?? "?").replaceAll("?", `:${prefix}${this.#parameter(column)}`);
  }

  #match(prefix = ""): string {
    return this.#key.map((c) => `${this.#name(c)} = ${this.#value(c, prefix)}`).join(" AND ");
  }
}
