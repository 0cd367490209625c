// Conversions for mapping.ts. An empty value is undefined, and passes through every conversion.
import { csv, type Ctx, date, decimal, json, ServiceError } from "@signalbox/sdk";

type Empty = null | undefined;

/** Marks a record as invalid. Any other error fails the whole call. */
export class Invalid extends Error {}

export interface Rejected {
  /** Position among the records of this call, from 1. */
  position: number;
  error: string;
  record: unknown;
}

/** Maps each record, and collects the invalid ones. */
export function mapAll<I, R>(records: readonly I[], map: (record: I) => R[]): { rows: R[]; rejected: Rejected[] } {
  const rows: R[] = [];
  const rejected: Rejected[] = [];
  records.forEach((record, i) => {
    try {
      for (const row of map(record)) rows.push(row);
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
      rejected.push({ position: i + 1, error: error.message, record });
    }
  });
  return { rows, rejected };
}

const shorten = (value: string) => JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);

/** Reads a nested value of a JSON or XML document. */
export function at(value: unknown, ...names: string[]): unknown {
  for (const name of names) {
    if (Array.isArray(value)) throw new Invalid(`${names.join(".")}: expected one element, but found a list`);
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, name)) return undefined;
    value = (value as Record<string, unknown>)[name];
  }
  return value;
}

/** Rejects a document of another kind, which would otherwise map to empty values. */
export function expectAny(record: unknown, ...names: string[]): void {
  if (names.every((name) => at(record, name) === undefined)) throw new Invalid(`expected at least one of these fields: ${names.join(", ")}`);
}

/** The elements of a list. In XML, a single element is not an array. */
export function list(value: unknown): unknown[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? value : [value];
}

/** Like list, but rejects a record without elements, because it would produce no result. */
export function nonEmpty(value: unknown, field: string): unknown[] {
  const elements = list(value);
  if (elements.length === 0) throw new Invalid(`${field}: expected at least one element`);
  return elements;
}

/** A single value as trimmed text. */
export function text(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === "string") return value.trim() || undefined;
  const written = JSON.stringify(value);
  if (!/^[[{]/.test(written)) return written;
  // An XML element with attributes has its text in #text.
  if (!Array.isArray(value) && Object.keys(value).every((name) => /^[@#]/.test(name))) return text(at(value, "#text"));
  throw new Invalid(`expected a single value, but found ${shorten(written)}`);
}

/** Joins the values that are not empty. */
export function concat(values: unknown[], separator: string, prefix = ""): string | undefined {
  const parts = values.map(text).filter((part) => part !== undefined);
  return parts.length === 0 ? undefined : prefix + parts.join(separator);
}

export function lookup(ctx: Pick<Ctx, "dictionary">, value: unknown, dictionary: string, from: string, to: string): string | undefined {
  const code = text(value);
  if (code === undefined) return undefined;
  const found = ctx.dictionary(dictionary).translate({ from, to, code, default: false as const });
  if (found === false) throw new Invalid(`the dictionary ${dictionary} has no ${to} code for ${shorten(code)} in ${from}`);
  return found;
}

interface Notation {
  decimal?: "comma" | "point";
  dateFormat?: string;
}

const expected = { int64: "an integer", decimal: "a number", date: "a date", boolean: "true or false" };

/** Converts a value by the rules of a CSV channel. Numbers and dates become text in plain notation. */
export function parse(value: unknown, type: "boolean", field: string): boolean | undefined;
export function parse(value: unknown, type: "int64" | "decimal" | "date", field: string, notation?: Notation): string | undefined;
export function parse(value: unknown, type: keyof typeof expected, field: string, notation: Notation = {}): unknown {
  const word = text(value);
  if (word === undefined) return undefined;
  // A JSON number has a decimal point, whatever the notation of text is.
  const options = type !== "date" && word === JSON.stringify(value) ? {} : notation;
  try {
    return csv.rows(`"${word.replaceAll('"', '""')}"`, { delimiter: ",", quote: '"', types: [type], ...options })[0]?.[0];
  } catch (error) {
    if (!ServiceError.is(error, "csv.value")) throw error;
    const format = options.dateFormat ? ` in the format ${options.dateFormat}` : options.decimal ? ` with a decimal ${options.decimal}` : "";
    throw new Invalid(`${field}: ${shorten(word)} is not ${expected[type]}${format}`);
  }
}

/** Converts a date and time to RFC 3339. The zone applies if the value has no UTC offset. */
export function parseTime(value: unknown, field: string, pattern: string, zone: string): string | undefined {
  const word = text(value);
  try {
    return word === undefined ? undefined : date.parse(word, pattern, zone);
  } catch (error) {
    if (!ServiceError.is(error, "date.text", "date.range")) throw error;
    throw new Invalid(`${field}: ${shorten(word!)} is not a date and time in the format ${pattern === "auto" ? "ISO 8601" : pattern}`);
  }
}

export const round = (value: string | Empty, places: number) => (value ? decimal.round(value, places, "half_up") : undefined);

export const withComma = (value: string | Empty) => value?.replace(".", ",");

export const formatDate = (value: string | Empty, pattern: string) => (value ? date.format(value, pattern) : undefined);

/** A JSON number with all digits of the value. */
export const jsonNumber = (value: string | Empty) => (value ? json.parse<number>(value) : undefined);

export function maxLength(value: string | Empty, limit: number, field: string): string | undefined {
  if (value && value.length > limit && Array.from(value).length > limit) throw new Invalid(`${field}: ${shorten(value)} is longer than ${limit} characters`);
  return value ?? undefined;
}

/** Rejects a number that the database would round. */
export function maxPlaces(value: string | Empty, limit: number, field: string): string | undefined {
  if (value && /[1-9]/.test(value.split(".")[1]?.slice(limit) ?? "")) throw new Invalid(`${field}: ${value} has more than ${limit} decimal places`);
  return value ?? undefined;
}

export function required<T>(value: T | Empty, field: string): T {
  if (value === undefined || value === null) throw new Invalid(`${field}: a value is required`);
  return value;
}

const isEmpty = (value: unknown): boolean =>
  // oxlint-disable-next-line unicorn/no-instanceof-builtins -- the SDK boxes numbers that a float cannot hold
  value === undefined || (typeof value === "object" && value !== null && !(value instanceof Number) && Object.values(value).every(isEmpty));

/** Omits an optional element that has no values. One that has any must have those at the required paths. */
export function optional<T>(element: T, field: string, ...requiredPaths: string[][]): T | undefined {
  if (isEmpty(element)) return undefined;
  const missing = requiredPaths.find((path) => isEmpty(at(element, ...path)));
  if (missing) throw new Invalid(`${field}.${missing.join(".")}: a value is required, because ${field} has other values`);
  return element;
}
