// Finds out why a converted value is empty: its input is absent, null, or empty text. Generated code calls these
// functions only for such a value. The generator decides what each state becomes in a target.
import { at, isEmpty, isNil, isStructure, optional } from "./convertpaths";
import { pure } from "./formula";
import { hl7Copy } from "./hl7patch";
import { hl7Field, hl7Segments, messageOf } from "./hl7segments";
import type { Data } from "./types";

/** A null that can only mean "delete": HL7's "", xsi:nil, or the constant. A JSON or SQL null can also mean "unknown". */
export const nil = Object.freeze({ "@nil": "true" });

/** Reads a nested value like `at`, but the fields of a null or empty element have its state. */
export function stateAt(value: Data, ...names: string[]): Data {
  for (let i = 0; i < names.length; i++) {
    const name = names[i]!;
    if (!isStructure(value)) return value !== null && name[0] === "@" ? undefined : value;
    if (!Object.hasOwn(value, name)) return isNil(value) ? nil : name === "#text" ? "" : undefined;
    value = value[name];
    if (value === null && name[0] === "$") return undefined; // a lookup without a match
  }
  return value;
}

/** Returns the state of an HL7 field. It is absent if its segment is, and nil if it or an enclosing part is "". */
export function hl7State(from: Data, path: string): Data {
  const [, name = "", occurrence] = /^(.{0,3})(?:\[(\d+)\])?/.exec(path)!;
  if (hl7Segments(occurrence ? messageOf(from) : from, name).length < Number(occurrence ?? 1)) return undefined;
  if (hl7Field(from, path) !== undefined) return "";
  const isNull = (value: Data): boolean => value?.escaped === '""';
  if ([hl7Copy(from, path)].flat(2).some(isNull)) return nil;
  const component = path.replace(/(\.\d+)\.\d+$/, "$1");
  const repetition = component.replace(/(-\d+)(\[\d+\])?\.\d+$/, (_, field: string, number = "[1]") => field + number);
  return isNull(hl7Copy(from, component)) || isNull(hl7Copy(from, repetition)) ? nil : "";
}

/** Returns the state of a value that is computed from several: absent if any is, or else nil, null or empty. */
export function combinedState(...inputs: Data[]): Data {
  if (inputs.includes(undefined)) return undefined;
  if (inputs.some(isNil)) return nil;
  return inputs.includes(null) ? null : "";
}

/** What a target gets for each state. An absent value, and a state without an entry, is omitted. */
export interface StateResults {
  empty?: Data;
  null?: Data;
  nil?: Data;
}

/** Returns the function that gives a target's value for a state. Any input that has a value counts as empty. */
export const byState = (results: StateResults): ((state: Data) => Data) => pure((state: Data) => {
  if (state === undefined) return undefined;
  if (state === null) return results.null;
  return typeof state === "object" && isNil(state) ? results.nil : results.empty;
});

/** Caches the latest state of a computed field. Steps that each use several earlier ones would take exponential time. */
export function stepState(state: (record: Data, item: Data, meta: Data, ctx: Data) => Data): (record: Data, item: Data, meta?: Data, ctx?: Data) => Data {
  let latest: { record: Data; item: Data; state: Data } | undefined;
  return pure((record: Data, item: Data, meta?: Data, ctx?: Data) => {
    if (latest === undefined || latest.record !== record || latest.item !== item) latest = { record, item, state: state(record, item, meta, ctx) };
    return latest.state;
  });
}

const hasExplicit = (value: Data): boolean => (isStructure(value) && !isNil(value) ? Object.values(value).some(hasExplicit) : value !== undefined);

/**
 * Like `optional`, but retains an element that has only nulls and empty texts. If it cannot exist without values, it
 * is null when a required one is.
 */
export function optionalOrNull(element: Data, label: string, ...requiredPaths: string[][]): Data {
  if (!isEmpty(element)) return optional(element, label, ...requiredPaths);
  if (requiredPaths.length === 0) return hasExplicit(element) ? element : undefined;
  return requiredPaths.map((path) => at(element, ...path)).find((value) => value === null || isNil(value));
}

for (const f of [stateAt, combinedState, optionalOrNull]) pure(f);
