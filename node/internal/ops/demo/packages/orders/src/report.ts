import { decimal, service, ServiceError, t } from "@signalbox/sdk";

/**
 * Writes down what was ordered until now, once for each call of its job. A call that is made
 * again, because nobody knew how the first attempt ended, has the same run: the unique column
 * refuses the second row.
 */
export const report = service({
  name: "orders.report",
  doc: "Records the number of orders. Called by a job.",
  output: t.object({ orders: t.int(), total_eur: t.decimal() }),

  handle(ctx) {
    const db = ctx.conn.sql(ctx.settings.database);
    const totals = db.query<{ total_eur: string }>("SELECT total_eur FROM orders").map((order) => order.total_eur);
    const sum = { orders: totals.length, total_eur: decimal.sum(totals) };
    try {
      db.exec("INSERT INTO report (run, planned, orders, total_eur) VALUES (:run, :planned, :orders, :total_eur)",
        { run: ctx.job?.run ?? ctx.cid, planned: ctx.job?.planned ?? "", ...sum });
    } catch (error) {
      if (!ServiceError.is(error, "sql_failed") || (error.details as { constraint?: string }).constraint !== "unique") throw error;
      ctx.log.info("this report was written before", { run: ctx.job?.run });
    }
    return sum;
  },
});
