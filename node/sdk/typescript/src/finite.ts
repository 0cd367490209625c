/** Rejects the values that JSON would silently turn into null: NaN, infinities and invalid Dates. */
import { ServiceError } from "./error";

export const becomesNull = (value: unknown): boolean =>
  typeof value === "number" ? value - value !== 0 : value instanceof Date && Number.isNaN(value.getTime());

/** Names a value that `becomesNull`. */
export const nameOfInvalid = (value: unknown): string => (typeof value === "number" ? String(value) : "an invalid Date");

/** Checks data at any depth. `json` contains it, and `what` names the operation in the error. */
function checkFinite(data: unknown, json: string, what: string): void {
  if (!json.includes("null")) return;
  JSON.stringify(data, function (this: { [key: string]: unknown }, key, part: unknown) {
    const value = part === null ? this[key] : part; // the toJSON of an invalid Date has returned null
    if (!becomesNull(value)) return part;
    const place = key === "" ? "" : ` at ${JSON.stringify(key.slice(0, 100))}`;
    throw new ServiceError("invalid_arguments", `${what}: the value${place} is ${nameOfInvalid(value)}; use null for a missing value`, 500);
  });
}

/** Returns the JSON of data that has no such value. */
export function finiteText(data: unknown, what: string): string {
  const json = JSON.stringify(data) ?? "null";
  checkFinite(data, json, what);
  return json;
}

/** Returns the `check` with which a host rejects such values in the arguments of an operation. */
export const finite = (data: unknown, what: string) => (json = JSON.stringify(data) ?? "null"): void => {
  checkFinite(data, json, what);
};
