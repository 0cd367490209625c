// Compares the keys of an input with the rows of a mirrored table.
import { hash, type SqlExecutor } from "@signalbox/sdk";
import type { Comparison } from "./changed";
import type { Mirroring } from "./mirror";
import type { AbsentRows, UnmatchedKey } from "./mirrorcall";
import { select } from "./query";
import { isUnrepresentable } from "./refusal";
import type { RowWrites } from "./sharedrows";
import { Spool } from "./spool";
import type { RemovalStatements } from "./statements";
import { withSavepoint } from "./transaction";
import type { Data, TableWriter } from "./types";

const maxExamples = 5;

/** The database rejects a key of the input, so its row is unknown. */
export class UnreadableKey extends Error {}

export const countOf = (db: SqlExecutor, sql: string): number => Number(db.one(sql)?.n);

/** Reports whether no key column of a row is empty. */
export const hasKey = (row: Data, key: readonly string[]): boolean => key.every((name) => (row[name] ?? "") !== "");

/** Adds the rows of keys to the temporary table, and returns their number. Listing one twice is harmless. */
type List = (keys: Data[]) => number;

/** Yields those of distinct keys that match no row, by bisection. */
function* search(list: List, keys: Data[]): Iterable<Data> {
  const found = list(keys);
  if (found === 0) {
    yield* keys;
  } else if (found !== keys.length && keys.length > 1) {
    yield* search(list, keys.slice(0, keys.length >> 1));
    yield* search(list, keys.slice(keys.length >> 1));
  }
}

/** Lists the rows of all keys. The result searches for the keys without a row, as far as it is read. */
function listAll(list: List, keys: Data[]): Iterable<Data> {
  if (keys.length === 0 || list(keys) === keys.length) return [];
  // One statement of MySQL counts the row of a repeated key once.
  return search(list, [...new Map(keys.map((key) => [JSON.stringify(key), key])).values()]);
}

/** Keys, with the lines of their records. */
class KeyList {
  private readonly statements: RemovalStatements;
  private readonly batches = new Spool<{ keys: Data[]; lines: number[] }>();
  private rows: Data[] = [];
  private lines: number[] = [];

  constructor(statements: RemovalStatements) {
    this.statements = statements;
  }

  add(rows: Data[], line: number): void {
    for (let i = 0; i < rows.length; i++) this.lines[this.rows.push(rows[i]) - 1] = line;
  }

  endBatch(): void {
    if (this.rows.length === 0) return;
    this.batches.add({ keys: this.statements.keysOf(this.rows), lines: this.lines });
    [this.rows, this.lines] = [[], []];
  }

  /** Lists the rows of all keys, and returns their number. */
  drainAndCount(list: List): number {
    let count = 0;
    for (const { keys } of this.batches.drain()) count += list(keys);
    return count;
  }

  /** Lists the rows of all keys, and returns the first key without one. */
  drain(list: List): UnmatchedKey | undefined {
    let first: UnmatchedKey | undefined;
    for (const { keys, lines } of this.batches.drain()) {
      const unmatched = listAll(list, keys)[Symbol.iterator]();
      const key: Data = first ? undefined : unmatched.next().value;
      if (key) first = { line: lines[keys.indexOf(key)]! };
    }
    return first;
  }
}

/** The keys that an input has for one table. */
export class InputKeys {
  /** Of the records that the table has accepted. */
  readonly written: KeyList;
  /** Of the records that retain a row if they have one, such as rejected ones. */
  readonly unwritten: KeyList;
  /** Of the rows that are rejected as totals. They retain a row too, but never prevent a removal. */
  readonly totals: KeyList;
  /** The number of rows that `findAbsent` has found for `totals`. */
  rowsOfTotals = 0;

  private readonly writer: TableWriter;
  private readonly mirroring: Mirroring;

  constructor(writer: TableWriter) {
    this.writer = writer;
    this.mirroring = writer.mirroring!;
    this.written = new KeyList(this.mirroring.statements);
    this.unwritten = new KeyList(this.mirroring.statements);
    this.totals = new KeyList(this.mirroring.statements);
  }

  endBatch(): void {
    this.written.endBatch();
    this.unwritten.endBatch();
  }

  /** Lists the table's rows that the input has, and describes the others. An unchanged record without a row is forgotten. */
  findAbsent(tx: SqlExecutor, writes: RowWrites, comparison: Comparison | undefined): AbsentRows {
    const { id, statements, maxRemoved } = this.mirroring;
    tx.exec(statements.dropPresent);
    tx.exec(statements.createPresent);
    const unmatched = this.listPresent(tx, writes, comparison);
    for (const sql of statements.indexPresent) tx.exec(sql);
    const absent = countOf(tx, statements.countAbsent);
    const described = absent === 0 ? { examples: [], digest: "" } : describeAbsent(tx, statements);
    return { id, table: this.writer.table!, absent, maxRemoved, ...described, ...unmatched };
  }

  private listPresent(tx: SqlExecutor, writes: RowWrites, comparison: Comparison | undefined): Pick<AbsentRows, "written" | "unwritten"> {
    const { statements, name: { driver } } = this.mirroring;
    const list: List = (keys) => tx.execMany(statements.addPresent, statements.bind(keys)).affected;
    // A failed execMany ends the transaction, unless it has a savepoint, which some engines of MySQL lack.
    const listRecoverably: List = (keys) => (driver === "mysql"
      ? statements.bind(keys).reduce((sum: number, params) => sum + tx.exec(statements.addPresent, params).affected, 0)
      : withSavepoint(tx, () => list(keys)));
    // No row has a key that causes such an error.
    const listIgnoring = (isIgnored: (error: unknown) => boolean): List => function listValid(keys): number {
      try {
        return listRecoverably(keys);
      } catch (error) {
        if (!isIgnored(error)) throw error;
        return keys.length === 1 ? 0 : listValid(keys.slice(0, keys.length >> 1)) + listValid(keys.slice(keys.length >> 1));
      }
    };
    try {
      const written = this.written.drain(list);
      const unchanged = listUnchanged(list, statements, writes, comparison);
      this.rowsOfTotals = this.totals.drainAndCount(listIgnoring((error) => this.writer.rejection(error) !== undefined));
      return { written: written ?? unchanged, unwritten: this.unwritten.drain(listIgnoring(isUnrepresentable)) };
    } catch (error) {
      throw this.writer.rejection(error) === undefined ? error : new UnreadableKey();
    }
  }
}

/** Lists the rows of unchanged records, forgets those that have none, and returns the first of them. */
function listUnchanged(list: List, statements: RemovalStatements, writes: RowWrites, comparison: Comparison | undefined): UnmatchedKey | undefined {
  let first: UnmatchedKey | undefined;
  for (const batch of writes.values()) {
    const unchanged = batch.filter((write) => write.id === undefined && !write.unrouted);
    const keys = statements.keysOf(unchanged.map(({ key }) => key));
    const unmatched = new Set(Array.from(listAll(list, keys), (key) => JSON.stringify(key)));
    if (unmatched.size === 0) continue;
    const lacking = unchanged.filter((_, i) => unmatched.has(JSON.stringify(keys[i])));
    comparison?.forget(lacking.map(({ owner }) => owner));
    first ??= { line: lacking[0]!.line ?? 0 };
  }
  return first;
}

/** Returns the first keys of the absent rows, and a digest of all, to which a confirmation is bound. */
function describeAbsent(tx: SqlExecutor, { listAbsent }: RemovalStatements): { examples: string[]; digest: string } {
  const textOf = (row: object): string => Object.values(row).map((value) => String(value ?? "NULL")).join(", ");
  let examples: string[] | undefined;
  let digest = "";
  for (const rows of select(tx, listAbsent, {}, 1000)) {
    examples ??= rows.slice(0, maxExamples).map(textOf);
    digest = hash("sha256", digest + JSON.stringify(rows));
  }
  return { examples: examples ?? [], digest };
}
