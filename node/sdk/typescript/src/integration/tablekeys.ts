// A write can reorder the statements of different keys, but only the database knows which keys are different: a collation
// may ignore case or punctuation, and a numeric column reads "01" as 1. The stored keys therefore confirm such a write.
import { ServiceError, type SqlExecutor } from "@signalbox/sdk";
import type { TableExecutor } from "../sql";
import { padded } from "./lookupsql";
import { isFakeDatabase } from "./node";
import { select } from "./query";
import { detailsOf } from "./refusal";
import { rowCountColumn, Statements, type TableColumn, type TableName } from "./statements";
import type { Data } from "./types";

export type Tx = SqlExecutor & TableExecutor;
export type Write = (tx: Tx, results: Data[]) => void;

/** What the table has after a write, if the database distinguishes all its keys. No key is listed twice. */
export interface Expected {
  stored: Data[];
  /** The number of rows with those keys, if it is known. */
  rows?: number;
  removed?: Data[];
}

/** The statements for some results. */
export interface Plan {
  write: (tx: Tx) => void;
  /** Set if they reorder different keys. */
  expected?: Expected | undefined;
}

/** A table with the key of a write. */
export interface KeyedTable {
  name: TableName;
  key: readonly TableColumn[];
  /** Reports whether a rollback undoes a write. */
  canUndo: (tx: SqlExecutor) => boolean;
}

const keysPerQuery = 128;
/** An unconfirmed write of up to this many results is repeated one by one, and a larger one in halves. */
const maxOneByOne = 32;
const savepoint = "SAVEPOINT signalbox_keys";

export const keyText = (row: Data, key: readonly string[]): string => JSON.stringify(key.map((name) => row[name]));

/** No collation applies to them. */
function areIntegers(keys: Data[], columns: readonly TableColumn[]): boolean {
  for (const { name } of columns) for (let i = 0, n = keys.length; i < n; i++) if (!Number.isSafeInteger(keys[i][name])) return false;
  return true;
}

/** Counts the stored keys that match any of the given ones, the matches of their rows, and the most rows of one key. */
function countStored(tx: Tx, table: KeyedTable, keys: Data[]): { keys: number; rows: number; most: number } {
  const found = new Set<string>();
  let rows = 0;
  let most = 0;
  if (keys.length === 0) return { keys: 0, rows, most };
  const names = table.key.map(({ name }) => name);
  const [sql, sets] = new Statements(table.name, table.key, names).storedKeys(keys, Math.min(padded(keys.length), keysPerQuery));
  for (const params of sets) {
    for (const batch of select(tx, sql, params)) {
      for (const row of batch) {
        found.add(keyText(row, names));
        rows += Number(row[rowCountColumn]);
        most = Math.max(most, Number(row[rowCountColumn]));
      }
    }
  }
  return { keys: found.size, rows, most };
}

/** Fails the run if the table has several rows for the key of an upserted row. The caller must roll back. */
export function requireUniqueKeys(tx: Tx, table: KeyedTable, rows: Data[]): void {
  if (countStored(tx, table, rows).most <= 1) return;
  const key = table.key.map(({ name }) => name).join(", ");
  const advice = "add a unique index on those columns to the table that stores the rows, and then resend";
  throw new ServiceError("outgoing_failed", `${table.name.table} would have several rows with the same key ${key}; ${advice}`, 422);
}

function isAsExpected(tx: Tx, table: KeyedTable, { stored, rows, removed = [] }: Expected): boolean {
  const found = countStored(tx, table, stored);
  return found.keys === stored.length && found.rows === (rows ?? found.rows) && countStored(tx, table, removed).keys === 0;
}

/** Equal keys can violate a unique constraint. An error without a row is that of the query, which a single key does not need. */
function mayAvoid(error: unknown): boolean {
  const { constraint, row, transient } = detailsOf(error);
  return constraint === "unique" || (ServiceError.is(error, "sql_failed") && row === undefined && transient !== true);
}

/** Undoes the write and returns false if two of its keys may be equal. After an exception, the caller must roll back. */
function tryPlan(tx: Tx, table: KeyedTable, plan: Plan): boolean {
  tx.exec(savepoint);
  let isConfirmed = false;
  let failure: unknown;
  try {
    plan.write(tx);
    isConfirmed = isAsExpected(tx, table, plan.expected!);
  } catch (error) {
    if (!mayAvoid(error)) throw error;
    failure = error;
  }
  try {
    if (!isConfirmed) tx.exec(`ROLLBACK TO ${savepoint}`);
  } catch (error) {
    throw failure ?? error; // the failure has ended the transaction
  }
  tx.exec(`RELEASE ${savepoint}`);
  return isConfirmed;
}

function needsConfirmation(table: KeyedTable, { expected }: Plan): boolean {
  if (expected === undefined || areIntegers(expected.stored.concat(expected.removed ?? []), table.key)) return false;
  return !isFakeDatabase(table.name.connection);
}

/** Returns a write in which keys that the database finds equal stay in order. The plan of one result must expect nothing. */
export function inKeyOrder(table: KeyedTable, planOf: (results: Data[], tx: Tx) => Plan): Write {
  const write: Write = (tx, results) => {
    const plan = planOf(results, tx);
    if (!needsConfirmation(table, plan)) {
      plan.write(tx);
      return;
    }
    if (table.canUndo(tx) && tryPlan(tx, table, plan)) return;
    const size = results.length > maxOneByOne ? (results.length + 1) >> 1 : 1;
    for (let i = 0; i < results.length; i += size) write(tx, results.slice(i, i + size));
  };
  return write;
}
