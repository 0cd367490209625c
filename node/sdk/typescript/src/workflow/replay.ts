/** Runs a workflow's function against its history, up to the first request without a recorded outcome. */
import { ServiceError } from "../error";
import { nodeHost } from "../host";
import type { Service } from "../service";
import { parseStored } from "../stored";
import { guard } from "./guards";
import { duration, encode, nonEmpty, stepRequest, waitRequest } from "./requests";
import type { ParallelStep, Workflow } from "./types";

/** An error as a run stores it. */
export interface Rejection {
  code: string;
  message: string;
  status?: number;
  details?: unknown;
}

type Entry = readonly [kind: string, name: string, service: string, input: string | null, value: any, error: Rejection | null];

/** The result of the host operation workflow.history. */
export interface Recorded {
  id: string;
  history: readonly Entry[] | null;
}

/** A step's service rejected its input. Unless the function catches this error, the run is undone and fails. */
export class StepError extends ServiceError {
  /** The name of the step. */
  readonly step: string;

  constructor(step: string, { code, message, status, details }: Rejection) {
    super(code || "workflow.rejected", message, status || undefined, details ?? undefined);
    this.step = step;
  }

  /** Whether a caught value is a StepError and, if codes are given, has one of them. */
  static override is(error: unknown, ...codes: string[]): error is StepError {
    return error instanceof StepError && ServiceError.is(error, ...codes);
  }
}

/** Unwinds the function. It is not an Error, which would capture a stack. */
const suspension = Object.freeze({ name: "Suspension", message: "the workflow is suspended; catch only StepError" });

/** After this many caught suspensions, the engine fails the call. A loop that fits into a history stays below it. */
const maxCaught = 5000;

const { stringify } = JSON;

function sortKeys(_key: string, value: any): unknown {
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.keys(value).toSorted().map((key) => [key, value[key]]));
}

function sameJson(recorded: string, requested: string): boolean {
  const value = parseStored(recorded);
  return JSON.stringify(value) === requested || JSON.stringify(value, sortKeys) === JSON.stringify(parseStored(requested), sortKeys);
}

function resultOf(entry: Entry): any {
  if (entry[5]) throw new StepError(entry[1], entry[5]);
  return entry[4];
}

/** The progress of one replay. */
interface State {
  used: number;
  caught: number;
  /** The first request or mistake is final, whatever the function does with the exception. */
  end: { request: object } | { bug: unknown } | undefined;
}

function finish(state: State, request: () => object): void {
  try {
    const outcome = state.end ?? { request: request() };
    state.end ??= outcome;
  } catch (bug) {
    state.end ??= { bug };
  }
}

function unwind(state: State, request: () => object): never {
  finish(state, request);
  if (++state.caught > maxCaught) nodeHost("call.interrupt", null);
  // oxlint-disable-next-line typescript/only-throw-error -- see suspension
  throw suspension;
}

const misuse = (state: State, message: string): never => unwind(state, () => { throw new TypeError(message); });

function newWorkflow(state: State, recorded: Recorded): Workflow {
  const history = recorded.history ?? [];
  const suspend = (request: () => object): never => unwind(state, request);
  const match = (kind: string, name = ""): Entry | undefined => {
    const entry = history[state.used];
    return state.end === undefined && entry?.[0] === kind && entry[1] === name ? history[state.used++] : undefined;
  };
  const matchStep = (name: string, service: Service | string, input: unknown): Entry | undefined => {
    const entry = history[state.used];
    if (state.end !== undefined || entry?.[0] !== "step" || entry[1] !== name) return undefined;
    if (entry[2] !== service && entry[2] !== (service as Service | undefined)?.name) return undefined;
    const text = input === undefined ? "null" : stringify(input) ?? "null";
    return entry[3] === text || sameJson(entry[3] ?? "null", text) ? history[state.used++] : undefined;
  };
  const suspendStep = (...step: Parameters<typeof stepRequest>): never => suspend(() => ({ steps: [stepRequest(...step)] }));
  const value = (kind: string) => (): string => (match(kind) ?? suspend(() => ({ value: kind })))[4] as string;

  return {
    id: recorded.id,
    step(name, service, input, options) {
      const entry = matchStep(name, service, input) ?? suspendStep(name, service, input, options);
      return entry[5] === null ? entry[4] : resultOf(entry); // saves a call for each replayed step
    },
    parallel(steps: readonly ParallelStep[]): any {
      const valid: boolean = Array.isArray(steps) && steps.every((step) => typeof step === "object" && step !== null);
      if (!valid) misuse(state, "w.parallel: expected a list of { name, service, input }");
      return steps.map((step, i) => matchStep(step.name, step.service, step.input) ?? suspend(() => ({
        steps: steps.slice(i).map(({ name, service, input, ...options }) => stepRequest(name, service, input, options)),
      }))).map(resultOf);
    },
    sleep(span) {
      if (!match("sleep")) suspend(() => ({ sleep: duration(span, "the argument of w.sleep") }));
    },
    wait: (names: string | readonly string[], options?: object) =>
      (match("wait", String(names)) ?? suspend(() => ({ wait: waitRequest([names].flat(), options) })))[4],
    now: value("now"),
    uuid: value("uuid"),
    fail: (message) => suspend(() => ({ fail: { code: "workflow.failed", message: nonEmpty(message, "the message of w.fail") } })),
    restart: (input) => suspend(() => ({ restart: encode(input, "the input of w.restart") })),
  };
}

/** Returns the function's next request with the number of entries that it matched, or throws the function's bug. */
export function replay(run: (w: Workflow) => unknown, recorded: Recorded): object {
  const state: State = { used: 0, caught: 0, end: undefined };
  guard((message) => misuse(state, message));
  try {
    const result = run(newWorkflow(state, recorded));
    if (result instanceof Promise) {
      result.catch(() => undefined);
      state.end = { bug: new TypeError("the workflow returned a promise; remove async and await, because the methods of w return their results directly") };
    }
    finish(state, () => ({ result: encode(result, "the workflow's result") }));
  } catch (e) {
    state.end ??= e instanceof StepError ? { request: { fail: { code: e.code, message: e.message, status: e.status, details: e.details } } } : { bug: e };
  } finally {
    guard(undefined);
  }
  const end = state.end!;
  if ("bug" in end) throw end.bug;
  return { used: state.used, ...end.request };
}
