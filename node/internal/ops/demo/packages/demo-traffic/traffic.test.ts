import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { traffic } from "./traffic";

const job = { run: "r1", planned: "2027-01-05T02:30:00Z" };

test("runs for five minutes by default", () => {
  const until = "2027-01-05T02:35:00Z";
  const ctx = fakeCtx({ job, conn: { http: { "demo.generator": () => ({ json: { until } }) } } });
  expect(call(traffic, {}, ctx)).toEqual({ until });
  expect(ctx.calls[0]?.args).toMatchObject({ json: { seconds: 300, outage: true } });
});

test("requires a job run", () => {
  expect(() => call(traffic, {}, fakeCtx())).toThrow({ code: "demo.job_required" });
});
