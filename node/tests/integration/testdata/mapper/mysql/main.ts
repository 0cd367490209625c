import { csv, hash, service, ServiceError, t, uuid } from "@signalbox/sdk";
import { mapAll } from "./convert";
import { Input, map } from "./mapping";

const statement = [
  "INSERT INTO `Price \"list\" ``:a` (`sku`, `price`, `valid_from`, `stock`, `active`, `country`, `note\"``'); -- :sku ? $1 \\`)",
  "VALUES (:sku, :price, :valid_from, :stock, :active, :country, :note_sku_1_)",
  "ON DUPLICATE KEY UPDATE `price` = VALUES(`price`), `valid_from` = VALUES(`valid_from`), `stock` = VALUES(`stock`), `active` = VALUES(`active`), `country` = VALUES(`country`), `note\"``'); -- :sku ? $1 \\` = VALUES(`note\"``'); -- :sku ? $1 \\`)",
].join(" ");

export const main = service({
  name: "prices.store",
  doc: "Maps its input to rows of a SQL table.",
  input: t.array(Input),
  handle(ctx, records) {
    const { rows, rejected } = mapAll(records, (record) => map(ctx, record));
    // A redelivered message or a repeated batch has the same ID.
    const message = hash("sha256", `${ctx.service} ${ctx.message?.id ?? uuid()}`).slice(0, 24);
    const id = `${message}-${ctx.message?.batch?.index ?? 0}`;
    if (rejected.length > 0) {
      // The channel reports the records that it rejects in the same folder.
      const file = ctx.message?.file?.name.split("/").at(-1) ?? "input";
      const path = `rejected/${file.slice(0, 50)}.${id}.csv`;
      const lines = rejected.map(({ error, record }) => ({ file, error, record: JSON.stringify(record) }));
      ctx.conn.file("inbox").write({ path, text: csv.format(lines, { escapeFormulas: true }), replace: true });
      ctx.log.warn("records rejected", { count: rejected.length, path });
    }
    try {
      if (rows.length > 0) ctx.conn.sql("shop").execMany(statement, rows);
    } catch (error) {
      if (!ServiceError.is(error, "sql_failed")) throw error;
      const { constraint, sqlstate } = (error.details ?? {}) as { constraint?: string; sqlstate?: string };
      // A retry cannot fix a constraint violation or an invalid value (SQLSTATE class 22).
      if (constraint === undefined && !sqlstate?.startsWith("22")) throw error;
      throw new ServiceError("prices.invalid_row", error.message, 422, error.details);
    }
    return { written: rows.length };
  },
});
