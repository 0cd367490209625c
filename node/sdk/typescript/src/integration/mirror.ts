// Removes the rows of mirrored tables that a complete input lacks. The node decides whether a run may do so.
import { type Ctx, hash, ServiceError, type SqlExecutor } from "@signalbox/sdk";
import { type Comparison, remembers } from "./changed";
import { Invalid } from "./errors";
import type { Item } from "./item";
import { entryOf } from "./meta";
import type { MirrorCall, Started, Withheld } from "./mirrorcall";
import { mirrorOperation } from "./node";
import { select } from "./query";
import { rewriteRows } from "./rewrite";
import { conflictingOwners, type RowWrite, type RowWrites } from "./sharedrows";
import { Spool } from "./spool";
import type { RemovalStatements } from "./statements";
import { atomically, executorOf, inQueryTransaction } from "./transaction";
import type { Batch, Data, Integration, Meta, RunInfo, Step, TableWriter, Target, Writer } from "./types";
import { isComparable, isRewritable, Replay, replayableSteps, type Replayed, withoutEffects } from "./unchanged";

type KeysOf = (record: Data, meta: Meta, ctx: Ctx) => Data[];

/** The settings of the mode mirror. */
export interface MirrorOptions {
  /** The percentage of the rows that a run removes without a confirmation. */
  maxRemoved?: number;
  /** Returns the key columns of a record's rows, regardless of the target's condition. */
  keys: KeysOf;
  /** The number of steps that a record must have passed for `keys`. */
  steps?: number;
  /** Like `keys`, with the target's condition. */
  selectedKeys?: KeysOf;
}

/** What a table's writer needs to remove rows. */
export interface Mirroring extends MirrorOptions {
  /** Identifies the table across runs. */
  id: string;
  statements: RemovalStatements;
  /** Returns a text that is equal for rows with equal values outside their keys. */
  valuesOf: (row: Data) => string;
}

interface Table {
  index: number;
  target: Target;
  writer: TableWriter;
  mirroring: Mirroring;
  comparable: boolean;
  rewritable: boolean;
  /** Set if a rewrite would omit an unchanged record, such as one whose expression uses a connection. */
  hasUnmapped?: boolean;
  /** It may differ from what the step `changed` remembers. */
  stale: boolean;
  /** The keys of the input, as parameters, except those of the unchanged records in `writes`. */
  present: Spool<Data[]>;
  /** Empty without the step `changed`. */
  writes: RowWrites;
  /** The IDs of the mapped records that it has not received. */
  unwritten: Set<string>;
  /** The number of all its keys, including repeated ones. */
  count: number;
}

const defaultMaxRemoved = 50;
const maxExamples = 5;

/** The database rejects a key of the input, so its row is unknown. */
class UnreadableKey extends Error {}

const countOf = (db: SqlExecutor, sql: string): number => Number(db.one(sql)?.n);

/** Returns the number of steps that a rejected record has passed, or -1 if it could not be parsed. */
function stepsPassed(stage: string): number {
  if (stage === "source") return -1;
  return stage.startsWith("steps.") ? Number(stage.slice("steps.".length)) : Infinity;
}

/** `rows` count only if there is one for each key. */
function addWrites(writes: RowWrite[], item: Item, keys: Data[], rows: Data[]): void {
  for (let i = 0; i < keys.length; i++) {
    const write: RowWrite = { key: keys[i], owner: item.changedKey! };
    if (rows.length === keys.length) write.row = rows[i];
    if (!item.unchanged) write.id = item.id;
    writes.push(write);
  }
}

/** Returns the later steps that unchanged records must pass: all for a table that needs them, or else up to the last that skips. */
function stepsToReplay(integration: Integration, tables: Table[]): Step[] {
  if (!remembers(integration)) return [];
  const { steps } = replayableSteps(integration);
  if (tables.some(({ rewritable, target }) => rewritable && !target.mapsUnchanged)) return steps;
  return steps.slice(0, steps.findLastIndex(({ skips }) => skips) + 1);
}

function tablesOf(integration: Integration): Table[] {
  return integration.targets.flatMap((target, index) => {
    const { writer } = target;
    if (!isMirror(writer)) return [];
    const comparable = isComparable(target);
    const rewritable = isRewritable(integration, target);
    // Only the first attempt of a run learns that a table is not stale.
    return [{ index, target, writer, mirroring: writer.mirroring!, comparable, rewritable, stale: true, present: new Spool(), writes: new Spool(), unwritten: new Set(), count: 0 }];
  });
}

/** The mirrored tables of one attempt. */
export class Mirror {
  /** A digest of the records that were read from text so far. */
  content = "";
  /** Whether the tables equal the input. */
  isComplete = false;

  private readonly tables: Table[];
  private readonly laterSteps: Step[];
  /** The keys, at the step `changed`, of the unchanged records that a later step excludes. */
  private readonly excluded = new Spool<unknown[][]>();
  private counted: boolean;
  private readonly overtaken: boolean;
  private withheld: Withheld | undefined;
  private anyRecord = false;
  /** Whether this attempt does not write some record: it is unchanged, or an earlier attempt has delivered it. */
  private anyOmitted = false;
  private run!: RunInfo;
  private metaOf!: (item: Item) => Meta;
  private replay: Replay | undefined;
  private isolatedCtx!: Ctx;

  private constructor(tables: Table[], laterSteps: Step[], { counted, overtaken }: Started) {
    this.tables = tables;
    this.laterSteps = laterSteps;
    this.counted = counted;
    this.overtaken = overtaken;
  }

  /** Returns undefined if the attempt removes no rows. Call it before the source is read. */
  static start(integration: Integration): Mirror | undefined {
    if (!integration.targets.some(({ writer }) => isMirror(writer))) return undefined;
    const started = mirrorOperation({ start: true }) as Started | null;
    if (!started?.mayRemove) return undefined;
    const tables = tablesOf(integration);
    return new Mirror(tables, stepsToReplay(integration, tables), started);
  }

  /** Call it before the first batch. `run` has the transaction of a job's query. */
  open(run: RunInfo, metaOf: (item: Item) => Meta): void {
    this.run = run;
    this.metaOf = metaOf;
    this.isolatedCtx = withoutEffects(run.ctx);
    if (this.laterSteps.length > 0) this.replay = new Replay(run, this.laterSteps, metaOf);
  }

  /** Call it for each batch of the source, before `checkEnd`. */
  noteRead({ ids }: Batch): void {
    if (ids) this.content = hash("sha256", this.content + ids.join());
  }

  /** Notes the keys of a batch. Call it before the batch is delivered. */
  observe(items: Item[]): void {
    this.anyRecord ||= items.length > 0;
    if (!this.counted && items.some((item) => item.results !== undefined || item.unchanged)) this.count();
    if (this.withheld) return;
    this.anyOmitted ||= items.some((item) => item.unchanged);
    const replayed = this.replay?.run(items);
    const included = replayed?.excluded.size ? items.filter((item) => !replayed.excluded.has(item)) : items;
    if (included !== items) this.excluded.add([...replayed!.excluded].map((item) => item.changedKey!));
    for (let place = 0; place < this.tables.length; place++) this.observeTable(place, included, replayed);
  }

  /** Makes the rows that an earlier attempt has written due again, if another run may have changed or removed them. */
  reopen(items: Item[]): void {
    if (!this.overtaken) return;
    const isOther = (name: string): boolean => !this.tables.some(({ target }) => target.name === name);
    for (const item of items) {
      if (item.problem || item.listed) continue;
      if (item.delivered && item.results) item.delivered = item.delivered.filter(isOther);
    }
  }

  /** Notes the outcomes of records that have passed all targets, or were rejected. */
  settle(items: Item[]): void {
    for (let i = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      if (item.delivered) this.anyOmitted = true;
      if (!item.problem && !item.listed) continue;
      if (!item.results || !item.mirrorKeys) continue;
      for (const { target, unwritten } of this.tables) if (!item.delivered?.includes(target.name)) unwritten.add(item.id);
    }
  }

  /** An entry without records may have lost them, so its rows must remain. */
  noteEmpty(): void {
    this.withheld ??= { reason: "empty" };
  }

  /** Makes the input the latest one, which can ask a question. */
  requireCounted(): void {
    if (!this.counted) this.count();
  }

  /** Removes the absent rows, in one transaction per connection, and returns their number. The input must be complete. */
  removeAbsent(comparison: Comparison | undefined): number {
    if (!this.anyRecord) this.withheld = { reason: "empty" };
    // Before the removal, because a stale row can refer to an absent one.
    if (!this.withheld) for (const table of this.tables) if (table.stale) this.rewrite(table, comparison);
    let removed = 0;
    const conflicting = new Set<Table>();
    // Lines are listed after their header, and must be removed before it.
    const tables = [...this.tables].reverse();
    for (const connection of new Set(tables.map(({ writer }) => writer.connection))) {
      if (!this.withheld) removed += this.removeFrom(tables.filter(({ writer }) => writer.connection === connection), comparison, conflicting);
    }
    for (const table of this.tables) if (conflicting.has(table) && !table.stale) this.rewrite(table, comparison);
    mirrorOperation(this.withheld ? { withhold: this.withheld } : { removed: true, conflicting: [...conflicting].map(({ mirroring }) => mirroring.id) });
    this.isComplete = !this.withheld;
    return removed;
  }

  private observeTable(place: number, items: Item[], replayed: Replayed | undefined): void {
    const table = this.tables[place]!;
    const { index, mirroring, target: { late, otherwise } } = table;
    const present: Data[] = [];
    const writes: RowWrite[] = [];
    for (let i = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      const keys = item.mirrorKeys?.[place];
      if (keys && item.unchanged && !otherwise) {
        const rows = this.mapUnchanged(table, item, replayed);
        addWrites(writes, item, keys, rows);
        if (keys.length > 0 && rows.length !== keys.length) table.hasUnmapped = true;
        table.count += keys.length;
        continue;
      }
      const own = item.results && !late ? item.results[index]! : this.unmappedKeys(mirroring, item);
      for (let j = 0; j < own.length; j++) present.push(own[j]);
      if (!keys) continue;
      if (item.results && own.length > 0) {
        addWrites(writes, item, keys, table.comparable ? own : []);
      } else if (otherwise && (item.unchanged || item.results)) {
        // An unchanged record is not routed, so it would retain a row that only another record has written.
        for (const key of keys) writes.push({ key, owner: item.changedKey!, unrouted: true });
        table.count += keys.length - own.length;
      }
    }
    if (present.length > 0) table.present.add(mirroring.statements.bind(present));
    if (writes.length > 0) table.writes.add(writes);
    table.count += present.length;
  }

  /** Writes the rows of all records in their order, as an input without the step `changed` would. Other targets get nothing. */
  private rewrite({ writer, writes, unwritten, rewritable }: Table, comparison: Comparison | undefined): void {
    if (!rewritable || !this.anyOmitted) return;
    const isDue = ({ row, id }: RowWrite): boolean => row !== undefined && (id === undefined || !unwritten.has(id));
    // The next run passes a forgotten record, and reports why the table rejects it.
    for (const batch of writes.values()) comparison?.forget(rewriteRows(this.run, writer, batch.filter(isDue)));
  }

  private count(): void {
    const { run } = this;
    const rows: { [id: string]: number } = {};
    for (const { writer, mirroring } of this.tables) {
      if (!inQueryTransaction(run, writer.connection)) writer.prepare?.(run);
      rows[mirroring.id] = countOf(executorOf(run, writer.connection), mirroring.statements.countAll);
    }
    const stale = mirrorOperation({ write: rows }) as string[];
    for (const table of this.tables) table.stale = stale.includes(table.mirroring.id);
    this.counted = true;
  }

  /** Returns the keys of a record that has no final results, and none for one that is excluded. */
  private unmappedKeys({ keys, selectedKeys = keys, steps = 0 }: Mirroring, item: Item): Data[] {
    const { metaOf, run: { ctx } } = this;
    const { problem } = item;
    if (item.isTotal || (!problem && !item.unchanged && !item.results)) return [];
    try {
      if (!problem) return selectedKeys(item.record, metaOf(item), ctx);
      if (stepsPassed(problem.stage) >= steps) return keys(item.record, metaOf(item), ctx);
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
    }
    this.withheld ??= { reason: "unreadable_key", line: problem?.line ?? item.line };
    return [];
  }

  /** Returns the rows of an unchanged record, or none if it cannot be mapped. */
  private mapUnchanged({ target, rewritable }: Table, item: Item, replayed: Replayed | undefined): Data[] {
    if (!rewritable) return [];
    const record: Data = replayed && !target.mapsUnchanged ? replayed.records.get(item) : item.record;
    try {
      return record === undefined ? [] : target.map(record, this.metaOf(item), this.isolatedCtx);
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
      return [];
    }
  }

  /** Returns the keys, at the step `changed`, of the records that disagree about a row. */
  private conflictingOwners(tx: SqlExecutor, { mirroring, writes, comparable, count }: Table, absent: number): unknown[][] {
    const hasRowPerKey = countOf(tx, mirroring.statements.countAll) - absent === count;
    return hasRowPerKey ? [] : conflictingOwners(tx, this.run.records, mirroring, writes, comparable);
  }

  /** Adds the tables to `conflicting` that only a rewrite can correct. */
  private removeFrom(tables: Table[], comparison: Comparison | undefined, conflicting: Set<Table>): number {
    this.requireCounted();
    let removed = 0;
    let current = tables[0]!;
    try {
      atomically(this.run, current.writer.connection, (tx) => {
        const check = tables.map((table) => findAbsent(tx, table, comparison));
        for (const [i, table] of tables.entries()) {
          const owners = comparison ? this.conflictingOwners(tx, table, check[i]!.absent) : [];
          if (!table.rewritable || table.hasUnmapped) comparison?.forget(owners);
          if (table.rewritable && owners.length > 0) conflicting.add(table);
        }
        mirrorOperation({ check });
        comparison?.forgetAbsent();
        for (const owners of this.excluded.drain()) comparison?.forget(owners);
        for (const [i, table] of tables.entries()) {
          current = table;
          if (check[i]!.absent > 0) removed += tx.exec(table.mirroring.statements.removeAbsent).affected;
          tx.exec(table.mirroring.statements.dropPresent);
        }
      });
      return removed;
    } catch (error) {
      if (!(error instanceof UnreadableKey)) throw removalFailure(current.writer, error);
      this.withheld = { reason: "unreadable_key" };
      return 0;
    }
  }
}

/** Reports whether a writer mirrors its table. */
export const isMirror = (writer: Writer): writer is TableWriter => writer.kind === "table" && writer.mirroring !== undefined;

/** Call it before the last batch of a file or an entry is processed. It throws if that may be truncated. */
export function checkEnd({ targets }: Integration, { end, file = "" }: Batch, mirror: Mirror | undefined): void {
  const writer = targets.map((target) => target.writer).find(isMirror);
  if (!writer) return;
  if (end === "empty") {
    mirror?.noteEmpty();
    return;
  }
  if (end === "unterminated") mirror?.requireCounted();
  mirrorOperation({ end: { entry: entryOf(file), terminated: end === "terminated", table: writer.table!, content: mirror?.content ?? "" } });
}

/** Lists the rows of unchanged records, and returns the owners of those that the table lacks. Listing one twice is harmless. */
function listSkipped(tx: SqlExecutor, statements: RemovalStatements, writes: RowWrite[]): unknown[][] {
  if (writes.length === 0) return [];
  const { affected } = tx.execMany(statements.addPresent, statements.bind(writes.map(({ key }) => key)));
  if (affected >= writes.length) return [];
  if (affected === 0) return writes.map(({ owner }) => owner);
  const middle = writes.length >> 1;
  return listSkipped(tx, statements, writes.slice(0, middle)).concat(listSkipped(tx, statements, writes.slice(middle)));
}

/** Lists the table's rows that the input has, and describes the others. An unchanged record without a row is forgotten. */
function findAbsent(tx: SqlExecutor, { writer, mirroring, present, writes }: Table, comparison: Comparison | undefined): Extract<MirrorCall, { check: unknown }>["check"][number] {
  const { id, statements, maxRemoved = defaultMaxRemoved } = mirroring;
  tx.exec(statements.dropPresent);
  tx.exec(statements.createPresent);
  try {
    for (const keys of present.drain()) tx.execMany(statements.addPresent, keys);
    for (const batch of writes.values()) comparison?.forget(listSkipped(tx, statements, batch.filter((write) => write.id === undefined && !write.unrouted)));
  } catch (error) {
    throw writer.rejection(error) === undefined ? error : new UnreadableKey();
  }
  for (const sql of statements.indexPresent) tx.exec(sql);
  const absent = countOf(tx, statements.countAbsent);
  const described = absent === 0 ? { examples: [], digest: "" } : describeAbsent(tx, statements);
  return { id, table: writer.table!, absent, maxRemoved, ...described };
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

/** Explains an error that the rows have caused. */
function removalFailure(writer: TableWriter, error: unknown): unknown {
  const reason = writer.rejection(error);
  if (reason === undefined) return error;
  const advice = "remove the rows that refer to it and resend the input, or deliver an input that has its key";
  return new ServiceError("removal_failed", `no row was removed from the table ${writer.table!}, because a foreign key or trigger protects one that the input lacks; ${advice}: ${reason}`, 409);
}
