// The functions of computed values, and the comparisons of conditions. Numbers and dates are text in plain notation.
import type { Ctx } from "@signalbox/sdk";
import { define } from "./bridge";
import type { Data } from "./types";
import { compute, configured } from "./values";

type Plain = string | undefined;
type Arithmetic = (...values: Plain[]) => Plain;
type Shift = (value: Plain, amount: Plain) => Plain;

/** The functions that build a text. */
export interface TextFunctions {
  join: (separator: unknown, ...values: unknown[]) => Plain;
  prefix: (prefix: unknown, value: unknown) => Plain;
  upper: (value: unknown) => Plain;
  lower: (value: unknown) => Plain;
  length: (value: unknown) => string;
  replace: (value: unknown, old: unknown, replacement?: unknown) => Plain;
  pad: (value: unknown, length: Plain, filler?: unknown) => Plain;
}

/** The functions whose parameters have types here. */
export interface TypedFunctions extends TextFunctions {
  add: Arithmetic;
  subtract: Arithmetic;
  multiply: Arithmetic;
  divide: (a: Plain, b: Plain, places: Plain) => Plain;
  round: (value: Plain, places: Plain) => Plain;
  abs: (value: Plain) => Plain;
  substring: (value: unknown, start: Plain, length?: Plain) => Plain;
  split: (value: unknown, separator: unknown, position: Plain) => Plain;
  first: (...values: unknown[]) => Data;
  addMonths: Shift;
  addDays: Shift;
  addHours: Shift;
  addMinutes: Shift;
  daysBetween: (from: Plain, to: Plain) => Plain;
  datePart: (zone: string, value: Plain) => Plain;
  formatDate: (zone: string, value: Plain, pattern: unknown) => Plain;
  sum: (values: Plain[]) => string;
  min: (values: Plain[]) => Plain;
  max: (values: Plain[]) => Plain;
  count: (values: unknown[]) => string;
}

/**
 * The functions of integration.yaml, by their names in camel case. An empty operand gives an empty result, except that
 * join, first and the functions of lists ignore it.
 */
export const fn: TypedFunctions & { readonly [name: string]: (...args: Data[]) => Data } = /* @__PURE__ */ define("functions", () => [false]);

/** The text functions of {@link fn}, for arguments whose spaces count. */
export const verbatim: TextFunctions = /* @__PURE__ */ define("functions", () => [true]);

/** Like fn.join or verbatim.join, for the texts of all elements of a list. There can be more of them than a call has arguments. */
export const joinList = (separator: unknown, elements: unknown[][], isVerbatim = false): Plain => compute("joinList", separator, elements, isVerbatim);

/** Returns a function that translates a code, and rejects an unknown one. Each call of the service has its own cache. */
export const dictionary = (name: string, from: string, to: string): ((ctx: Pick<Ctx, "dictionary">, value: unknown) => Plain) => configured("dictionary", name, from, to);

type Relation =
  | "equal" | "not_equal" | "one_of" | "empty" | "not_empty"
  | "less" | "at_most" | "greater" | "at_least"
  | "contains" | "not_contains" | "starts_with" | "ends_with";

/**
 * Returns a comparison of values in plain notation. Text is trimmed and case-sensitive. An empty value equals only
 * another empty one, and is neither less nor greater than any.
 */
export function comparison(is: Relation, type = "text"): (a: unknown, b?: unknown) => boolean {
  const holds = configured("comparison", is, type);
  if (is !== "equal" && is !== "not_equal") return holds;
  // The node gets copies, so it cannot see that an object is compared with itself.
  return (a, b) => (typeof a === "object" && a === b ? is === "equal" : holds(a, b));
}

/** Returns text in a form that is equal for all spellings that differ only in case, or in how accents are encoded. */
export const foldCase = (value: unknown): string | undefined => compute("foldCase", value);
