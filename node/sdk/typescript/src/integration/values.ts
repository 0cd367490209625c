// The functions with which code reads records, and checks their shape. The node implements them. An empty value is undefined.
import { ask, type Callback, define } from "./bridge";
import type { Data } from "./types";

/** Runs one of the node's functions for values. */
export const compute = (name: string, a: unknown, b?: unknown, c?: unknown): Data => ask(["value", name, a, b, c]);

/** Returns a function with settings. The node builds it at its first call, so that a VM starts without that. */
export function configured(kind: string, ...settings: unknown[]): Callback {
  let built: Callback | undefined;
  return (a, b, c) => (built ??= define(kind, () => settings) as Callback)(a, b, c);
}

/** Names, with 0 for every element of a list. */
export type FieldPath = readonly (string | 0)[];

const isPlain = (value: unknown): value is { [name: string]: Data } => typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** Reads a nested value. An absent one is undefined, unless it was evidently renamed. */
export function at(value: Data, ...names: string[]): Data {
  let inner = value;
  for (const name of names) {
    if (!isPlain(inner)) return compute("at", value, names);
    if (!Object.hasOwn(inner, name)) return Object.keys(inner).some((key) => key.toLowerCase() === name.toLowerCase()) ? compute("at", value, names) : undefined;
    inner = inner[name];
  }
  return inner;
}

/** The elements of a list. In XML, a single element is not an array. */
export function list(value: unknown): Data[] {
  if (Array.isArray(value)) return value;
  return isPlain(value) ? [value] : compute("list", value);
}

/** Like list, but rejects a record without elements, because it would produce no result. */
export function nonEmpty(value: unknown, label: string): Data[] {
  const elements = list(value);
  return elements.length > 0 ? elements : compute("nonEmpty", value, label);
}

/** Reads one value for each element of the lists in a path. */
export const valuesAt = (value: unknown, path: FieldPath): Data[] => compute("valuesAt", value, path);

/** A single value as trimmed text. */
export const text = (value: unknown): string | undefined => (typeof value === "string" ? value.trim() || undefined : compute("text", value));

/** Rejects an element that contains others, because its #text lacks their text, and their places in it are unknown. */
export const xmlText = (element: Data, label: string): Data => compute("xmlText", element, label);

/**
 * Returns a check that rejects a record which lacks any of the fields. An HL7 field is absent if its segment is.
 * `attributes` are those of an XML sample.
 */
export const expectFields = (paths: readonly FieldPath[], format?: "hl7" | "xml", attributes?: readonly string[]): ((record: Data) => void) =>
  configured("expectFields", paths, format, attributes);

/** Returns a check that rejects a record in which all the fields are empty, such as a document of another kind. */
export function expectAnyValue(paths: readonly FieldPath[], format?: "hl7"): (record: Data) => void {
  const check = configured("expectAnyValue", paths, format);
  const first = paths[0]?.length === 1 && format === undefined ? paths[0][0]! : undefined;
  return (record) => {
    const value: unknown = first === undefined ? undefined : record?.[first];
    if (typeof value !== "string" || value.trim() === "") check(record);
  };
}

/** Omits an optional element that has no values. One that has any must have those at the required paths. */
export const optional = <T>(element: T, label: string, ...requiredPaths: string[][]): T | undefined =>
  (compute("optional", element, label, requiredPaths) === undefined ? undefined : element);

/**
 * Like `optional`, but retains an element that has only nulls and empty texts. If it cannot exist without values, it
 * is null when a required one is.
 */
export const optionalOrNull = (element: Data, label: string, ...requiredPaths: string[][]): Data => compute("optionalOrNull", element, label, requiredPaths);

/** A null that can only mean "delete": HL7's "", xsi:nil, or the constant. A JSON or SQL null can also mean "unknown". */
export const nil = Object.freeze({ "@nil": "true" });

/** Reads a nested value like `at`, but the fields of a null or empty element have its state. */
export function stateAt(value: Data, ...names: string[]): Data {
  const [first] = names;
  const needed = first !== undefined && isPlain(value) && Object.hasOwn(value, first) ? { [first]: value[first] } : value;
  return compute("stateAt", needed, names);
}

/** Returns the state of a value that is computed from several: absent if any is, or else nil, null or empty. */
export const combinedState = (...inputs: Data[]): Data => compute("combinedState", inputs);

/** What a target gets for each state. An absent value, and a state without an entry, is omitted. */
export interface StateResults {
  empty?: Data;
  null?: Data;
  nil?: Data;
}

/** Returns the function that gives a target's value for a state. Any input that has a value counts as empty. */
export const byState = (results: StateResults): ((state: Data) => Data) => configured("byState", results);

/** Caches the latest state of a computed field. Steps that each use several earlier ones would take exponential time. */
export function stepState(state: (record: Data, item: Data, meta: Data, ctx: Data) => Data): (record: Data, item: Data, meta?: Data, ctx?: Data) => Data {
  let latest: { record: Data; item: Data; state: Data } | undefined;
  return (record: Data, item: Data, meta?: Data, ctx?: Data) => {
    if (latest === undefined || latest.record !== record || latest.item !== item) latest = { record, item, state: state(record, item, meta, ctx) };
    return latest.state;
  };
}

/** Stands for a value from a response while the other values of a target are checked. It is valid as a name. */
export const pendingValue = "pending-response";

/** Returns a value of a response, and rejects the record if it is absent or empty. */
export const fromResponse = (value: Data, field: string, path: string): Data => compute("fromResponse", value, field, path);

/** Reports whether each element of a list in a response passes a test. An empty list counts as one element, `blank`. */
export function everyElement(value: unknown, blank: Data, test: (element: Data) => boolean): boolean {
  const elements = list(value);
  return elements.length === 0 ? test(blank) : elements.every((element) => test(element ?? blank));
}

/** Returns a record as it was before responses were added to it. */
export const withoutResponses = (value: Data, fields: readonly string[]): Data => compute("withoutResponses", value, fields);

/**
 * Returns the results of a record for the mode replace, if its rows can have different keys. Each of `keys` has a result
 * even without rows. A record with neither has an empty key, which its table rejects.
 */
export const rowsByKey = (rows: Data[], columns: readonly string[], keys: Data[] = []): { key: Data; rows: Data[] }[] => compute("rowsByKey", rows, columns, keys);

/** Replaces the characters of a value that would start a folder or that a file name cannot contain. */
export const namePart = (part: string | null | undefined): string => compute("namePart", part);

/** Like namePart, for a field of the record. Without its value, the name would not identify the record. */
export const requiredNamePart = (part: string | null | undefined, field: string): string => compute("requiredNamePart", part, field);

/** Like namePart, but retains the levels of a folder. */
export const folderPart = (part: string | null | undefined): string => compute("folderPart", part);

/** Omits the empty folders of a path, shortens long names, and adds an underscore to each that is hidden, reserved or ends in a period. */
export const portablePath = (path: string): string => compute("portablePath", path);
