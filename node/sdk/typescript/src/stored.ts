/** Values on their way into ctx.kv, caches and ctx.once, and back. */
import { isBlob } from "./blob";
import { ServiceError } from "./error";
import { becomesNull, nameOfInvalid } from "./finite";
import { parseExact } from "./number";
import { Response, type ResponseData } from "./response";

/** Names a value that JSON would silently change, with what to use instead. */
function lossOf(value: unknown): string | undefined {
  if (becomesNull(value)) return `${nameOfInvalid(value)}; store null or a string`;
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  if (value instanceof Promise) return "a promise; await it first";
  if (isBlob(value) && value.$blob.startsWith("sbxblob_")) return "a blob, which is valid only during its call; write it to a file and store the path";
  if (value instanceof Map || value instanceof WeakMap) return "a Map; convert it with Object.fromEntries(map)";
  if (value instanceof Set || value instanceof WeakSet) return "a Set; convert it with [...set]";
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer || value instanceof SharedArrayBuffer) return "binary data; store an array or a base64 string";
  return undefined;
}

const place = (key: string): string => (key === "" ? "" : ` at ${JSON.stringify(key.slice(0, 100))}`);

/** Returns the JSON of a value; throws invalid_arguments if JSON cannot hold it. `what` names it in the error. */
function storedText(value: unknown, what: string): string | undefined {
  return JSON.stringify(value, function (this: { [key: string]: unknown }, key, part: unknown) {
    const loss = lossOf(part ?? this[key]); // the toJSON of an invalid Date has returned null
    if (loss === undefined) return part;
    throw new ServiceError("invalid_arguments", `${what} cannot be stored as JSON: the value${place(key)} is ${loss}`, 500);
  });
}

/** Returns a value after checking it as `storedText` does. */
export function storable<T>(value: T, what: string): T {
  if (typeof value === "object" || (typeof value === "number" && !Number.isFinite(value))) storedText(value, what);
  return value;
}

/** Parses JSON that this script wrote. Only what may have long numbers goes the slow way. */
export const parseStored = (text: string): unknown => (/[\d.]{16}|\d[eE][+-]?\d{3}/.test(text) ? parseExact(text) : JSON.parse(text));

function isResponse(value: object): value is ResponseData {
  const { status, headers } = value as Partial<ResponseData>;
  if (!Number.isInteger(status) || typeof headers !== "object" || headers === null) return false;
  return /^status,headers(,json|,text|,base64)?$/.test(Object.keys(value).join());
}

/**
 * Gives the HTTP responses in freshly parsed JSON their `ok` and `xml()` back, in place. They are recognized by their
 * fields, so the stored form is plain JSON that every release and the Go SDK read.
 */
export function withResponses(value: any): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (isResponse(value)) return new Response(value);
  for (const key of Object.keys(value)) {
    const part = withResponses(value[key]);
    if (part instanceof Response) Object.defineProperty(value, key, { value: part });
  }
  return value;
}

/** Whether the result of a host operation may contain stored values. */
export const readsStored = (op: string): boolean => op.startsWith("kv.") || op.startsWith("cache.") || op === "once.begin";

/** Returns the JSON of a service's result. A promise inside it, which JSON writes as {}, is an error. */
export function resultText(value: unknown): string {
  const text = JSON.stringify(value) ?? "null";
  if (!text.includes("{}")) return text;
  JSON.stringify(value, (key, part: unknown) => {
    if (!(part instanceof Promise)) return part;
    throw new ServiceError("invalid_output", `the result has a promise${place(key)}; await it, or use Promise.all for a list`, 500);
  });
  return text;
}
