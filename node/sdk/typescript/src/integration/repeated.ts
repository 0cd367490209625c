// Finds the records that have the key of an earlier one in a table. If the source's keys are equal too, the last values
// remain in the table. Otherwise the later record is rejected, because it would overwrite the row of another key.
import type { KeyCollation } from "./collation";
import { Invalid } from "./errors";
import { evaluate } from "./formula";
import { currentRecords, type Item, problemOf } from "./item";
import { describeValues } from "./refusal";
import { digestOf } from "./resend";
import type { Data, Meta, RunInfo, TableWriter, Target } from "./types";

/** Results of one target, and for each its key in the source if the target has `sourceKeys`. */
interface Rows {
  rows: Data[];
  sources: unknown[];
}

export class RepeatedKeys {
  private readonly run: RunInfo;
  private readonly targets: readonly Target[];
  /** The only row of a target so far. A message with one record therefore needs no operation. */
  private readonly held: (Rows | undefined)[] = [];
  /** By the index of the target, once it has several rows. */
  private readonly collations = new Map<number, KeyCollation | undefined>();

  constructor(run: RunInfo, targets: readonly Target[]) {
    this.run = run;
    this.targets = targets;
  }

  /**
   * Returns the items of a batch that repeat a key of this or an earlier batch with other values. `collision` is that of
   * a resent record, which is rejected again until its key, the mapping or the collation has changed.
   */
  find(items: Item[], pipeline: { metaOf: (item: Item) => Meta }, collision?: string): Item[] {
    let found: Set<Item> | undefined;
    for (let index = 0; index < this.targets.length; index++) {
      const { writer, late } = this.targets[index]!;
      if (writer.kind !== "table" || !writer.keyFields || late) continue;
      const earlier = this.held[index];
      const first = earlier?.rows.length ?? 0;
      const all = this.rowsOf(items, index, earlier, pipeline);
      const { rows } = all;
      if (rows.length === first) continue;
      const isOnly = earlier === undefined && rows.length === 1;
      this.held[index] = isOnly ? all : { rows: [], sources: [] };
      const { repeated, colliding } = isOnly ? { repeated: [], colliding: [] as number[] } : this.compare(index, writer, all);
      if (collision !== undefined) for (let i = 0; i < rows.length; i++) if (this.digestAt(index, all, i) === collision) colliding.push(i);
      if (repeated.length + colliding.length === 0) continue;
      const owners = items.flatMap((item) => (item.results?.[index] ?? []).map(() => item));
      for (const row of repeated) (found ??= new Set()).add(owners[row - first]!);
      for (const row of colliding) this.reject(owners[row - first]!, index, all, row);
    }
    return found ? [...found].filter((item) => item.problem === undefined) : [];
  }

  /** Reserves the rows of the records that the step `changed` has just skipped, which are never mapped. */
  reserve(passed: readonly number[]): void {
    this.targets.forEach(({ changedKey }, index) => {
      const collation = changedKey && this.collationOf(index);
      if (!collation) return;
      this.run.records.reserveKeys(String(index), collation, changedKey, passed);
      this.held[index] ??= { rows: [], sources: [] };
    });
  }

  private compare(index: number, { keyFields = [] }: TableWriter, { rows, sources }: Rows): { repeated: number[]; colliding: number[] } {
    return this.run.records.compareKeys(String(index), keyFields, rows, sources, this.collationOf(index, rows[0]));
  }

  /** A preview and a rehearsal must not depend on the target's database. A `row` with a key of numbers saves the query. */
  private collationOf(index: number, row?: Data): KeyCollation | undefined {
    const { run, collations } = this;
    const { keyFields = [], collation } = this.targets[index]!.writer as TableWriter;
    const isNumeric = (value: Data): boolean => (typeof value === "object" && value !== null ? Object.values(value).every(isNumeric) : typeof value === "number");
    if (run.preview || run.rehearsal || (row !== undefined && keyFields.every((name) => isNumeric(row[name])))) return undefined;
    if (!collations.has(index)) collations.set(index, collation?.(run));
    return collations.get(index);
  }

  private rowsOf(items: Item[], index: number, earlier: Rows | undefined, pipeline: { metaOf: (item: Item) => Meta }): Rows {
    const read = this.targets[index]!.sourceKeys?.read;
    const evaluated = (read && evaluate(read, currentRecords(items))) ?? [];
    const rows = earlier?.rows.slice() ?? [];
    const sources = earlier?.sources.slice() ?? [];
    for (let i = 0, count = rows.length, n = items.length; i < n; i++) {
      const own = items[i]!.results?.[index];
      if (own === undefined || own.length === 0) continue;
      const keys: unknown[] | undefined = read && (evaluated[i] ?? read(items[i]!.record, pipeline.metaOf(items[i]!), this.run.ctx));
      if (keys !== undefined) sources[count] = keys[0];
      rows[count++] = own[0]; // without the cost of a loop
      if (own.length === 1) continue;
      for (let j = 1; j < own.length; j++) {
        if (keys !== undefined) sources[count] = keys[j];
        rows[count++] = own[j];
      }
    }
    return { rows, sources };
  }

  private digestAt(index: number, { rows, sources }: Rows, row: number): string {
    const writer = this.targets[index]!.writer as TableWriter;
    // A resend succeeds after a change of the collation.
    return digestOf(this.run.records, [writer.keyOf?.(rows[row]), sources[row], this.collationOf(index, rows[row])?.equal]);
  }

  private reject(item: Item, index: number, all: Rows, row: number): void {
    if (item.problem !== undefined) return;
    const target = this.targets[index]!;
    item.problem = problemOf(collisionOf(target, all.rows[row], all.sources[row], this.collations.get(index)), `targets.${target.name}`, item.line);
    item.collision = this.digestAt(index, all, row);
    item.results = undefined;
  }
}

function collisionOf({ writer, sourceKeys }: Target, row: Data, source: Data, collation: KeyCollation | undefined): Invalid {
  const { keyFields = [] } = writer as TableWriter;
  const { columns = [], remedy } = sourceKeys ?? {};
  const values = Object.fromEntries(columns.map((name, i) => [name, columns.length === 1 ? source : source[i]]));
  const key = sourceKeys ? describeValues(values) : describeValues(row, keyFields);
  const remedies = ["correct the input", remedy, collation && "use a collation that distinguishes case and accents"].filter(Boolean).join(", or ");
  return new Invalid(`the key ${key} differs from that of an earlier record, but would overwrite its row; ${remedies}`);
}
