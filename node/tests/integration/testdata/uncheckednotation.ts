import {
  message,
  toDate,
  toDecimal,
  toTable,
  toText,
  type Integration,
  type Target,
} from "@signalbox/sdk/integration";

const asNo = toText("no", { as: "number", required: true });
const asDue = toDate("due", { read: "dd/MM/yyyy", nullable: true });
const asAmount = toDecimal("amount", { decimal: "comma", nullable: true });

const mapReleased: Target["map"] = (record) => [{ no: asNo(record.no), due: asDue(record.due), amount: asAmount(record.amount) }];

export const integration: Integration = {
  name: "released",
  source: message({ format: "csv", expect: ["no", "due", "amount"] }),
  notation: "comma, dd/MM/yyyy",
  targets: [
    {
      name: "released",
      destination: { kind: "sql", connection: "db", address: "released" },
      map: mapReleased,
      writer: toTable({
        connection: "db",
        driver: "postgres",
        table: "released",
        mode: "upsert",
        key: ["no"],
        columns: [{ name: "no" }, { name: "due", retain: true }, { name: "amount", retain: true }],
        notations: { no: { comma: true } },
      }),
      sourceKeys: {
        columns: ["no"],
        remedy: "set exact on no if the keys differ only in surrounding spaces",
        read: (record) => [record.no],
      },
    },
  ],
  uses: (ctx) => [ctx.conn.sql("db")],
};
