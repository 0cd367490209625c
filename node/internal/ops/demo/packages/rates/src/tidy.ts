import { date, service, t } from "@signalbox/sdk";

export const tidy = service({
  name: "rates.tidy",
  doc: "Deletes rates older than the given number of days, except the latest. Called by a job.",
  input: t.object({ days: t.int({ minimum: 1 }) }),
  output: t.object({ removed: t.int() }),

  handle(ctx, { days }) {
    const before = date.format(date.add(date.now(), { days: -days }), "date");
    const { affected } = ctx.conn.sql("demo.db").exec(
      "DELETE FROM rate WHERE day < :before AND day < (SELECT max(day) FROM rate)", { before });
    return { removed: affected };
  },
});
