/**
 * For the tests of services: files named *.test.ts, run by `signalbox test` in
 * the engine that runs services. Deployed code cannot import it.
 *
 * @packageDocumentation
 */
export { call, fakeCtx } from "./src/test/fake";
export type { Publication } from "./src/test/topics";
export type { FakeCtx, Fakes, HttpAnswer, HttpFake, HostCall, LogLine } from "./src/test/fake";
export type * from "./src/test/sql";
export { sqlite, type TestDatabase } from "./src/test/sqlite";
export { fakeClock, type FakeClock } from "./src/test/clock";
export { runWorkflow, type Scenario, type TestRun, type TestStep } from "./src/test/workflow";
export type { SentSignal, StartedRun } from "./src/test/runs";
export { expect } from "./src/test/expect";
export type { Expectation, Thrown } from "./src/test/expect";
export { afterEach, beforeEach, describe, test } from "./src/test/runner";
