// Generated from integration.yaml. Checksum: 8110e9d56bbfc7d6
import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { integration } from "./integration";
import { main } from "./main";

const meta = { run: "test", time: "2027-03-01T10:00:00Z", line: 1, file: "test.txt", stem: "test", extension: "txt", topic: "test" };

/** Returns what a target receives for a record that has passed the steps. */
const results = (target: number, record: unknown) => integration.targets[target]!.map(record, meta, fakeCtx());

test("a table without its columns fails", () => {
  expect(() => call(main, [{}], fakeCtx())).toThrow(/has no column/);
});
