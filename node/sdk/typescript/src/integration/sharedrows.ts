// Finds the records that the step `changed` tells apart, although they write different values to the same row of a mirrored table.
import type { SqlExecutor } from "@signalbox/sdk";
import type { Mirroring } from "./mirror";
import type { Records } from "./node";
import type { Spool } from "./spool";
import type { Data } from "./types";

/** What a record means for one row of a mirrored table. */
export interface RowWrite {
  /** The key columns. */
  key: Data;
  /** The record's key at the step `changed`. */
  owner: unknown[];
  /** All columns; absent if the record cannot be mapped. */
  row?: Data;
  /** The ID of a record that has passed the step; absent for an unchanged one. */
  id?: string;
  /** Of an unchanged record. */
  line?: number;
  /** The record may belong to another target than this `otherwise` table. */
  unrouted?: boolean;
}

/** The writes of an input, in its order. */
export type RowWrites = Spool<RowWrite[]>;

/** Returns a text that is equal for the writes that agree. */
type ValueOf = (write: RowWrite) => string;

/** Stands for the values of unchanged records that cannot be mapped. They were equal when the records were remembered. */
const rememberedValues = "remembered";

/** Is equal for the keys that differ only in case or accents. */
export const folded = (row: Data): string => JSON.stringify(row).toLowerCase().normalize("NFD").replace(/[\u0300-\u036f]/g, "");

/** Is equal for equal keys at the step `changed`. */
export const textOf = (owner: unknown[]): string => JSON.stringify(owner.map((value: Data) => String(value ?? "").trim()));

/** Returns the folded keys that have several owners. */
function similarKeys(records: Records, id: string, writes: RowWrites): Set<string> {
  const similar = new Set<string>();
  for (const batch of writes.values()) {
    const entries = batch.map(({ key, owner }) => ({ key: folded(key), owner: textOf(owner) }));
    for (const i of records.compareKeys(`owners/${id}`, ["key"], entries).repeated) similar.add(entries[i]!.key);
  }
  return similar;
}

/** Yields the writes whose folded key is among `keys`. */
function* writesTo(keys: Set<string>, writes: RowWrites): Iterable<{ key: string; write: RowWrite }> {
  if (keys.size === 0) return;
  for (const batch of writes.values()) {
    for (const write of batch) {
      const key = folded(write.key);
      if (keys.has(key)) yield { key, write };
    }
  }
}

/** Returns those of the folded keys that get different values. */
function conflictingKeys(keys: Set<string>, writes: RowWrites, valueOf: ValueOf): Set<string> {
  const first = new Map<string, string>();
  const conflicting = new Set<string>();
  for (const { key, write } of writesTo(keys, writes)) {
    const value = valueOf(write);
    if (!first.has(key)) first.set(key, value);
    else if (first.get(key) !== value) conflicting.add(key);
  }
  return conflicting;
}

/**
 * Returns the owners of each row to which they write different values. The database decides which similar keys are
 * equal. Unless the values are `comparable`, those of different owners count as different.
 */
export function conflictingOwners(tx: SqlExecutor, records: Records, { id, statements, valuesOf }: Mirroring, writes: RowWrites, comparable: boolean): unknown[][] {
  const valueOf: ValueOf = comparable ? ({ row }) => (row ? valuesOf(row) : rememberedValues) : ({ owner }) => textOf(owner);
  const candidates = conflictingKeys(similarKeys(records, id, writes), writes, valueOf);
  const byRow = new Map<string, { owners: Map<string, unknown[]>; first: string; differs: boolean }>();
  for (const { write } of writesTo(candidates, writes)) {
    const stored = tx.one(...statements.find(write.key));
    if (!stored) continue;
    const key = JSON.stringify(stored);
    const value = valueOf(write);
    const seen = byRow.get(key) ?? { owners: new Map<string, unknown[]>(), first: value, differs: false };
    seen.owners.set(textOf(write.owner), write.owner);
    seen.differs ||= value !== seen.first;
    byRow.set(key, seen);
  }
  return [...byRow.values()].flatMap(({ owners, differs }) => (differs && owners.size > 1 ? [...owners.values()] : []));
}
