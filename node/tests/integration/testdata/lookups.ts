import { type Ctx, service } from "@signalbox/sdk";
import { Invalid, lookup, preview } from "@signalbox/sdk/integration";

/** Passes records through a table lookup, and returns what becomes of each, and the number of queries. */
function outcomes(ctx: Ctx, records: any[], { table, options, grouped }: any) {
  let queries = 0;
  const batches = (...args: [string]) => (queries++, ctx.conn.sql("db").batches(...args));
  const counting = { conn: { sql: () => ({ batches }) } } as unknown as Ctx;
  const results = records.map(() => "skipped");
  const params = (_record: any, _meta: any, _ctx: any, item: any) => item.key ?? invalid();
  const steps: any[] = [lookup("$row", { table, params, ...options })];
  if (grouped) steps.push({ groupBy: (record: any) => [record.index], rows: false });
  const map = ({ index, ...record }: any) => ((results[index] = JSON.stringify(record)), []);
  const integration: any = { name: "lookups", steps, targets: [{ name: "target", map, writer: {} }] };
  const { rejected } = preview(counting, records.map((record, index) => ({ ...record, index })), integration);
  for (const { line, reason } of rejected) results[line - 1] = reason;
  return { results, queries };
}

function invalid(): never {
  throw new Invalid("no key");
}

// A record that is alone in its run has too few keys for a batch.
export const compare = service({
  name: "lookups",
  handle: (ctx, input: any) => ({
    ...outcomes(ctx, input.records, input),
    alone: input.records.map((record: any) => outcomes(ctx, [record], input).results[0]),
  }),
});
