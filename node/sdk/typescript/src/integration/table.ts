import { hash, ServiceError, type SqlExecutor } from "@signalbox/sdk";
import { deferrable } from "./background";
import { Invalid } from "./errors";
import { type Intent, withIntent } from "./intent";
import type { Mirroring, MirrorOptions } from "./mirror";
import { checkTable, isFakeDatabase } from "./node";
import { checkNoNul, describeValues, detailsOf } from "./refusal";
import { Statements, type TableColumn, type TableName } from "./statements";
import { engineReachOf } from "./tableengines";
import { inKeyOrder, type KeyedTable, keyIgnoresCase, keyText, type Plan, type Write } from "./tablekeys";
import { atomically, executorOf, inQueryTransaction } from "./transaction";
import type { Data, EngineReach, RunInfo, Writer } from "./types";

/** The settings of a table target. */
export interface TableOptions extends TableName {
  mode: "insert" | "upsert" | "update" | "replace" | "mirror";
  /** Required in the mode mirror. */
  mirror?: MirrorOptions;
  key?: readonly string[];
  create?: boolean;
  columns: readonly TableColumn[];
}

/** SQLSTATEs of invalid data, constraints, a view's check option, an oversized index entry and a trigger's exception. */
const dataStates = /^(22|23|44|54000|45000|P0001)/;
/** MySQL's errors for a truncated value, an incorrect one, and characters that a column lacks. They can have a general SQLSTATE. */
const mysqlDataErrors = [1265, 1366, 3854, 3988];
/** The error of the guard in a MySQL upsert. */
const mysqlSeveralRows = 1242;
/** SQLITE_TOOBIG, SQLITE_CONSTRAINT and SQLITE_MISMATCH. */
const sqliteDataErrors = [18, 19, 20];
const keysPerQuery = 50;

function rejection(driver: string, error: unknown): string | undefined {
  if (!ServiceError.is(error, "sql_failed", "invalid_arguments")) return undefined;
  const { constraint, sqlstate = "", number = 0, row } = detailsOf(error);
  if (driver === "mysql" && number === mysqlSeveralRows) return "a row with another key has the same value in a unique column";
  const byNumber = driver === "sqlite" ? sqliteDataErrors.includes(number & 0xff) : mysqlDataErrors.includes(number);
  const byValue = error.code === "invalid_arguments" ? row !== undefined : constraint !== undefined || dataStates.test(sqlstate);
  return byNumber || byValue ? error.message.replace(` (row at index ${row})`, "") : undefined;
}

function update(tx: SqlExecutor, options: TableOptions, statements: Statements, rows: Data[]): void {
  let found = tx.execMany(statements.update(), statements.bind(rows)).affected >= rows.length;
  // A key that matches several rows can make up for one that matches none.
  for (let i = 0; found && rows.length > 1 && i < rows.length; i += keysPerQuery) {
    found = Number(tx.one(...statements.allExist(rows.slice(i, i + keysPerQuery)))?.found) === 1;
  }
  if (found) return;
  const key = rows.length === 1 ? describeValues(rows[0], options.key) : "one of the record's keys";
  throw new Invalid(`the table ${options.table} has no row with ${key}; add the row, or use the mode upsert`);
}

/** Writes the given columns of rows. */
function columnWriter(options: TableOptions, columns: readonly TableColumn[]): Write {
  const statements = new Statements(options, columns, options.key ?? []);
  const complete = columns.length === options.columns.length;
  if (options.mode === "update") return (tx, rows) => { update(tx, options, statements, rows); };
  const upsert = options.mode === "upsert" || options.mode === "mirror";
  const sql = upsert ? statements.upsert() : statements.insert();
  const combining = statements.combining(upsert ? "upsert" : "insert");
  return (tx, rows) => {
    const bound = complete && statements.plainNames ? rows : statements.bind(rows);
    // An upsert that omits a NOT NULL column fails even if the row exists.
    if (upsert && !complete && tx.execMany(statements.update(), bound).affected === rows.length) return;
    tx.execMany(sql, bound, combining);
  };
}

function hasEmpty(rows: Data[], columns: readonly TableColumn[]): boolean {
  for (const { name } of columns) for (let i = 0, n = rows.length; i < n; i++) if (rows[i][name] === null) return true;
  return false;
}

/** Returns lists of rows with the same empty columns, to be written in order. Rows with the same key stay in order. */
function groupByEmpty(rows: Data[], optional: readonly TableColumn[], key: readonly string[]): { groups: Data[][]; isReordered: boolean } {
  const groups: Data[][] = [];
  const open = new Map<string, Data[]>();
  const combinations = new Map<string, string>();
  let isReordered = false;
  for (const row of rows) {
    const combination = optional.map(({ name }) => (row[name] === null ? "0" : "1")).join("");
    const id = keyText(row, key);
    if ((combinations.get(id) ?? combination) !== combination) {
      open.clear();
      combinations.clear();
    }
    combinations.set(id, combination);
    let group = open.get(combination);
    if (group === undefined) {
      group = [];
      open.set(combination, group);
      groups.push(group);
    }
    group.push(row);
    isReordered ||= group !== groups.at(-1);
  }
  return { groups, isReordered };
}

/** Omits empty `retain` columns, with one statement per combination. */
function rowWriter(options: TableOptions, table: KeyedTable): Write {
  const { columns, mode, key = [] } = options;
  const optional = columns.filter(({ name, retain }) => retain === true && !key.includes(name));
  const writeComplete = columnWriter(options, columns);
  if (optional.length === 0) return writeComplete;
  const overwrites = mode !== "insert" && mode !== "replace";
  return inKeyOrder(table, (rows): Plan => {
    if (!hasEmpty(rows, optional)) return { write: (tx) => { writeComplete(tx, rows); } };
    const { groups, isReordered } = groupByEmpty(rows, optional, key);
    const write: Plan["write"] = (tx) => {
      for (const alike of groups) columnWriter(options, columns.filter((c) => !optional.includes(c) || alike[0][c.name] !== null))(tx, alike);
    };
    if (!overwrites || !isReordered) return { write };
    return { write, expected: { stored: [...new Map(rows.map((row) => [keyText(row, key), row])).values()] } };
  });
}

/** Replaces the rows of each key. Of several results with one key, the last one counts. */
function replacingWriter(options: TableOptions, table: KeyedTable): Write {
  const { key = [] } = options;
  const byKey = new Statements(options, table.key, key);
  const insert = rowWriter(options, table);
  return inKeyOrder(table, (results): Plan => {
    const latest = [...new Map<string, Data>(results.map((result) => [keyText(result.key, key), result])).values()];
    const rows = latest.flatMap((result) => result.rows);
    const write: Plan["write"] = (tx) => {
      tx.execMany(byKey.delete(), byKey.bind(latest.map((result) => result.key)), byKey.combining("delete"));
      if (rows.length > 0) insert(tx, rows);
    };
    if (latest.length < 2 || rows.length === 0) return { write };
    const keysOf = (hasRows: boolean): Data[] => latest.filter((result) => result.rows.length > 0 === hasRows).map((result) => result.key);
    return { write, expected: { stored: keysOf(true), rows: rows.length, removed: keysOf(false) } };
  });
}

function mirroringOf(options: TableOptions, mirror: MirrorOptions): Mirroring {
  const { connection, schema = "", table, columns, key = [] } = options;
  const id = hash("sha256", JSON.stringify([connection, schema, table])).slice(0, 16);
  const statements = new Statements(options, columns.filter(({ name }) => key.includes(name)), key).removal(id);
  const others = columns.map(({ name }) => name).filter((name) => !key.includes(name));
  return { ...mirror, id, statements, valuesOf: (row) => keyText(row, others) };
}

function engineReach(options: TableOptions, run: RunInfo): EngineReach {
  if (isFakeDatabase(options.connection)) return "none";
  // After a write to Aria, a transaction accepts no savepoint.
  if (inQueryTransaction(run, options.connection)) return engineReachOf(run.transaction!.tx, options);
  let reach: EngineReach = "none";
  atomically(run, options.connection, (tx) => { reach = engineReachOf(tx, options); });
  return reach;
}

function requireAssumedTypes({ connection, driver, schema, table, columns }: TableOptions): void {
  const types = columns.filter(({ assumed }) => assumed !== undefined).map(({ name, assumed }) => [name, assumed]);
  const reason = types.length === 0 ? "" : checkTable({ connection, driver, schema, table, assumed: Object.fromEntries(types) });
  if (reason !== "") throw new Invalid(reason);
}

function intentOfTable({ connection, schema = "", table, mode, key = [], create = false, mirror, columns }: TableOptions): Intent {
  const retain = columns.filter((column) => column.retain).map(({ name }) => name).sort().join(", ");
  const cast = Object.fromEntries(columns.map((column) => [column.name, column.cast]));
  return { kind: "sql", settings: { connection, schema, table, mode, key: key.join(", "), create, max_removed: mirror?.maxRemoved, retain, cast } };
}

/** Writes rows that have every column, with null for an empty value. In the mode replace, a result is `{ key, rows }`. */
export function toTable(options: TableOptions): Writer {
  const { connection, driver, mode, columns, key = [] } = options;
  const replaces = mode === "replace";
  let isTransactional: boolean | undefined; // in the current run
  const table: KeyedTable = {
    name: options,
    key: columns.filter(({ name }) => key.includes(name)),
    canUndo: (tx) => (isTransactional ??= driver !== "mysql" || engineReachOf(tx, options) === "none"),
  };
  const writer: Writer = {
    kind: "table",
    connection,
    table: options.table,
    write: deferrable(replaces ? replacingWriter(options, table) : rowWriter(options, table)),
    rejection: (error) => rejection(driver, error),
  };
  if (driver === "postgres") writer.checkPreview = checkNoNul;
  if (driver === "mysql") writer.engineReach = (run) => engineReach(options, run);
  writer.prepare = ({ ctx }) => {
    isTransactional = undefined;
    if (options.create === true) ctx.conn.sql(connection).exec(new Statements(options, columns, key).create(!replaces));
    requireAssumedTypes(options);
  };
  if (mode !== "update" && !replaces) writer.isOneStatement = (rows) => !hasEmpty(rows, columns.filter(({ retain }) => retain === true));
  if (mode === "mirror" && options.mirror) writer.mirroring = mirroringOf(options, options.mirror);
  if (mode !== "insert") {
    writer.keyFields = replaces ? ["key"] : key;
    if (driver === "mysql") writer.ignoresCase = (run) => !isFakeDatabase(connection) && keyIgnoresCase(executorOf(run, connection), table);
    writer.keyOf = (result) => keyText(replaces ? result.key : result, key);
    writer.check = (result) => {
      const row = replaces ? result.key : result;
      for (let i = 0; i < key.length; i++) {
        const value: unknown = row[key[i]!] ?? "";
        if (value === "") throw new Invalid(`the key column ${key[i]!} is empty`);
        if (driver === "mysql" && String(value).endsWith(" ")) {
          throw new Invalid(`the key column ${key[i]!} ends with a space, which the database ignores, so it could replace another row; correct it, or do not retain its spaces`);
        }
      }
    };
  }
  return withIntent(writer, intentOfTable(options));
}
