// A batch whose delivery continues later in the same attempt.
import type { Item } from "./item";
import type { Outlet } from "./outlet";

/** Valid items, and what `Delivery.restore` has found for each target that they have yet to pass. It is plain JSON. */
export interface Deferred {
  items: Item[];
  outlets: { index: number; resultIDs: string[] | undefined; offsets: number[]; received: string[] }[];
}

export const deferredOf = (items: Item[], outlets: Outlet[]): Deferred => ({
  items,
  outlets: outlets.map(({ index, resultIDs, offsets, received }) => ({ index, resultIDs, offsets: [...offsets], received: [...received] })),
});

/** Makes the batch the current one of its targets, and returns its items. */
export function resume(batch: Deferred, outlets: Outlet[]): Item[] {
  for (const { index, resultIDs, offsets, received } of batch.outlets) Object.assign(outlets[index]!, { resultIDs, offsets, received: new Set(received) });
  return batch.items;
}
