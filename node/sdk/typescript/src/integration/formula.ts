// The node evaluates a function for a whole batch if it is a formula: see the Go package quickjs/formula.
import type { Data } from "./types";

interface Engine {
  __signalbox: { conversions: { evaluate: (formula: unknown, records: Data[], field: string) => Data[] | undefined } };
}

/** A single record does not repay reading the formula. */
const minRecords = 2;

/**
 * Returns the result of a function for each record, or undefined if it is not a formula. With a `field`, each result is
 * a copy of its record with that field. Where a result is undefined, call the function: it may reject that record.
 */
export function evaluate(formula: unknown, records: Data[], field = ""): Data[] | undefined {
  if (records.length < minRecords) return undefined;
  const results = (globalThis as unknown as Engine).__signalbox.conversions.evaluate(formula, records, field);
  return results?.length === records.length ? results : undefined; // the node cannot read a sparse or frozen list
}

/** Allows formulas to call a function. It must have no effect, and must neither change its arguments nor use `this`. */
export const pure = <F extends (...args: never[]) => unknown>(f: F): F => Object.assign(f, { $pure: true });
