import { type Ctx, type Static, t } from "@signalbox/sdk";
import { lookup, maxLength, maxPlaces, required, text } from "./convert";

/** One row. The channel requires these columns, and converts their values. */
export const Input = t.object({
  sku: t.string({ minLength: 1 }),
  price: t.decimal(),
  valid_from: t.nullable(t.date()),
  stock: t.nullable(t.int64()),
  active: t.nullable(t.boolean()),
  country: t.string(),
  note: t.string(),
}, { additional: true });

/** Converts one record to what the target receives. */
export function map(ctx: Pick<Ctx, "dictionary">, record: Static<typeof Input>) {
  return [{
    sku: required(maxLength(text(record.sku), 10, "sku"), "sku"),
    price: maxPlaces(record.price, 2, "price"),
    valid_from: record.valid_from,
    stock: record.stock ?? "0",
    active: record.active,
    country: maxLength(lookup(ctx, record.country, "countries", "erp", "iso"), 2, "country") ?? null,
    note_sku_1_: text(record.note) ?? null,
  }];
}
