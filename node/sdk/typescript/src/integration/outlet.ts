// A target during one attempt, and what it has yet to receive of the current batch.
import { formerIDs } from "./formerresults";
import type { Identity } from "./identity";
import type { Item } from "./item";
import type { Records } from "./node";
import { type Progress, resultScope } from "./progress";
import type { Data, RequestWriter, Target } from "./types";

export interface Outlet extends Target {
  index: number;
  identity: Identity;
  /** Set if a result overwrites an earlier one with the same key. */
  keyOf: ((result: Data) => unknown) | undefined;
  prepared?: boolean;
  send?: ReturnType<RequestWriter["start"]> | undefined;
  /** The IDs of the batch's results, if they are marked, and the first one of each item, by its position. */
  resultIDs?: string[] | undefined;
  offsets: number[];
  /** Those that it has received. */
  received: Set<string>;
  /** The number of results that were skipped although their record has no mark. */
  unclaimed: number;
}

/** Each attempt sets its `identity`. */
export function outletOf(target: Target, index: number): Outlet {
  const keyOf = target.writer.kind === "table" ? target.writer.keyOf : undefined;
  return { ...target, index, keyOf, identity: undefined!, offsets: [], received: new Set(), unclaimed: 0 };
}

/** Removes all that an attempt has added, so that the next one can use the outlet. */
export function resetOutlet(outlet: Outlet): void {
  outlet.prepared = false;
  outlet.send = undefined;
  outlet.resultIDs = undefined;
  outlet.offsets.length = 0;
  outlet.received.clear();
  outlet.unclaimed = 0;
}

/** The IDs of records, their results, and the IDs of those. */
export interface Due {
  ids: string[];
  results: Data[];
  resultIDs: string[];
}

/** Returns what a target has yet to receive of the valid items. */
export function dueFor({ index, name, keyOf, resultIDs: all, offsets, received }: Outlet, items: Item[]): Due {
  const ids: string[] = [];
  const results: Data[] = [];
  const resultIDs: string[] = [];
  const any = received.size > 0;
  let due = 0;
  let count = 0;
  let marks = 0;
  for (let i = 0, n = items.length; i < n; i++) {
    const item = items[i]!;
    const own = item.results?.[index];
    if (!own || item.problem || (item.listed ?? item.delivered?.includes(name))) continue;
    if (all === undefined && own.length === 1) { // the usual row of an upsert, without the cost of a loop
      results[count++] = own[0];
      ids[due++] = item.id;
      continue;
    }
    const before = count;
    for (let j = 0; j < own.length; j++) {
      if (all) {
        const id = all[offsets[item.position!]! + j]!;
        if (!any || !received.has(id)) resultIDs[marks++] = id;
        else if (!keyOf) continue;
      }
      results[count++] = own[j];
    }
    if (count > before) ids[due++] = item.id;
  }
  return { ids, results, resultIDs };
}

export function resultIDsOf({ index, resultIDs = [], offsets }: Outlet, item: Item): string[] {
  const first = offsets[item.position!] ?? 0;
  return resultIDs.slice(first, first + (item.results?.[index]?.length ?? 0));
}

/** Names a result by its place among those of its record, which a correction of its values does not change. */
export function placeOf(outlet: Outlet, item: Item, id: string): string {
  const all = resultIDsOf(outlet, item);
  return `${outlet.identity.id}/${all.indexOf(id)}/${all.length}`;
}

/**
 * Identifies the results of a batch, or their keys, and looks up which of them earlier attempts have delivered. With
 * `rowOf`, equal results of different rows have different IDs. `inherited` are the IDs that a resent record has delivered.
 */
export function identifyResults(outlet: Outlet, items: Item[], records: Records, progress: Progress, rowOf?: (item: Item) => unknown, inherited?: string[]): void {
  const { index, offsets, keyOf } = outlet;
  const results: Data[] = [];
  // Finished items count too, so that the second of two equal results has the same ID in each attempt.
  for (let i = 0, count = 0, n = items.length; i < n; i++) {
    const item = items[i]!;
    const own = item.results?.[index];
    item.position = i;
    offsets[i] = count;
    if (own) for (let j = 0; j < own.length; j++) results[count++] = rowOf ? [rowOf(item), own[j]] : own[j];
  }
  const scope = resultScope(outlet.identity);
  const ids = (outlet.resultIDs = records.identify(scope, keyOf ? results.map(keyOf) : results));
  if (!outlet.identity.sendsNulls) {
    for (const [i, id] of formerIDs(outlet.writer, outlet.identity, results, records)) {
      if (inherited?.includes(id) || progress.received(outlet.identity, scope, [id]).length > 0) ids[i] = id;
    }
  }
  const found = progress.received(outlet.identity, scope, ids);
  outlet.received.clear();
  for (let i = 0; i < found.length; i++) outlet.received.add(ids[found[i]!]!);
}

/** A new record takes the mark of an equal result of a later, delivered record. That one is then due in its place. */
export function reopenDisplaced(outlet: Outlet, items: Item[], records: Records, progress: Progress): void {
  if (outlet.received.size + outlet.unclaimed === 0) return;
  const scope = resultScope(outlet.identity);
  const hasEqual = (result: Data): boolean => progress.received(outlet.identity, scope, records.identify(scope, [result], true)).length > 0;
  for (const item of items) {
    const isDelivered = item.delivered?.includes(outlet.name);
    if (!item.results || item.listed || (isDelivered && outlet.unclaimed === 0)) continue;
    const ids = resultIDsOf(outlet, item);
    const unmarked = item.results[outlet.index]!.filter((_, j) => !outlet.received.has(ids[j]!));
    if (!isDelivered) {
      outlet.unclaimed += ids.length - unmarked.length;
    } else if (unmarked.length > 0 && unmarked.length <= outlet.unclaimed && unmarked.every(hasEqual)) {
      outlet.unclaimed -= unmarked.length;
      item.delivered = item.delivered!.filter((name) => name !== outlet.name);
    }
  }
}
