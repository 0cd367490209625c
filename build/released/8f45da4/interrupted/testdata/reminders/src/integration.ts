// Generated from integration.yaml. Checksum: af3c3de416d279f0
import {
  at,
  expectAnyValue,
  expectFields,
  query,
  sdkLevel2,
  toHttp,
  toText,
  type Integration,
  type Target,
} from "@signalbox/sdk/integration";

const asNo = toText("no");
const checkApiFields = expectFields([["no"]]);
const requireValues = expectAnyValue([["no"]]);

const mapApi: Target["map"] = (record) => {
  checkApiFields(record);
  requireValues(record);
  return [{ json: { no: asNo(at(record, "no")) } }];
};

export const integration: Integration = {
  name: "reminders",
  source: query({
    connection: "keep.db",
    sql: "SELECT column1 AS no FROM (VALUES ('R1'), ('R2'), ('R3'), ('R4'), ('R5')) ORDER BY 1",
  }),
  targets: [
    {
      name: "api",
      destination: { kind: "http", connection: "keep.partner", address: "POST /reminders" },
      map: mapApi,
      writer: toHttp({
        connection: "keep.partner",
        method: "POST",
        path: "/reminders",
        errorResponse: "reject",
      }),
    },
  ],
  order: "listed",
  uses: (ctx) => [ctx.conn.sql("keep.db"), ctx.conn.http("keep.partner")],
  sdkLevel: sdkLevel2,
};
