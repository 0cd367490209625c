// Limits an input that is delivered again after a change of the mapping to what it may overwrite.
import type { Item } from "./item";
import type { Begun } from "./ledger";
import { ledger } from "./node";
import { keyerOf, keysOf } from "./outdated";
import type { ResendState } from "./resend";
import type { Target } from "./types";

function keepResults(item: Item, index: number, keep: (result: unknown, place: number) => boolean): void {
  const results = item.results?.map((own, i) => (i === index ? own.filter(keep) : own));
  item.results = results?.some((own) => own.length > 0) ? results : undefined;
}

/** Removes the results without a key, because a repetition would duplicate them. */
function dropUnkeyed(items: Item[], targets: readonly Target[]): void {
  for (const [index, target] of targets.entries()) {
    const keyOf = keyerOf(target);
    for (const item of items) if (item.results) keepResults(item, index, (result) => keyOf?.(result) !== undefined);
  }
}

/** Removes the results whose key later input has written. Each must have a key. */
function dropOutdated(items: Item[], targets: readonly Target[]): void {
  for (const [index, target] of targets.entries()) {
    if (!keyerOf(target)) continue;
    const { keys, owners } = keysOf(target, index, items);
    if (owners.length === 0) continue;
    const outdated = new Set(ledger.outdated(keys).indexes);
    if (outdated.size === 0) continue;
    for (const [first, item] of owners.entries()) {
      if (item !== owners[first - 1]) keepResults(item, index, (_, place) => !outdated.has(first + place));
    }
  }
}

/** Does nothing unless the attempt is a replay, or resends a record that one has rejected. */
export function limitReplay({ replay, resend }: Begun, items: Item[], targets: readonly Target[]): void {
  if (replay === true || (resend?.state as ResendState | undefined)?.replayed) dropUnkeyed(items, targets);
  if (replay) dropOutdated(items, targets);
}
