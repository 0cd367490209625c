import { CallContext } from "../call";
import type { AnySchema, Given, Schema, Static } from "../schema";
import { type Definition, service, type Service } from "../service";
import { installGuards } from "./guards";
import { type Recorded, replay } from "./replay";
import { checkOptions } from "./requests";
import type { SignalSchemas, Workflow, WorkflowDefinition, WorkflowService } from "./types";

/** The declaration of any workflow. */
export type Declared = Omit<WorkflowDefinition<AnySchema>, "signals"> & { signals?: SignalSchemas };

/** The declarations of the services that are workflows. */
export const workflows = new WeakMap<Service, Declared>();

function check(def: Declared): void {
  const where = `workflow ${def?.name ?? "without a name"}`;
  checkOptions(where, def, ["name", "doc", "input", "id", "concurrency", "signals", "run"]);
  for (const key of def.id === undefined ? (["run"] as const) : (["run", "id"] as const)) {
    if (typeof def[key] !== "function") throw new TypeError(`${where}: ${key} is not a function`);
    if (Object.getPrototypeOf(def[key]) !== Function.prototype) {
      throw new TypeError(`${where}: ${key} cannot be async or a generator; the methods of w return their results directly`);
    }
  }
  if (def.concurrency !== undefined && !(Number.isSafeInteger(def.concurrency) && def.concurrency >= 1)) {
    throw new TypeError(`${where}: concurrency must be a positive integer`);
  }
  if (def.signals !== undefined) checkSignals(where, def.signals);
}

function checkSignals(where: string, signals: SignalSchemas): void {
  if (typeof signals !== "object" || signals === null || Array.isArray(signals)) {
    throw new TypeError(`${where}: signals must map names to schemas, as in { approved: t.any() }`);
  }
  for (const [name, schema] of Object.entries(signals)) {
    if (name === "" || name.includes(",")) throw new TypeError(`${where}: a signal name cannot be empty or contain a comma`);
    if (typeof schema?.json !== "object") throw new TypeError(`${where}: the signal ${name} has no schema; use t.object({…}) or t.any()`);
  }
}

/** Returns the JSON Schemas of a workflow's signals, or undefined if it declares none. */
export function signalSchemas({ signals }: Declared): object | undefined {
  return signals && Object.fromEntries(Object.entries(signals).map(([name, schema]) => [name, schema.json]));
}

/** Returns the next request of a run. */
export function nextRequest(def: Declared, input: unknown, recorded: Recorded): object {
  return replay((w: Workflow) => def.run(w, input), recorded, def.signals);
}

/** Returns the ID of the run for an input, or undefined if the node chooses it. */
export function runId(def: Declared, input: unknown): string | undefined {
  if (def.id === undefined) return undefined;
  const id = def.id(input);
  if (typeof id === "string" ? id !== "" : typeof id === "bigint" || Number.isSafeInteger(id)) return String(id);
  throw new TypeError(`workflow ${def.name}: id returned ${id === "" ? "an empty string" : String(id)}; expected a non-empty string or an integer`);
}

/**
 * Declares a durable workflow. It is a service: calling it starts a run and returns the run's ID.
 *
 * ```ts
 * export const fulfil = workflow({
 *   name: "orders.fulfil",
 *   id: (order) => `order-${order.no}`,
 *   run(w, order) {
 *     w.step("reserve", "stock.reserve", order, { undo: "stock.release" });
 *     if (w.wait("approved", { timeout: "3d" }) === null) w.fail("not approved");
 *     return w.step("charge", "billing.charge", order);
 *   },
 * });
 * ```
 */
export function workflow<I extends AnySchema = Schema<any>, S extends SignalSchemas | undefined = undefined, R = any>(
  definition: WorkflowDefinition<I, S, R>,
): WorkflowService<Static<I>, Given<I>, R> {
  const def = definition as unknown as Declared;
  check(def);
  installGuards();
  const declared = service({
    name: def.name, doc: def.doc, input: def.input,
    handle(ctx, input) {
      const host = CallContext.hostOf(ctx);
      if (ctx.channel === "workflow.replay") return nextRequest(def, input, host("workflow.history", {}) as Recorded);
      return host("workflow.start", { id: runId(def, input) });
    },
  } as Definition<AnySchema, AnySchema>);
  workflows.set(declared, def);
  return declared;
}
