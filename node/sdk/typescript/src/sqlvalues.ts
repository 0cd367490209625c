/** Rejects the parameters that JSON would silently turn into NULL. The node rejects objects. */
import { ServiceError } from "./error";
import { becomesNull, nameOfInvalid } from "./finite";

type Values = { readonly [name: string]: unknown };

function reject(connection: string, what: string, value: unknown, row?: number): never {
  const message = `${connection}: ${what} is ${nameOfInvalid(value)}; use null for a missing value`;
  if (row === undefined) throw new ServiceError("invalid_arguments", message, 500, { connection });
  throw new ServiceError("invalid_arguments", `${message} (row at index ${row})`, 500, { connection, row });
}

/** Checks single values and the elements of lists. */
export function checkParams(connection: string, params: Values | undefined): void {
  for (const name in params) {
    const value = params[name];
    if (typeof value === "string") continue; // the commonest parameter costs no call
    if (becomesNull(value)) reject(connection, `the parameter :${name}`, value);
    if (!Array.isArray(value)) continue;
    const index = value.findIndex(becomesNull);
    if (index >= 0) reject(connection, `the element at index ${index} of the parameter :${name}`, value[index]);
  }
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
