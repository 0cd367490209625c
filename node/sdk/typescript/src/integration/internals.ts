// What the parts of an integration pass to each other. Code can pass it on, but rarely reads it.
import type { MirrorOptions, TableName } from "./targetoptions";
import type { Data } from "./types";

/** Each letter of the first text equals the one at its position in the second. A single letter equals the whole text. */
export type Letters = readonly [from: string, to: string];

/** The equal letters for each column of a key. */
export interface KeyCollation {
  columns: string[];
  equal: Letters[][];
  /** The field of a result that has the columns, if it is not the result itself. */
  within?: string | undefined;
}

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

/** What a table's writer needs to remove rows. */
export interface Mirroring extends MirrorOptions {
  /** Identifies the table across runs. */
  id: string;
  name: TableName;
  key: readonly string[];
  statements: RemovalStatements;
  /** Reports whether other rows have caused a rejection. */
  isConflict: (error: unknown) => boolean;
  /** Returns a text that is equal for rows with equal values outside their keys. */
  valuesOf: (row: Data) => string;
}

/** One execution of a lookup. */
export interface LookupCall {
  field: string;
  params: Data;
  find: () => Data[];
  /** A failed attempt rolls it back, so the next one runs it again. Only a rejection stores its rows. */
  isHeld: boolean;
  /** Reports whether rows are stored. Those that reject their record are not, so that a resend finds repaired data. */
  accepts: (rows: Data[]) => boolean;
}

/** Stores what the lookups with an effect have returned, so that a retry or a resend does not run them again. */
export interface LookupLog {
  /** Returns the rows that the current record got from an equal call in an earlier attempt, or else runs the call. */
  once(call: LookupCall): Data[];
  /** Makes the new results durable. */
  save(): void;
}
