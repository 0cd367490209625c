import { call, test } from "@signalbox/sdk/test";
import { conformance } from "./index";

test("the fake conforms", () => {
  const failures = call(conformance, null);
  if (failures.length > 0) throw new Error(failures.join("\n"));
});
