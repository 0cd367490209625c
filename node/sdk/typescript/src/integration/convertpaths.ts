/** Reads values from records, and checks their shape. An empty value is undefined. */
import { shown } from "./confidential";
import { Invalid, NotSingle, ShapeChanged } from "./errors";
import { pure } from "./formula";
import { hl7Repetitions } from "./hl7repetitions";
import { hl7Field, hl7Segments } from "./hl7segments";
import type { Data } from "./types";

/** Names, with 0 for every element of a list. */
export type FieldPath = readonly (string | 0)[];

// Saves two property lookups per call in the functions that run for each field.
const { isArray } = Array;
const { hasOwn } = Object;

/** Quotes a value for a message. */
export const excerpt = (value: string): string => shown(JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value));

// oxlint-disable-next-line unicorn/no-instanceof-builtins -- the SDK boxes numbers that a float cannot hold
export const isLongNumber = (value: unknown): boolean => value instanceof Number;

export const isStructure = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null && !isLongNumber(value);

const isBlank = (value: unknown): boolean => value === undefined || value === null || (typeof value === "string" && value.trim() === "");

/** Whether a value is an XML element with xsi:nil, under any prefix. */
export function isNil(value: unknown): boolean {
  if (!isStructure(value)) return false;
  let found = false;
  for (const name in value) {
    if (name[0] !== "@") return false;
    found ||= /^@(.*[:}])?nil$/.test(name) && /^\s*(true|1)\s*$/.test(String(value[name]));
  }
  return found;
}

/** Whether a value is blank or nil, or contains only such values. */
export const isEmpty = (value: unknown): boolean => (isStructure(value) ? Object.values(value).every(isEmpty) || isNil(value) : isBlank(value));

/** Returns a path as integration.yaml writes it. */
const labelOf = (path: FieldPath): string =>
  path.map((step, i) => (step === 0 ? "[]" : (i > 0 ? "." : "") + step.replace(/[\\.{}|]|\[\]/g, "\\$&"))).join("");

function unexpectedList(path: FieldPath): never {
  const label = labelOf(path);
  throw new ShapeChanged([label], `${label}: expected one element, but found a list; mark the element as repeated`);
}

/** Returns a field of an object whose name differs from `name` only in case. */
function otherSpelling(parent: object, name: string): string | undefined {
  for (const key in parent) if (key.length === name.length && key !== name && key.toLowerCase() === name.toLowerCase()) return key;
  return undefined;
}

/** Reads a nested value. An absent one is undefined, unless it was evidently renamed. */
export function at(value: Data, ...names: string[]): Data {
  for (let i = 0; i < names.length; i++) {
    const name = names[i]!;
    if (typeof value !== "object" || value === null) {
      // An XML element without attributes is its text.
      if (name === "#text") return value;
      if (isBlank(value) || name[0] === "@") return undefined;
      throw new ShapeChanged([labelOf(names)], `${labelOf(names)}: expected an element that contains ${name}, but found ${excerpt(String(value))}`);
    }
    if (isArray(value)) unexpectedList(i === 0 ? names : names.slice(0, i));
    if (!hasOwn(value, name)) {
      const other = otherSpelling(value, name);
      if (other === undefined) return undefined;
      throw new ShapeChanged([labelOf(names)], `the record has ${other} instead of ${name}; correct the input, or edit the integration`);
    }
    value = value[name];
  }
  return value;
}

/** The elements of a list. In XML, a single element is not an array. */
export function list(value: unknown): Data[] {
  if (isArray(value)) return value;
  return isBlank(value) ? [] : [value];
}

/** Like list, but rejects a record without elements, because it would produce no result. */
export function nonEmpty(value: unknown, label: string): Data[] {
  const elements = list(value);
  if (elements.length === 0) throw new Invalid(`${label}: expected at least one element`);
  return elements;
}

/** Reads one value for each element of the lists in a path. */
export function valuesAt(value: unknown, path: FieldPath): Data[] {
  let values = [value];
  for (const step of path) values = step === 0 ? values.flatMap(list) : values.map((one) => at(one, step));
  return values;
}

/** Like text, with the field's name in the error. */
export function textOf(value: unknown, label: string): string | undefined {
  if (typeof value === "string") return value.trim() || undefined;
  if (value === undefined || value === null) return undefined;
  if (!isStructure(value)) return (value as number).toString();
  if (value instanceof Date) return value.toJSON() ?? "Invalid Date";
  // An XML element with attributes has its text in #text.
  if (!isArray(value) && Object.keys(value).every((name) => name[0] === "@" || name[0] === "#")) return textOf(value["#text"], label);
  const found = isArray(value) ? `a list of ${value.length}` : `the fields ${shown(Object.keys(value).slice(0, 10).join(", "))}`;
  throw new NotSingle(`${label && `${label}: `}expected a single value, but found ${found}`);
}

/** A single value as trimmed text. */
export const text = (value: unknown): string | undefined => (typeof value === "string" ? value.trim() || undefined : textOf(value, ""));

/** Like valuesAt for an HL7 message. */
export function hl7Values(from: Data, path: FieldPath): Data[] {
  const name = String(path[0]);
  if (path.length === 0 || (name[0] === "$" && name !== "$rows")) return valuesAt(from, path);
  if (path[1] === 0 && name.includes("-")) return hl7Repetitions(from, name).map((item) => hl7Field(item, [item.$repetition, ...path.slice(2)].join(".")));
  if (path[1] === 0) return (name === "$rows" ? list(from.$rows) : hl7Segments(from, name)).flatMap((item) => hl7Values(item, path.slice(2)));
  return [hl7Field(from, name)];
}

/** Reads a field of a segment that is not a list from all occurrences, because each target may use another one. */
const anyOccurrence = (path: FieldPath): FieldPath => (/^\w{3}-/.test(String(path[0])) ? [String(path[0]).slice(0, 3), 0, ...path] : path);

/** Rejects a list of which some elements have their name in another case, because those would be omitted. */
export function requireOneSpelling(parent: object, name: string): void {
  const other = otherSpelling(parent, name);
  if (other !== undefined) throw new Invalid(`the input has both ${name} and ${other}, and names are case-sensitive; correct the input`);
}

const generalAttribute = /^@(\w+:)?(nil|type|lang|space)$|^@xmlns\b/;

/** Rejects an element without text that has a new attribute, because its value has probably moved there. */
function requireText(element: Record<string, unknown>, path: FieldPath, attributes: readonly string[]): void {
  const names = Object.keys(element);
  const added = names.find((name) => !attributes.includes(name) && !generalAttribute.test(name));
  if (added === undefined || !names.every((name) => name[0] === "@")) return;
  const label = labelOf(path);
  throw new ShapeChanged([label], `${label} has no text, but the new attribute ${added}; correct the input, or edit the integration`);
}

/** The fields below an empty element are empty, not absent. */
function has(value: Data, path: FieldPath, from: number, attributes?: readonly string[]): boolean {
  for (let i = from; i < path.length; i++) {
    const step = path[i]!;
    if (step === 0) return list(value).every((element) => has(element, path, i + 1, attributes));
    if (typeof value !== "object" || value === null) return step === "#text" || (i > 0 && isBlank(value));
    if (isArray(value)) unexpectedList(i === 0 ? path : path.slice(0, i));
    if (!hasOwn(value, step)) return step === "#text" || isNil(value);
    if (path[i + 1] === 0) requireOneSpelling(value, step);
    value = value[step];
  }
  if (attributes && isStructure(value)) requireText(value, path, attributes);
  return true;
}

const isHl7Field = (path: FieldPath, format?: string): boolean => format === "hl7" && !String(path[0]).startsWith("$");

const hasSegment = (record: Data, path: FieldPath): boolean => list(record?.segments).some((segment) => segment?.[String(path[0]).slice(0, 3)]);

/**
 * Returns a check that rejects a record which lacks any of the fields. An HL7 field is absent if its segment is.
 * `attributes` are those of an XML sample.
 */
export function expectFields(paths: readonly FieldPath[], format?: "hl7" | "xml", attributes?: readonly string[]): (record: Data) => void {
  return pure((record: Data) => {
    let missing: string[] | undefined;
    for (let i = 0; i < paths.length; i++) {
      const path = paths[i]!;
      if (!(format && isHl7Field(path, format) ? hasSegment(record, path) : has(record, path, 0, attributes))) (missing ??= []).push(labelOf(path));
    }
    if (!missing) return;
    const names = missing.join(", ").replaceAll("\\.", ".");
    throw new ShapeChanged(missing, `the record lacks the ${missing.length > 1 ? "fields" : "field"} ${names}; correct the input, or edit the integration`);
  });
}

/** Returns a check that rejects a record in which all the fields are empty, such as a document of another kind. */
export function expectAnyValue(paths: readonly FieldPath[], format?: "hl7"): (record: Data) => void {
  const first = paths[0]?.length === 1 ? paths[0][0]! : undefined;
  const check = (record: Data): void => {
    const isFilled = (path: FieldPath): boolean => !isEmpty(isHl7Field(path, format) ? hl7Values(record, anyOccurrence(path)) : valuesAt(record, path));
    if (paths.length > 0 && !paths.some(isFilled)) throw new Invalid(`the record has no value in any of the fields ${paths.slice(0, 20).map(labelOf).join(", ")}`);
  };
  if (first === undefined) return pure(check);
  return pure((record: Data) => {
    const value = record?.[first];
    // Text that starts with a printable ASCII character is not blank.
    if (typeof value === "string" ? value < "!" || value > "~" : typeof value !== "number") check(record);
  });
}

/** Omits an optional element that has no values. One that has any must have those at the required paths. */
export function optional<T>(element: T, label: string, ...requiredPaths: string[][]): T | undefined {
  if (isEmpty(element)) return undefined;
  const missing = requiredPaths.find((path) => isEmpty(at(element, ...path)));
  if (missing) throw new Invalid(`${label}.${missing.join(".")}: a value is required, because ${label} has other values`);
  return element;
}

for (const f of [at, isEmpty, optional, text]) pure(f);
