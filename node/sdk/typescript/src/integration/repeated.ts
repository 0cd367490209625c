// Finds the records that repeat a table's key with other values. Only the last of them remains in the table.
import type { Item } from "./item";
import type { Records } from "./node";
import type { Data, Target } from "./types";

export class RepeatedKeys {
  private readonly records: Records;
  private readonly targets: readonly Target[];
  /** The only row of a target so far. A message with one record therefore needs no operation. */
  private readonly held: (Data[] | undefined)[] = [];

  constructor(records: Records, targets: readonly Target[]) {
    this.records = records;
    this.targets = targets;
  }

  /** Returns the items of a batch that repeat a key of this or an earlier batch. */
  find(items: Item[]): Item[] {
    let found: Set<Item> | undefined;
    for (let index = 0; index < this.targets.length; index++) {
      const { writer, late } = this.targets[index]!;
      if (writer.kind !== "table" || !writer.keyFields || late) continue;
      const earlier = this.held[index];
      const rows = earlier?.slice() ?? [];
      const first = rows.length;
      for (let i = 0, count = first, n = items.length; i < n; i++) {
        const own = items[i]!.results?.[index];
        if (own === undefined) continue;
        if (own.length === 1) rows[count++] = own[0]; // without the cost of a loop
        else for (let j = 0; j < own.length; j++) rows[count++] = own[j];
      }
      if (rows.length === first) continue;
      const isOnly = earlier === undefined && rows.length === 1;
      this.held[index] = isOnly ? rows : [];
      const repeated = isOnly ? [] : this.records.repeatedKeys(String(index), writer.keyFields, rows);
      if (repeated.length === 0) continue;
      const owners = items.flatMap((item) => (item.results?.[index] ?? []).map(() => item));
      for (const row of repeated) (found ??= new Set()).add(owners[row - first]!);
    }
    return found ? [...found] : [];
  }
}
