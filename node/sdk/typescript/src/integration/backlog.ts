// Collects the few changed records of many batches, because each delivery costs three durable writes.
import { remembers } from "./changed";
import type { Item } from "./item";
import type { Integration } from "./types";

/** A batch with a larger share of records to deliver is delivered at once. */
const maxShare = 0.1;
const maxItems = 250;
const maxBatches = 50;

/** Reports whether no step can notice when earlier records are delivered. */
export const mayPostpone = (integration: Integration): boolean =>
  remembers(integration) && integration.steps!.every((step) => "comparison" in step || ("replay" in step && step.replay === "computes"));

/** The changed and the invalid items that wait for their delivery, in the order of the input. */
export class Backlog {
  private items: Item[] = [];
  private batches = 0;

  get isFull(): boolean {
    return this.items.length >= maxItems || this.batches >= maxBatches;
  }

  /** Retains what a batch has to deliver, and returns its other items. It returns undefined for a batch that cannot wait. */
  add(items: Item[]): Item[] | undefined {
    const skipped: Item[] = [];
    const due: Item[] = [];
    for (let i = 0, count = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      if (item.claims === undefined && item.problem === undefined) skipped[count++] = item;
      else due.push(item);
    }
    // A very large record ends its batch, and several would not fit into memory.
    if (due.length > items.length * maxShare || due.at(-1) === items.at(-1)) return undefined;
    this.items.push(...due);
    this.batches++;
    return skipped;
  }

  /** Removes and returns the items. */
  take(): Item[] {
    this.batches = 0;
    return this.items.splice(0);
  }
}
