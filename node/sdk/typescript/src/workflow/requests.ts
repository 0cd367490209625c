/** Validates and encodes the request that ends a replay. Requests that match the history skip this. */
import { nodeHost } from "../host";
import { isService } from "../service";
import { storable } from "../stored";
import type { ParallelStep } from "./types";

/** Throws unless a value is an object with only the given keys. */
export function checkOptions(where: string, value: unknown, known: readonly string[]): void {
  if (typeof value !== "object" || value === null) throw new TypeError(`${where}: expected an object with ${known.join(", ")}`);
  const unknown = Object.keys(value).find((key) => !known.includes(key));
  if (unknown !== undefined) throw new TypeError(`${where}: unknown option "${unknown}"; expected ${known.join(", ")}`);
}

/** Returns a value if it is a string that is not empty. */
export function nonEmpty(value: unknown, what: string): string {
  if (typeof value !== "string" || value === "") throw new TypeError(`${what} must be a non-empty string`);
  return value;
}

/** Returns a duration. The node parses it. */
export function duration(value: unknown, what: string): string {
  if (typeof value !== "string" || value === "") throw new TypeError(`${what} must be a duration such as "30s" or "3d"`);
  return value;
}

/** Returns the JSON of a value. The engine restores the digits of numbers that were passed through, as for `ctx.invoke`. */
export function encode(value: unknown, what: string): string {
  if (typeof value === "function") throw new TypeError(`${what} is a function; expected JSON data`);
  const text = JSON.stringify(value) ?? "null";
  storable(value, what);
  return /\d/.test(text) ? (nodeHost("call.text", value) as string) : text;
}

function serviceName(target: unknown, what: string): string {
  if (isService(target)) return target.name;
  if (typeof target !== "string" || target === "") throw new TypeError(`${what} must be a service or its name`);
  return target;
}

/** Returns the request for a step. */
export function stepRequest(name: unknown, service: unknown, input: unknown, options: Partial<ParallelStep> = {}): object {
  const where = `step "${nonEmpty(name, "the name of a step")}"`;
  checkOptions(where, options, ["undo", "lost", "attempts", "delay"]);
  const { undo, lost, attempts, delay } = options;
  if (![undefined, "again", "park"].includes(lost)) throw new TypeError(`${where}: lost must be "again" or "park"`);
  if (attempts !== undefined && !(Number.isInteger(attempts) && attempts >= 1 && attempts <= 1000)) {
    throw new TypeError(`${where}: attempts must be an integer from 1 to 1000`);
  }
  return {
    name, service: serviceName(service, `${where}: service`), input: encode(input, `the input of ${where}`), lost, attempts,
    undo: undo === undefined ? undo : serviceName(undo, `${where}: undo`),
    delay: delay === undefined ? delay : duration(delay, `${where}: delay`),
  };
}

/** Returns the request for a wait. */
export function waitRequest(names: readonly unknown[], options: { timeout?: unknown } = {}): object {
  checkOptions("w.wait", options, ["timeout"]);
  if (names.length === 0) throw new TypeError("w.wait: expected at least one signal name");
  if (names.some((name) => nonEmpty(name, "w.wait: a signal name").includes(","))) {
    throw new TypeError("w.wait: a signal name cannot contain a comma; pass a list to wait for one of several signals");
  }
  return { names, timeout: options.timeout === undefined ? undefined : duration(options.timeout, "w.wait: timeout") };
}
