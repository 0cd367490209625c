import { call, describe, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { tidy } from "./tidy";

describe("rates.tidy", () => {
  test("removes what is older than so many days", () => {
    let before = "";
    const ctx = fakeCtx({ conn: { sql: { "demo.db": (_, params) => { before = params.before as string; return { affected: 3 }; } } } });
    expect(call(tidy, { days: 400 }, ctx)).toEqual({ removed: 3 });
    expect(before).toMatch(/^\d{4}-\d{2}-\d{2}$/);
  });
});
