// Generated from integration.yaml. Checksum: f7c414264f654da9
import { message, text, toMail, type Integration, type Target } from "@signalbox/sdk/integration";

const mapMail: Target["map"] = (record) => [{
  to: [(text(record.To) ?? "")],
  cc: [(text(record.Copy) ?? "")],
  subject: "Notice " + (text(record.No) ?? ""),
  text: "Notice " + (text(record.No) ?? "") + " is due.",
}];

export const integration: Integration = {
  name: "notices",
  source: message({ format: "csv", expect: ["To", "Copy", "No"] }),
  notation: "point",
  targets: [
    {
      name: "mail",
      destination: { kind: "mail", connection: "keep.outbox", address: "{To}" },
      map: mapMail,
      writer: toMail({ connection: "keep.outbox" }),
    },
  ],
  order: "listed",
  uses: (ctx) => [ctx.conn.mail("keep.outbox")],
};
