import type { TargetInput, TargetOutput } from "../context";
import type { AnySchema, Static } from "../schema";
import type { Service } from "../service";
import type { Span } from "../state";

/** The declaration of a workflow. */
export interface WorkflowDefinition<I extends AnySchema> {
  /** Unique among the cluster's services, such as "orders.fulfil". */
  name: string;
  /** A one-sentence description. */
  doc?: string;
  /** The schema that the input must match before a run starts. */
  input?: I;
  /** Returns the run's ID. A repeated ID starts no second run. By default, it is derived from the starting message. */
  id?: (input: Static<I>) => string | number | bigint;
  /** How many runs execute at a time on each node. Defaults to 64. */
  concurrency?: number;
  /** Is replayed from the start after each step, so it must be deterministic. It cannot be async. */
  run(w: Workflow, input: Static<I>): unknown;
}

/** What calling a workflow returns. */
export interface WorkflowStart {
  workflow: string;
  id: string;
  state: string;
  /** False if a run with this ID already existed. */
  started: boolean;
  /** True if that run has a different input. */
  input_differs?: boolean;
}

/** How a step is retried and undone. */
export interface StepOptions {
  /** The service that reverses the completed step if the run fails or is cancelled. Its input is `{ input, result }`. */
  undo?: Service | string;
  /** What happens if the outcome is unknown: "park" (the default) waits for an operator, and "again" repeats the step. */
  lost?: "again" | "park";
  /** The number of attempts before the run is parked, from 1 to 1000. Defaults to 5. */
  attempts?: number;
  /** The delay before the first retry. It defaults to 1s and doubles up to 5m. */
  delay?: Span;
}

/** A step of `w.parallel`. */
export interface ParallelStep extends StepOptions {
  name: string;
  service: Service | string;
  input?: unknown;
}

/** A signal that a run received. */
export interface Signal<T = any> {
  readonly name: string;
  readonly data: T;
  /** The account that sent it, or null if a service did. */
  readonly by: string | null;
}

/** The step behind a call. */
export interface WorkflowInfo {
  /** The name of the workflow. */
  readonly name: string;
  /** The ID of the run. */
  readonly id: string;
  readonly step: string;
}

/** One run, as its function sees it. Each method returns the recorded outcome, or suspends the function by throwing. */
export interface Workflow {
  /** The ID of the run. */
  readonly id: string;
  /** Calls a service and records its result. Throws a `StepError` if the service rejects the input with a 4xx error. */
  step<S extends Service | string>(name: string, service: S, input?: TargetInput<S>, options?: StepOptions): TargetOutput<S>;
  /** Runs up to 64 steps concurrently. When all have ended, it returns their results or throws the first rejection in the list. */
  parallel<const L extends readonly ParallelStep[]>(steps: L): { -readonly [K in keyof L]: TargetOutput<L[K]["service"]> };
  /** Continues after a duration of at most 366 days. */
  sleep(duration: Span): void;
  /** Consumes the oldest signal that has one of the names, and waits for one if necessary. */
  wait<T = any>(names: string | readonly string[]): Signal<T>;
  /** Returns null if no signal arrives before the timeout. */
  wait<T = any>(names: string | readonly string[], options: { timeout?: Span }): Signal<T> | null;
  /** Records and returns the current time in RFC 3339. */
  now(): string;
  /** Records and returns a new UUID. */
  uuid(): string;
  /** Undoes the completed steps in reverse order and ends the run as failed. */
  fail(message: string): never;
  /** Continues the run on the deployed version, with a new input and an empty history. Earlier steps can no longer be undone. */
  restart(input?: unknown): never;
}
