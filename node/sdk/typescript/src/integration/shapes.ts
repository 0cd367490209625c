// QuickJS adds the properties of an object one by one, and builds a new shape at each step unless a live object has it.
import type { Item } from "./item";

/** A smaller batch would not repay the objects. */
const minItems = 100;
const maxKeys = 64;

/** Keeps the shapes of a run's items, records and results alive. The engine's shapes.go does so only for literals. */
export class Shapes {
  private retained: object[] | undefined;

  /** Uses the first mapped item of a large batch as the example. */
  learn(items: Item[]): void {
    if (this.retained !== undefined || items.length < minItems) return;
    const item = items.find(({ results }) => results !== undefined) ?? items[0]!;
    this.retained = [item, item.record, ...(item.results ?? []).map(([first]) => first)].flatMap(prefixesOf);
  }
}

/** Returns an object for each prefix of a value's keys. */
function prefixesOf(value: unknown): object[] {
  if (typeof value !== "object" || value === null) return [];
  const entries = Object.keys(value).slice(0, maxKeys).map((key) => [key, 0]);
  return entries.map((_, last) => Object.fromEntries(entries.slice(0, last + 1)) as object);
}
