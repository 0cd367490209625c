// Removes the rows of mirrored tables that a complete input lacks. The node decides whether a run may do so.
import { type Ctx, hash, type SqlExecutor } from "@signalbox/sdk";
import { type Comparison, remembers } from "./changed";
import { Invalid } from "./errors";
import type { Item } from "./item";
import { entryOf } from "./meta";
import type { Started, Withheld } from "./mirrorcall";
import { deleteAbsent, removalFailure, requireRoom, StillBlocked } from "./mirrordelete";
import { countOf, hasKey, InputKeys, UnreadableKey } from "./mirrorkeys";
import { TotalKeys } from "./mirrortotals";
import { mirrorOperation } from "./node";
import { rewriteRows } from "./rewrite";
import { conflictingOwners, type RowWrite, type RowWrites } from "./sharedrows";
import { Spool } from "./spool";
import type { RemovalStatements, TableName } from "./statements";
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
  name: TableName;
  key: readonly string[];
  statements: RemovalStatements;
  /** Reports whether other rows have caused a rejection. */
  isConflict: (error: unknown) => boolean;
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
  /** The keys of the input, except those of the unchanged records in `writes`. */
  keys: InputKeys;
  /** The rows of the records that wait for the removal. */
  blocked: Spool<Data[]>;
  /** Empty without the step `changed`. */
  writes: RowWrites;
  /** The IDs of the mapped records that it has not received. */
  unwritten: Set<string>;
  /** The number of all its keys, including repeated ones. */
  count: number;
}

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
    if (item.unchanged) write.line = item.line;
    else write.id = item.id;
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
    const input = { keys: new InputKeys(writer), blocked: new Spool<Data[]>(), writes: new Spool<RowWrite[]>(), unwritten: new Set<string>(), count: 0 };
    return [{ index, target, writer, mirroring: writer.mirroring!, comparable, rewritable, stale: true, ...input }];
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
  private readonly totalKeys: TotalKeys;
  /** The keys, at the step `changed`, of the unchanged records that a later step excludes. */
  private readonly excluded = new Spool<unknown[][]>();
  private counted: boolean;
  private readonly overtaken: boolean;
  private withheld: Withheld | undefined;
  private removal: "pending" | "done" | "omitted" = "pending";
  /** The tables that only a rewrite can correct. */
  private readonly conflicting = new Set<Table>();
  private anyRecord = false;
  /** Whether this attempt does not write some record: it is unchanged, or an earlier attempt has delivered it. */
  private anyOmitted = false;
  private run!: RunInfo;
  private metaOf!: (item: Item) => Meta;
  private replay: Replay | undefined;
  private isolatedCtx!: Ctx;

  private constructor(integration: Integration, { counted, overtaken }: Started) {
    this.tables = tablesOf(integration);
    this.laterSteps = stepsToReplay(integration, this.tables);
    this.totalKeys = new TotalKeys(integration, this.tables);
    this.counted = counted;
    this.overtaken = overtaken;
  }

  /** Returns undefined if the attempt removes no rows. Call it before the source is read. */
  static start(integration: Integration): Mirror | undefined {
    if (!integration.targets.some(({ writer }) => isMirror(writer))) return undefined;
    const started = mirrorOperation({ start: true }) as Started | null;
    if (!started?.mayRemove) return undefined;
    return new Mirror(integration, started);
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

  /** Notes the keys of a batch. Call it before the batch is delivered. `totals` are those of its items that are totals rows. */
  observe(items: Item[], totals: Item[]): void {
    this.anyRecord ||= items.length > 0;
    if (!this.counted && items.some((item) => item.results !== undefined || item.unchanged)) this.count();
    if (this.withheld) return;
    this.anyOmitted ||= items.some((item) => item.unchanged);
    const replayed = this.replay?.run(items.filter((item) => item.unchanged));
    const included = replayed?.excluded.size ? items.filter((item) => !replayed.excluded.has(item)) : items;
    if (included !== items) this.excluded.add([...replayed!.excluded].map((item) => item.changedKey!));
    for (let place = 0; place < this.tables.length; place++) this.observeTable(place, included, replayed);
    if (totals.length > 0) this.totalKeys.note(totals, this.run, this.metaOf);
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

  /** Notes the outcomes of records that have passed all mirrored tables, or were rejected. */
  settle(items: Item[]): void {
    this.anyOmitted ||= items.some((item) => item.delivered !== undefined && !item.blocked);
    if (!this.withheld) for (const table of this.tables) this.settleTable(table, items);
  }

  /** An entry without records may have lost them, so its rows must remain. */
  noteEmpty(): void {
    this.withheld ??= { reason: "empty" };
  }

  /** Makes the input the latest one, which can ask a question. */
  requireCounted(): void {
    if (!this.counted) this.count();
  }

  /**
   * Removes the absent rows, in one transaction per connection, and returns their number. The whole input must have
   * passed the tables. With `strict`, it removes nothing unless the blocked records fit afterwards. A second call does nothing.
   */
  removeAbsent(comparison: Comparison | undefined, strict: boolean): number {
    if (this.removal !== "pending") return 0;
    if (!this.anyRecord) this.withheld = { reason: "empty" };
    this.removal = this.withheld ? "omitted" : "done";
    // Before the removal, because a stale row can refer to an absent one.
    if (!this.withheld) for (const table of this.tables) if (table.stale) this.rewrite(table, comparison);
    let removed = 0;
    // Lines are listed after their header, and must be removed before it.
    const tables = [...this.tables].reverse();
    for (const connection of new Set(tables.map(({ writer }) => writer.connection))) {
      if (this.removal === "done") removed += this.removeFrom(tables.filter(({ writer }) => writer.connection === connection), comparison, strict);
    }
    if (this.withheld) mirrorOperation({ check: { defect: this.withheld } });
    return removed;
  }

  /** Call it after `removeAbsent`, once all records are delivered. */
  finish(comparison: Comparison | undefined): void {
    const conflicting = this.tables.filter((table) => this.conflicting.has(table));
    for (const table of conflicting) if (!table.stale) this.rewrite(table, comparison);
    this.isComplete = this.removal === "done";
    if (this.isComplete) mirrorOperation({ removed: true, conflicting: conflicting.map(({ mirroring }) => mirroring.id) });
  }

  private settleTable({ index, target: { name, late, otherwise }, keys, blocked, unwritten }: Table, items: Item[]): void {
    const isPending = this.removal === "pending";
    const waiting: Data[] = [];
    for (let i = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      const rows = item.results?.[index];
      if (!rows) continue;
      const isWritten = !item.listed && (!item.problem || item.delivered?.includes(name) === true);
      // The results of a late table may be provisional. `observe` has added its keys as unwritten.
      if (isPending && !(late && (otherwise === true || !isWritten))) (isWritten ? keys.written : keys.unwritten).add(rows, item.line);
      if (isWritten && unwritten.size > 0) unwritten.delete(item.id);
      if (isWritten) continue;
      if (item.mirrorKeys && !item.delivered?.includes(name)) unwritten.add(item.id);
      if (item.blocked && (!late || item.problem!.stage === `targets.${name}`)) for (const row of rows) waiting.push(row);
    }
    keys.endBatch();
    if (isPending && waiting.length > 0) blocked.add(waiting);
  }

  private observeTable(place: number, items: Item[], replayed: Replayed | undefined): void {
    const table = this.tables[place]!;
    const { index, mirroring, target: { late, otherwise } } = table;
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
      const isMapped = item.results !== undefined && !late;
      const own = isMapped ? item.results![index]! : this.unmappedKeys(mirroring, item);
      if (!isMapped) table.keys.unwritten.add(own, item.line);
      table.count += own.length;
      if (!keys) continue;
      if (item.results && own.length > 0) {
        addWrites(writes, item, keys, table.comparable ? own : []);
      } else if (otherwise && (item.unchanged || item.results)) {
        // An unchanged record is not routed, so it would retain a row that only another record has written.
        for (const key of keys) writes.push({ key, owner: item.changedKey!, unrouted: true });
        table.count += keys.length - own.length;
      }
    }
    table.keys.endBatch();
    if (writes.length > 0) table.writes.add(writes);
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
  private unmappedKeys({ key, keys, selectedKeys = keys, steps = 0 }: Mirroring, item: Item): Data[] {
    const { metaOf, run: { ctx } } = this;
    const { problem } = item;
    if (item.isTotal || (!problem && !item.unchanged && !item.results)) return [];
    try {
      if (!problem) return selectedKeys(item.record, metaOf(item), ctx);
      const found = stepsPassed(problem.stage) >= steps ? keys(item.record, metaOf(item), ctx) : undefined;
      if (found?.every((row) => hasKey(row, key))) return found;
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
  private conflictingOwners(tx: SqlExecutor, { mirroring, keys, writes, comparable, count }: Table, absent: number): unknown[][] {
    const hasRowPerKey = countOf(tx, mirroring.statements.countAll) - absent - keys.rowsOfTotals === count;
    return hasRowPerKey ? [] : conflictingOwners(tx, this.run.records, mirroring, writes, comparable);
  }

  /** Reports the absent rows of one connection's tables to the node. It returns their numbers if they may be removed. */
  private check(tx: SqlExecutor, tables: Table[], comparison: Comparison | undefined): number[] | undefined {
    const found = tables.map(({ keys, writes }) => ({ ...keys.findAbsent(tx, writes, comparison), doubt: this.run.doubts?.[0] }));
    for (const [i, table] of tables.entries()) {
      const owners = comparison ? this.conflictingOwners(tx, table, found[i]!.absent) : [];
      if (!table.rewritable || table.hasUnmapped) comparison?.forget(owners);
      if (table.rewritable && owners.length > 0) this.conflicting.add(table);
    }
    return mirrorOperation({ check: { tables: found } }) === true ? found.map(({ absent }) => absent) : undefined;
  }

  private removeFrom(tables: Table[], comparison: Comparison | undefined, strict: boolean): number {
    this.requireCounted();
    let removed = 0;
    let current = tables[0]!;
    try {
      atomically(this.run, current.writer.connection, (tx) => {
        const absent = this.check(tx, tables, comparison);
        if (absent) {
          comparison?.forgetAbsent();
          for (const owners of this.excluded.drain()) comparison?.forget(owners);
        } else {
          this.removal = "omitted";
        }
        for (const [i, table] of tables.entries()) {
          current = table;
          if (absent?.[i]) removed += deleteAbsent(tx, table.mirroring, absent[i]);
          tx.exec(table.mirroring.statements.dropPresent);
        }
        if (strict && removed > 0) for (const { writer, blocked } of [...tables].reverse()) requireRoom(tx, writer, blocked);
      });
      return removed;
    } catch (error) {
      if (error instanceof UnreadableKey) this.withheld = { reason: "unreadable_key" };
      else if (!(error instanceof StillBlocked)) throw removalFailure(current.writer, error);
      this.removal = "omitted";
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
