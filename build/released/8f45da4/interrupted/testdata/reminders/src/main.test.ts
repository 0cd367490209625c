// Generated from integration.yaml. Checksum: a8948a4ff1ab0806
import { expect, fakeCtx, test } from "@signalbox/sdk/test";
import { integration } from "./integration";

const meta = { run: "test", time: "2027-03-01T10:00:00Z", line: 1, file: "test.txt", stem: "test", extension: "txt", topic: "test" };

/** Returns what a target receives for a record that has passed the steps. */
const results = (target: number, record: unknown) => integration.targets[target]!.map(record, meta, fakeCtx());

test("api reports missing fields", () => {
  expect(() => results(0, {})).toThrow(/lacks the field/);
});

test("api maps a record", () => {
  const received = results(0, { no: "a" });
  expect(received).toHaveLength(1);
  expect(JSON.stringify(received)).toContain("\"no\":\"a\"");
});
