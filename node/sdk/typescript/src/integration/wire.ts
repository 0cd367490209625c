// The messages between the script and the Go package runtime/pipeline/script, whose DESIGN.md describes them.
import type { pipeline } from "../pipeline";
import type { Data } from "./types";

export const engine = (globalThis as unknown as { __signalbox: { pipeline: typeof pipeline } }).__signalbox.pipeline;

const { exchange } = engine;

/** It also ends the traversal of a cycle. */
const maxDepth = 500;

const { isRawJSON } = JSON as unknown as { isRawJSON: (value: unknown) => value is { rawJSON: string } };

function objectLiteral(value: Data, depth: number): string {
  if (depth > maxDepth) throw new TypeError(`the value contains itself, or has more than ${maxDepth} levels`);
  if (Array.isArray(value)) return `[${Array.from(value, (element) => literal(element, depth + 1)).join()}]`;
  if (value instanceof Date) return `D"${Number.isNaN(value.getTime()) ? "Invalid Date" : value.toISOString()}"`;
  if (isRawJSON(value)) return value.rawJSON;
  if (typeof value.toJSON === "function") return literal(value.toJSON(), depth + 1);
  // oxlint-disable-next-line unicorn/no-instanceof-builtins -- JSON also unwraps these
  if (value instanceof Number || value instanceof String || value instanceof Boolean) return literal(value.valueOf(), depth);
  return `{${Object.keys(value).map((name) => `${JSON.stringify(name)}:${literal(value[name], depth + 1)}`).join()}}`;
}

/** Returns JSON that also has undefined, NaN, the infinities and Dates. */
function literal(value: unknown, depth: number): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "object") return value === null ? "null" : objectLiteral(value, depth);
  return typeof value === "number" || typeof value === "bigint" || typeof value === "boolean" ? String(value) : "undefined";
}

/** Builds what JSON cannot hold, by its kind. */
export type Revivers = { readonly [kind: string]: (payload: Data) => unknown };

export const valueRevivers: Revivers = { undefined: () => undefined, number: Number, date: (text: string) => new Date(text) };

/** The kind of a value, followed by its path in the message. */
type Patch = [kind: string, ...path: (string | number)[]];

/** Sends a message to the node, and returns the next one of the node, with its patches as the last element. */
export function send(message: unknown[]): Data[] {
  const next = exchange(message, "") ?? exchange(undefined, literal(message, 0))!;
  return (typeof next === "object" ? next[0] : engine.open(next)) as Data[];
}

/** Applies the patches of a message. */
export function revive(message: Data[], revivers: Revivers): void {
  const patches: Patch[] = message.pop();
  for (let i = 0; i < patches.length; i++) {
    const patch = patches[i]!;
    const last = patch.length - 1;
    let parent: Data = message;
    for (let j = 1; j < last; j++) parent = parent[patch[j]!];
    parent[patch[last]!] = revivers[patch[0]]!(parent[patch[last]!]);
  }
}
