// The response of a target as a field of the record: its form, what is stored of it, and how generated code reads it.
import { type HttpResponse, json, ServiceError, xml } from "@signalbox/sdk";
import { isLongNumber, list } from "./convertpaths";
import { Invalid } from "./errors";
import type { Data } from "./types";

/** Of a stored response, in characters of JSON. The VM holds those of a whole batch. */
export const maxStored = 4096;

/** Is stored instead of a response that is too large. */
export const tooLarge = "";

/** Stands for a value from a response while the other values of a target are checked. It is valid as a name. */
export const pendingValue = "pending-response";

const isStructure = (value: Data): boolean => typeof value === "object" && value !== null && !isLongNumber(value);

const isObject = (value: Data): boolean => isStructure(value) && !Array.isArray(value);

type Content = Pick<HttpResponse, "headers"> & Partial<Pick<HttpResponse, "json" | "text">>;

const isXML = ({ headers }: Content): boolean => /^[^;]*[/+]xml\s*(;|$)/i.test(headers["content-type"] ?? "");

/** Returns the body as JSON, as XML or else as text, whatever its media type claims. */
export function documentOf(response: Content): Data {
  const text = response.text?.trim() ?? "";
  if (response.json !== undefined || text === "") return response.json;
  try {
    if (/^[{[]/.test(text)) return json.parse(text);
    return isXML(response) ? xml.parse(text, { namespaces: "strip" }) : text;
  } catch (error) {
    if (error instanceof SyntaxError || ServiceError.is(error)) return text;
    throw error;
  }
}

/** Returns the last part of a URL's path, or the key in a last part such as accounts(17). */
function lastPart(location: string): string | undefined {
  const part = /([^/(')]+)'?\)?\/?$/.exec(location.replace(/^\w+:\/\/[^/]*|[?#].*/g, ""))?.[1];
  try {
    return part && decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** Returns the fields of a response. A body that is not an object is the field `value`. */
export function fieldsOf(document: Data, status: number, location?: string): Data {
  const fields = isObject(document) ? document : { value: document ?? undefined };
  return { ...fields, $status: status, $location: location, $location_id: location && lastPart(location) };
}

/** Returns the parts of a value at some paths, which pass through lists. */
function select(value: Data, paths: readonly (readonly string[])[]): Data {
  if (!isStructure(value) || paths.some((path) => path.length === 0)) return value;
  if (Array.isArray(value)) return value.map((element) => select(element, paths));
  const below = (name: string): string[][] => paths.filter((path) => path[0] === name).map((path) => path.slice(1));
  return Object.fromEntries(Object.entries(value).filter(([name]) => below(name).length > 0).map(([name, inner]) => [name, select(inner, below(name))]));
}

/** Returns as much of a response as fits, because a repaired mapping may use other fields than `used`. */
export function storedText(response: Data, used: readonly (readonly string[])[]): string {
  if (response === undefined) return tooLarge;
  const whole = JSON.stringify(response);
  if (whole.length <= maxStored) return whole;
  const short = Object.keys(response).filter((name) => !isStructure(response[name]) && String(response[name]).length <= 200);
  const candidates = [[...used, ...short.map((name) => [name])], used].map((paths) => JSON.stringify(select(response, paths)));
  return candidates.find((text) => text.length <= maxStored) ?? tooLarge;
}

/** Returns a copy of `base` with the values of `changes`. */
export function merged(base: Data, changes: Data): Data {
  if (!isObject(base) || !isObject(changes)) return changes ?? base;
  return { ...base, ...Object.fromEntries(Object.entries(changes).map(([name, value]) => [name, merged(base[name], value)])) };
}

/** A response lacks a value that a later target needs. `field` is that of the response, such as $account. */
export class AbsentValue extends Invalid {
  readonly field: string;
  readonly path: string;

  constructor(field: string, path: string) {
    super(`the response ${field} lacks the field ${path}`);
    this.field = field;
    this.path = path;
  }
}

/** Returns a value of a response, and rejects the record if it is absent or empty. */
export function fromResponse(value: Data, field: string, path: string): Data {
  if ((value ?? null) === null || (typeof value === "string" && value.trim() === "")) throw new AbsentValue(field, path);
  return value;
}

/** Reports whether each element of a list in a response passes a test. An empty list counts as one element, `blank`. */
export function everyElement(value: unknown, blank: Data, test: (element: Data) => boolean): boolean {
  const elements = list(value);
  return elements.length === 0 ? test(blank) : elements.every((element) => test(element ?? blank));
}

/** Returns a record as it was before responses were added to it. */
export function withoutResponses(value: Data, fields: readonly string[]): Data {
  if (Array.isArray(value)) return value.map((element) => withoutResponses(element, fields));
  if (!isStructure(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).filter(([name]) => !fields.includes(name)).map(([name, inner]) => [name, withoutResponses(inner, fields)]));
}
