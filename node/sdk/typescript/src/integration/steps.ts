import type { Ctx } from "@signalbox/sdk";
import { evaluate } from "./formula";
import { addSegmentField } from "./hl7segments";
import type { Data, Meta, Step, Transform } from "./types";

/** Implements `evaluate` of a Transform for a filter. */
function filtered(test: unknown, records: Data[]): Data[] | undefined {
  const results = evaluate(test, records);
  if (results === undefined) return undefined;
  for (let i = 0, n = results.length; i < n; i++) {
    if (results[i]) results[i] = records[i];
    else if (results[i] !== undefined) results[i] = null;
  }
  return results;
}

/** Skips the records for which `test` is false. */
export const filter = (test: (record: Data, meta: Meta, ctx: Ctx) => boolean): Step => ({
  replay: "computes",
  skips: true,
  start({ ctx }) {
    const transform: Transform = (record, meta) => (test(record, meta, ctx) ? record : undefined);
    transform.evaluate = (records) => filtered(test, records);
    return transform;
  },
});

/** An element that is a single value retains it like an XML element with attributes. */
const withField = (record: Data, name: string, value: unknown): Data =>
  (typeof record === "object" && record?.toJSON === undefined ? { ...record, [name]: value } : { "#text": record, [name]: value });

/** Returns a copy in which the record, or each element at `each`, has another field. 0 in the path is a list, and $hl7 precedes a segment name. */
export function addField(record: Data, each: readonly (string | 0)[] | undefined, name: string, value: (item: Data) => unknown): Data {
  const segment = each?.[0];
  if (each === undefined || segment === undefined) return withField(record, name, value(record));
  if (segment === "$hl7") return addSegmentField(record, String(each[1]), name, value);
  const below = (part: Data): Data => addField(part, each.slice(1), name, value);
  if (record === undefined || record === null || record === "") return record;
  if (segment === 0) return Array.isArray(record) ? record.map(below) : [below(record)];
  return Object.hasOwn(record, segment) ? { ...record, [segment]: below(record[segment]) } : record;
}

/** Adds a field to the record, or to each element of one of its lists. */
export const compute = (name: string, value: (record: Data, meta: Meta, ctx: Ctx, item: Data) => unknown, each?: readonly (string | 0)[]): Step => ({
  replay: "computes",
  start({ ctx }) {
    if (each !== undefined) return (record, meta) => addField(record, each, name, (item) => value(record, meta, ctx, item));
    const transform: Transform = (record, meta) => withField(record, name, value(record, meta, ctx, record));
    if (name !== "") transform.evaluate = (records) => evaluate(value, records, name);
    return transform;
  },
});
