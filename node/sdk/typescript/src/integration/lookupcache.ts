// Retains the matches and misses of a run's lookups, within a limit.
import type { BatchQuery, Key } from "./lookupbatch";
import type { Data, RunInfo } from "./types";

/** Returns at most two matches. */
export type Find = (params: Data) => Data[];

/** The size of each kind of a run's caches, and the overhead of an entry and of a field, in estimated bytes. */
const cacheSize = 8 << 20;
const entrySize = 200;
const fieldSize = 40;

/** What the lookups of a run share. */
interface Budget {
  /** The results of single queries and requests. They are expensive, so recent ones matter: full caches start over. */
  singles: Map<unknown, Data[]>[];
  singlesSize: number;
  /** The results of batches are cheap to read again, so full caches retain what they have, and accept no more. */
  batchedSize: number;
}

const budgets = new WeakMap<RunInfo, Budget>();

/** The cache of one lookup that is repeatable. */
export class LookupCache {
  private readonly singles = new Map<unknown, Data[]>();
  private readonly batched = new Map<unknown, Data[]>();
  private readonly budget: Budget;
  private readonly findOne: Find;
  private readonly fields: readonly string[] | undefined;
  private names: string[] | undefined;

  /** Rows have only the `fields`, if those are set. */
  constructor(run: RunInfo, findOne: Find, fields: readonly string[] | undefined) {
    this.findOne = findOne;
    this.fields = fields;
    this.budget = budgets.get(run) ?? { singles: [], singlesSize: 0, batchedSize: 0 };
    this.budget.singles.push(this.singles);
    budgets.set(run, this.budget);
  }

  /** Returns the matches of a key that `findAll` has no result for. */
  find(params: Data): Data[] {
    const id = this.idOf(params);
    return this.singles.get(id) ?? this.load(id, params);
  }

  /** Returns the matches of each key, or undefined where `find` has to decide. It queries the missing keys together. */
  findAll(list: Data[], query: BatchQuery): (Data[] | undefined)[] {
    const { batched, singles } = this;
    const results: (Data[] | undefined)[] = [];
    const missing = new Map<unknown, Key>();
    const waiting: (Key | undefined)[] = [];
    for (let i = 0, n = list.length; i < n; i++) {
      const params = list[i];
      const id = this.idOf(params);
      let key: Key | undefined;
      if ((results[i] = batched.get(id) ?? singles.get(id)) === undefined) {
        key = missing.get(id);
        if (key === undefined) missing.set(id, (key = { params, rows: undefined }));
      }
      waiting[i] = key;
    }
    if (missing.size === 0) return results;
    query.resolve([...missing.values()]);
    for (let i = 0, n = list.length; i < n; i++) results[i] ??= waiting[i]!.rows;
    if (this.budget.batchedSize <= cacheSize) this.retain(missing);
    return results;
  }

  private idOf(params: Data): unknown {
    const names = (this.names ??= Object.keys(params));
    return names.length === 1 ? params[names[0]!] : JSON.stringify(params);
  }

  private retain(keys: Map<unknown, Key>): void {
    const { batched, budget } = this;
    keys.forEach(({ rows }, id) => {
      if (rows === undefined || budget.batchedSize > cacheSize) return;
      budget.batchedSize += sizeOf(id, rows);
      batched.set(id, rows);
    });
  }

  private load(id: unknown, params: Data): Data[] {
    const { budget, fields } = this;
    if (budget.singlesSize > cacheSize) {
      for (const full of budget.singles) full.clear();
      budget.singlesSize = 0;
    }
    const whole = this.findOne(params);
    const rows = fields === undefined ? whole : whole.map((row) => Object.fromEntries(Object.entries(row).filter(([name]) => fields.includes(name))));
    budget.singlesSize += sizeOf(id, rows);
    this.singles.set(id, rows);
    return rows;
  }
}

function sizeOf(id: unknown, rows: Data[]): number {
  let size = entrySize + lengthOf(id);
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i];
    if (typeof row === "object") for (const name in row) size += fieldSize + lengthOf(row[name]);
    else size += lengthOf(row);
  }
  return size;
}

function lengthOf(value: unknown): number {
  if (typeof value !== "object") return typeof value === "string" ? value.length : 0;
  const text = JSON.stringify(value);
  return text.length + fieldSize * text.split('":').length;
}
