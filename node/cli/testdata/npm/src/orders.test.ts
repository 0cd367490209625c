import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import pick from "lodash/pick";
import { validate } from "./orders";

test("accepts an email address", () => {
  expect(pick(call(validate, "a@b.de", fakeCtx()), "email")).toEqual({ email: true });
});
