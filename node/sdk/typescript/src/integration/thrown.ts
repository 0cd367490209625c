// Errors cross to the node and back with their class. Each side remembers its latest ones, and gets the original again.
import { ServiceError } from "@signalbox/sdk";
import { Invalid, ShapeChanged } from "./errors";
import type { Data } from "./types";
import { engine } from "./wire";

/** An error as it crosses. */
export interface Thrown {
  class: "Invalid" | "ShapeChanged" | "ServiceError" | "SyntaxError" | "InternalError" | "Error";
  message: string;
  /** Its numbers in the script and in the node. */
  script?: number | undefined;
  node?: number | undefined;
  fields?: readonly string[];
  /** Of a ServiceError of the script. */
  code?: string;
  status?: number | undefined;
  details?: unknown;
  /** Of a ServiceError of the node. */
  fault?: string;
}

const maxRemembered = 64;
const remembered = new Map<number, unknown>();
let count = 0;
const numbersInNode = new WeakMap<object, number | undefined>();

/** Releases the errors of a request that has ended. */
export function forgetErrors(): void {
  if (remembered.size > 0) remembered.clear();
}

/** The engine throws null if it has no memory left for an error, and recognizes an InternalError by its message. */
function classify(error: Data): Thrown {
  if (error === null) return { class: "InternalError", message: "out of memory" };
  if (!(error instanceof Error)) return { class: "Error", message: String(error) };
  const { message } = error;
  if (error instanceof ShapeChanged) return { class: "ShapeChanged", message, fields: error.fields };
  if (error instanceof Invalid) return { class: "Invalid", message };
  if (ServiceError.is(error)) return { class: "ServiceError", message, code: error.code, status: error.status, details: error.details };
  return { class: error.name === "InternalError" ? "InternalError" : "Error", message };
}

export function describeError(error: unknown): Thrown {
  remembered.delete(++count - maxRemembered);
  remembered.set(count, error);
  return { ...classify(error), script: count, node: numbersInNode.get(error as object) };
}

function create(thrown: Thrown): Error {
  const { message, fields = [], fault } = thrown;
  try {
    if (fault !== undefined) engine.open(fault);
  } catch (error) {
    return error as Error;
  }
  if (thrown.class === "ShapeChanged") return new ShapeChanged(fields, message);
  if (thrown.class === "Invalid") return new Invalid(message);
  return thrown.class === "SyntaxError" ? new SyntaxError(message) : new Error(message);
}

export function reviveError(thrown: Thrown): unknown {
  if (thrown.script === undefined || !remembered.has(thrown.script)) {
    const error = create(thrown);
    if (error instanceof Error) numbersInNode.set(error, thrown.node);
    return error;
  }
  const original = remembered.get(thrown.script);
  // The node has hidden its details, or has added some.
  if (original instanceof Error && original.message !== thrown.message) Reflect.set(original, "message", thrown.message);
  return original;
}
