import { ServiceError } from "@signalbox/sdk";
import { call, describe, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { report } from "./report";

/** A database with two orders, and the runs that it has a report of. */
const written = (runs: string[], job = { run: "r1", planned: "2027-01-05T02:30:00Z" }) => fakeCtx({
  job, settings: { database: "demo.db", partner: "demo.partner" },
  conn: {
    sql: {
      "demo.db": (sql, params) => {
        if (sql.startsWith("SELECT")) return [{ total_eur: "19.90" }, { total_eur: "0.10" }];
        const run = params.run as string;
        if (runs.includes(run)) throw new ServiceError("sql_failed", "taken", 500, { constraint: "unique" });
        runs.push(run);
        return { affected: 1 };
      },
    },
  },
});

describe("orders.report", () => {
  test("writes once for each run", () => {
    const runs: string[] = [];
    const sum = { orders: 2, total_eur: "20.00" };
    expect(call(report, null, written(runs))).toEqual(sum);
    expect(call(report, null, written(runs))).toEqual(sum);
    expect(runs).toEqual(["r1"]);
    call(report, null, written(runs, { run: "r2", planned: "2027-01-06T02:30:00Z" }));
    expect(runs).toEqual(["r1", "r2"]);
  });
});
