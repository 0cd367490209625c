import { CallContext } from "../call";
import type { AnySchema, Given, Schema, Static } from "../schema";
import { type Definition, service, type Service } from "../service";
import { installGuards } from "./guards";
import { type Recorded, replay } from "./replay";
import { checkOptions } from "./requests";
import type { WorkflowDefinition, WorkflowStart } from "./types";

/** The declarations of the services that are workflows. */
export const workflows = new WeakMap<Service, WorkflowDefinition<AnySchema>>();

function check(def: WorkflowDefinition<AnySchema>): void {
  const where = `workflow ${def?.name ?? "without a name"}`;
  checkOptions(where, def, ["name", "doc", "input", "id", "concurrency", "run"]);
  for (const key of def.id === undefined ? (["run"] as const) : (["run", "id"] as const)) {
    if (typeof def[key] !== "function") throw new TypeError(`${where}: ${key} is not a function`);
    if (Object.getPrototypeOf(def[key]) !== Function.prototype) {
      throw new TypeError(`${where}: ${key} cannot be async or a generator; the methods of w return their results directly`);
    }
  }
  if (def.concurrency !== undefined && !(Number.isSafeInteger(def.concurrency) && def.concurrency >= 1)) {
    throw new TypeError(`${where}: concurrency must be a positive integer`);
  }
}

/** Returns the ID of the run for an input, or undefined if the node chooses it. */
export function runId(def: WorkflowDefinition<AnySchema>, input: unknown): string | undefined {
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
export function workflow<I extends AnySchema = Schema<any>>(definition: WorkflowDefinition<I>): Service<Static<I>, WorkflowStart, Given<I>> {
  const def = definition as WorkflowDefinition<AnySchema>;
  check(def);
  installGuards();
  const declared = service({
    name: def.name, doc: def.doc, input: def.input,
    handle(ctx, input) {
      const host = CallContext.hostOf(ctx);
      if (ctx.channel === "workflow.replay") return replay((w) => def.run(w, input), host("workflow.history", {}) as Recorded);
      return host("workflow.start", { id: runId(def, input) });
    },
  } as Definition<AnySchema, AnySchema>);
  workflows.set(declared, def);
  return declared;
}
