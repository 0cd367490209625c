// Keeps the shared rows of a mirrored table correct if it cannot be rewritten. The node notes which record writes each
// row. Until a complete input has been mirrored, the other records of that row pass the step `changed` again.
import type { Comparison } from "./changed";
import type { Item } from "./item";
import { isMirror } from "./mirror";
import { memory } from "./node";
import type { Pipeline } from "./pipeline";
import { folded, textOf } from "./sharedrows";
import type { Integration, RunInfo } from "./types";
import { isRewritable } from "./unchanged";

interface Table {
  name: string;
  /** Among all targets, and among the mirrored tables. */
  index: number;
  place: number;
  id: string;
}

/** The rows that items have. */
interface Uses {
  /** Each has the key of a row, and that of its item at the step `changed`. */
  keys: [row: string, item: string][];
  items: Item[];
}

function tablesOf(integration: Integration): Table[] {
  const { targets } = integration;
  const mirrors = targets.flatMap((target, index) => (isMirror(target.writer) ? [{ name: target.name, index, id: target.writer.mirroring!.id }] : []));
  return mirrors.map((table, place) => ({ ...table, place })).filter(({ index }) => !isRewritable(integration, targets[index]!));
}

export class RowWriters {
  private readonly run: RunInfo;
  private readonly tables: Table[];
  private readonly pipeline: Pipeline;
  private readonly comparison: Comparison;
  /** The items of the current batch that write a row which another record has written. */
  private readonly sharing = new Set<Item>();

  private constructor(run: RunInfo, tables: Table[], pipeline: Pipeline, comparison: Comparison) {
    this.run = run;
    this.tables = tables;
    this.pipeline = pipeline;
    this.comparison = comparison;
  }

  /** Returns undefined if no table needs it. */
  static of(run: RunInfo, integration: Integration, pipeline: Pipeline): RowWriters | undefined {
    const { comparison } = pipeline;
    if (!comparison || comparison.precedesGroup || !run.remembers) return undefined;
    const tables = tablesOf(integration);
    return tables.length > 0 ? new RowWriters(run, tables, pipeline, comparison) : undefined;
  }

  /** Call it before a batch of an input that removes no rows is delivered. */
  note(items: Item[]): void {
    this.findShared(items, []);
  }

  /** Like `note` for a complete input. It also maps the unchanged items whose rows another record has written. */
  repair(items: Item[]): void {
    this.sharing.clear();
    let writing = items;
    // An item that passes can write further rows.
    while (writing.length > 0) {
      const shared = this.findShared(writing, items.filter((item) => item.unchanged));
      for (const item of shared) this.sharing.add(item);
      writing = items.filter((item) => item.unchanged && shared.has(item));
      for (const item of writing) this.comparison.passAgain(item);
      if (writing.length > 0) this.pipeline.resume(writing);
    }
  }

  /** Makes the shared rows of the batch due, although an earlier attempt has written them. The last record must apply. */
  reopen(): void {
    const isOther = (name: string): boolean => !this.tables.some((table) => table.name === name);
    for (const item of this.sharing) if (item.delivered && item.results && !item.listed) item.delivered = item.delivered.filter(isOther);
  }

  private findShared(writing: Item[], unchanged: Item[]): Set<Item> {
    const uses: Uses = { keys: [], items: [] };
    for (const table of this.tables) addUses(uses, table, writing.filter(({ results }) => results?.[table.index]!.length));
    const written = uses.keys.length;
    for (const table of this.tables) addUses(uses, table, unchanged);
    if (uses.keys.length === 0) return new Set();
    const { digests } = this.run.records.digest("", 1, uses.keys);
    return new Set(memory.noteRows(digests, written).map((i) => uses.items[i]!));
  }
}

function addUses(uses: Uses, { id, place }: Table, items: Item[]): void {
  for (const item of items) {
    for (const key of item.mirrorKeys?.[place] ?? []) {
      uses.keys.push([`${id} ${folded(key)}`, textOf(item.changedKey!)]);
      uses.items.push(item);
    }
  }
}
