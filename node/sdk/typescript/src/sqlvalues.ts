/** Rejects the parameters that JSON would silently turn into NULL: NaN, infinities and invalid Dates. */
import { ServiceError } from "./error";

type Values = { readonly [name: string]: unknown };

const becomesNull = (value: unknown): boolean =>
  typeof value === "number" ? value - value !== 0 : value instanceof Date && Number.isNaN(value.getTime());

function reject(connection: string, what: string, value: unknown, row?: number): never {
  const message = `${connection}: ${what} is ${typeof value === "number" ? value : "an invalid Date"}; use null for a missing value`;
  if (row === undefined) throw new ServiceError("invalid_arguments", message, 500, { connection });
  throw new ServiceError("invalid_arguments", `${message} (row at index ${row})`, 500, { connection, row });
}

/** Checks only the elements of lists. Single values of `query`, `one` and `exec` on a connection become NULL, for compatibility. */
export function checkLists(connection: string, params: Values | undefined): void {
  for (const name in params) {
    const list = params[name];
    if (typeof list !== "object" || !Array.isArray(list)) continue;
    const index = list.findIndex(becomesNull);
    if (index >= 0) reject(connection, `the element at index ${index} of the parameter :${name}`, list[index]);
  }
}

/** Checks single values and the elements of lists. */
export function checkParams(connection: string, params: Values | undefined): void {
  for (const name in params) {
    if (becomesNull(params[name])) reject(connection, `the parameter :${name}`, params[name]);
  }
  checkLists(connection, params);
}

/** Checks the rows of `execMany`. The node reports rows that are not objects. */
export function checkRows(connection: string, rows: readonly unknown[]): void {
  if (!Array.isArray(rows)) return;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i] as Values;
    for (const name in row) {
      const value = row[name];
      // Inlined for numbers and strings, because a call per value would dominate the loop.
      if (typeof value === "number" ? value - value !== 0 : typeof value === "object" && becomesNull(value)) {
        reject(connection, `the parameter :${name}`, value, i);
      }
    }
  }
}
