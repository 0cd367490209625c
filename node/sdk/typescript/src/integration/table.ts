import { hash, ServiceError, type SqlExecutor } from "@signalbox/sdk";
import type { ExecManyOptions } from "../sql";
import { deferrable } from "./background";
import { keyCollation } from "./collation";
import { createTable } from "./createtable";
import { Invalid } from "./errors";
import { evaluate } from "./formula";
import { type Intent, withIntent } from "./intent";
import type { Mirroring, MirrorOptions } from "./mirror";
import { checkTable, isFakeDatabase, type TableVerdict } from "./node";
import { checkNoNul, describeValues, detailsOf, isUnrepresentable } from "./refusal";
import { type ColumnLimit, Statements, type TableColumn, type TableName } from "./statements";
import { noOmissions, type Omissions, omissionsOf } from "./tablecatalog";
import { engineReachOf } from "./tableengines";
import { inKeyOrder, type KeyedTable, keyText, type Plan, requireUniqueKeys, type Tx, type Write } from "./tablekeys";
import { atomically, executorOf, inQueryTransaction } from "./transaction";
import type { Data, EngineReach, RunInfo, Writer } from "./types";

/** The settings of a table target. */
export interface TableOptions extends TableName {
  /** By column, the notation of unconverted text that a database would misread. */
  notations?: Record<string, ColumnLimit["notation"]>;
  mode: "insert" | "upsert" | "update" | "replace" | "mirror";
  /** Required in the mode mirror. */
  mirror?: MirrorOptions;
  key?: readonly string[];
  create?: boolean;
  columns: readonly TableColumn[];
}

interface WrittenTable extends KeyedTable {
  omissions: (tx: SqlExecutor) => Omissions;
  /** That of the current run. */
  verdict: TableVerdict;
}

/** SQLSTATEs of invalid data, constraints, a view's check option, an oversized index entry and a trigger's exception. */
const dataStates = /^(22|23|44|54000|45000|P0001)/;
/** MySQL's errors for a truncated value and an incorrect one. They can have a general SQLSTATE. */
const mysqlDataErrors = [1265, 1366];
/** The error of the guard in a MySQL upsert. */
const mysqlSeveralRows = 1242;
/** SQLITE_TOOBIG, SQLITE_CONSTRAINT and SQLITE_MISMATCH. */
const sqliteDataErrors = [18, 19, 20];
const exclusionViolation = "23P01";
const keysPerQuery = 50;
/**
 * Fewer rows do not repay reading the catalog. A rejected batch is also bisected below this size, so that a stored row
 * is only updated: a CHECK constraint applies to the incomplete row that an upsert proposes.
 */
const minCoalescedRows = 64;

function rejection(driver: string, error: unknown): string | undefined {
  if (!ServiceError.is(error, "sql_failed", "invalid_arguments")) return undefined;
  const { constraint, sqlstate = "", number = 0, row } = detailsOf(error);
  if (driver === "mysql" && number === mysqlSeveralRows) return "a row with another key has the same value in a unique column";
  const byNumber = driver === "sqlite" ? sqliteDataErrors.includes(number & 0xff) : mysqlDataErrors.includes(number) || isUnrepresentable(error);
  const byValue = error.code === "invalid_arguments" ? row !== undefined : constraint !== undefined || dataStates.test(sqlstate);
  return byNumber || byValue ? error.message.replace(` (row at index ${row})`, "") : undefined;
}

/** Reports whether a rejection depends on the other rows of the table, as with a unique key or a foreign key. */
function isConflict(driver: string, error: unknown): boolean {
  const { constraint, sqlstate, number } = detailsOf(error);
  return constraint === "unique" || constraint === "foreign_key" || sqlstate === exclusionViolation || (driver === "mysql" && number === mysqlSeveralRows);
}

function update(tx: Tx, options: TableOptions, statements: Statements, rows: Data[], coalesced: readonly TableColumn[], limiting: ExecManyOptions): void {
  let found = tx.execMany(statements.update(coalesced), statements.bind(rows), limiting).affected >= rows.length;
  // A key that matches several rows can make up for one that matches none.
  for (let i = 0; found && rows.length > 1 && i < rows.length; i += keysPerQuery) {
    found = Number(tx.one(...statements.allExist(rows.slice(i, i + keysPerQuery)))?.found) === 1;
  }
  if (found) return;
  const key = rows.length === 1 ? describeValues(rows[0], options.key) : "one of the record's keys";
  throw new Invalid(`the table ${options.table} has no row with ${key}; add the row, or use the mode upsert`);
}

const upserts = ({ mode }: TableOptions): boolean => mode === "upsert" || mode === "mirror";

/** Writes the given columns of rows. */
function columnWriter(options: TableOptions, table: WrittenTable, columns: readonly TableColumn[], { coalesced, insertable, fallbacks } = noOmissions): Write {
  const statements = new Statements(options, columns, options.key ?? []);
  if (options.mode === "update") return (tx, rows) => { update(tx, options, statements, rows, coalesced, statements.limiting(table.verdict.limits)); };
  const upsert = upserts(options);
  const sql = upsert ? statements.upsert(coalesced, new Map([...fallbacks ?? []].filter(([column]) => coalesced.includes(column)))) : statements.insert();
  const combining = statements.combining(upsert ? "upsert" : "insert");
  const omitted = options.columns.filter((column) => !columns.includes(column));
  const areParameters = omitted.length === 0 && statements.plainNames && !coalesced.some(({ optional }) => optional);
  // An upsert that omits a NOT NULL column fails even if the row exists.
  const updatesFirst = upsert && omitted.some((column) => !insertable.includes(column));
  return (tx, rows) => {
    const bound = areParameters ? rows : statements.bind(rows);
    const { limits, mayRepeatKeys } = table.verdict;
    const limiting = limits && statements.limiting(limits);
    if (updatesFirst && tx.execMany(statements.update(coalesced), bound, limiting).affected === rows.length) return;
    tx.execMany(sql, bound, { ...combining, ...limiting });
    if (mayRepeatKeys === true) requireUniqueKeys(tx, table, rows);
  };
}

/** The value with which a row leaves a column unchanged, or gives it its default. */
const omissionOf = ({ retain }: TableColumn): null | undefined => (retain === true ? null : undefined);

const omissibleOf = ({ columns, key = [] }: TableOptions): TableColumn[] =>
  columns.filter(({ name, retain, optional }) => (retain === true || optional === true) && !key.includes(name));

function hasValue(rows: Data[], name: string, value: null | undefined): boolean {
  const isFilled = evaluate((row: Data) => row[name] ?? undefined, rows)?.includes(undefined) === false;
  if (isFilled) return false;
  for (let i = 0, n = rows.length; i < n; i++) if (rows[i][name] === value) return true;
  return false;
}

const omittedIn = (rows: Data[], columns: readonly TableColumn[]): TableColumn[] => columns.filter((column) => hasValue(rows, column.name, omissionOf(column)));

/** Returns lists of rows with the same empty columns, to be written in order. Rows with the same key stay in order. */
function groupByEmpty(rows: Data[], optional: readonly TableColumn[], key: readonly string[]): { groups: Data[][]; isReordered: boolean } {
  const groups: Data[][] = [];
  const open = new Map<string, Data[]>();
  const combinations = new Map<string, string>();
  let isReordered = false;
  for (const row of rows) {
    const combination = optional.map((column) => (row[column.name] === omissionOf(column) ? "0" : "1")).join("");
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

/** Writes rows that omit columns, with one statement for each combination of those that COALESCE cannot handle. */
function planOfOmitting(options: TableOptions, table: WrittenTable, rows: Data[], omitted: readonly TableColumn[], omissions: Omissions): Plan {
  const { columns, mode, key = [] } = options;
  // NULL cannot stand for both states.
  const coalesced = omitted.filter((c) => omissions.coalesced.includes(c) && !(c.optional === true && hasValue(rows, c.name, null)));
  const others = omitted.filter((c) => !coalesced.includes(c));
  const { groups, isReordered } = others.length === 0 ? { groups: [rows], isReordered: false } : groupByEmpty(rows, others, key);
  // A fallback uses the key, and the node expects the parameters in the order of the columns.
  const keyFirst = [...columns].sort((a, b) => Number(key.includes(b.name)) - Number(key.includes(a.name)));
  const write: Plan["write"] = (tx) => {
    for (const alike of groups) {
      const given = (omissions.fallbacks?.size ? keyFirst : columns).filter((c) => !others.includes(c) || alike[0][c.name] !== omissionOf(c));
      columnWriter(options, table, given, { ...omissions, coalesced })(tx, alike);
    }
  };
  if (mode === "insert" || mode === "replace" || !isReordered) return { write };
  return { write, expected: { stored: [...new Map(rows.map((row) => [keyText(row, key), row])).values()] } };
}

/** Leaves the columns that a row omits unchanged. In a new row, they get their default. */
function rowWriter(options: TableOptions, table: WrittenTable): Write {
  const omissible = omissibleOf(options);
  const writeComplete = columnWriter(options, table, options.columns);
  if (omissible.length === 0) return writeComplete;
  return inKeyOrder(table, (rows, tx): Plan => {
    const omitted = omittedIn(rows, omissible);
    if (omitted.length === 0) return { write: () => { writeComplete(tx, rows); } };
    return planOfOmitting(options, table, rows, omitted, rows.length < minCoalescedRows ? noOmissions : table.omissions(tx));
  });
}

/** Replaces the rows of each key. Of several results with one key, the last one counts. */
function replacingWriter(options: TableOptions, table: WrittenTable): Write {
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
  return { ...mirror, id, name: options, key, statements, isConflict: (error) => isConflict(options.driver, error), valuesOf: (row) => keyText(row, others) };
}

function engineReach(options: TableOptions, run: RunInfo): EngineReach {
  if (isFakeDatabase(options.connection)) return "none";
  // After a write to Aria, a transaction accepts no savepoint.
  if (inQueryTransaction(run, options.connection)) return engineReachOf(executorOf(run, options.connection), options);
  let reach: EngineReach = "none";
  atomically(run, options.connection, (tx) => { reach = engineReachOf(tx, options); });
  return reach;
}

/** Throws if the table would change converted values, or repeat keys. Only MySQL accepts an upsert without a unique index. */
function requireSuitableTable(options: TableOptions): TableVerdict {
  const { connection, driver, schema, table, columns, key } = options;
  const types = columns.filter(({ clock }) => clock !== true).map(({ name, assumed = "" }) => [name, assumed]);
  const notations = new Map(Object.entries(options.notations ?? {}));
  const unique = driver === "mysql" && upserts(options) ? key : undefined;
  const verdict = checkTable({ connection, driver, schema, table, assumed: Object.fromEntries(types), unique });
  if (verdict.reason !== undefined) throw new Invalid(verdict.reason);
  for (const limit of verdict.limits ?? []) limit.notation = notations.get(limit.column);
  return verdict;
}

function intentOfTable({ connection, schema = "", table, mode, key = [], create = false, mirror, columns }: TableOptions): Intent {
  const retain = columns.filter((column) => column.retain).map(({ name }) => name).sort().join(", ");
  const cast = Object.fromEntries(columns.map((column) => [column.name, column.cast]));
  return { kind: "sql", settings: { connection, schema, table, mode, key: key.join(", "), create, max_removed: mirror?.maxRemoved, retain, cast } };
}

/** Returns a row in which null always means NULL. */
function withoutOmitted(options: TableOptions, row: Data): Data {
  const omitted = omittedIn([row], omissibleOf(options)).map(({ name }) => [name, undefined]);
  return { ...row, ...Object.fromEntries(omitted) };
}

/** Writes rows that have every column, with null for NULL; see also `retain` and `optional`. In the mode replace, a result is `{ key, rows }`. */
export function toTable(options: TableOptions): Writer {
  const { connection, driver, mode, columns, key = [] } = options;
  const replaces = mode === "replace";
  let isTransactional: boolean | undefined; // in the current run
  let omissions: Omissions | undefined; // likewise
  const table: WrittenTable = {
    name: options,
    key: columns.filter(({ name }) => key.includes(name)),
    canUndo: (tx) => (isTransactional ??= driver !== "mysql" || engineReachOf(tx, options) === "none"),
    omissions: (tx) => (omissions ??= omissionsOf(tx, options, columns, key, mode)),
    verdict: {},
  };
  const writer: Writer = {
    kind: "table",
    connection,
    table: options.table,
    write: deferrable(replaces ? replacingWriter(options, table) : rowWriter(options, table)),
    rejection: (error) => rejection(driver, error),
    show: (result) => (replaces ? result : withoutOmitted(options, result)),
  };
  if (driver === "postgres") writer.checkPreview = checkNoNul;
  if (driver === "mysql") writer.engineReach = (run) => engineReach(options, run);
  writer.prepare = ({ ctx }) => {
    isTransactional = omissions = undefined;
    if (options.create === true) ctx.conn.sql(connection).exec(createTable(options));
    table.verdict = requireSuitableTable(options);
  };
  if (mode !== "update" && !replaces) writer.isOneStatement = (rows) => table.verdict.mayRepeatKeys !== true && omittedIn(rows, omissibleOf(options)).length === 0;
  if (mode === "mirror" && options.mirror) writer.mirroring = mirroringOf(options, options.mirror);
  if (mode !== "insert") {
    writer.keyFields = replaces ? ["key"] : key;
    writer.collation = (run) => (isFakeDatabase(connection) ? undefined : keyCollation(executorOf(run, connection), table.name, key, replaces ? "key" : undefined));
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
