// Separates the errors that a record causes from those that a retry can fix.
import { ServiceError } from "@signalbox/sdk";
import { conceal, shown } from "./confidential";
import { Invalid } from "./errors";
import type { Data } from "./types";

/** Returns the details of an operation's error, or an empty object. */
export const detailsOf = (error: unknown): Data => (ServiceError.is(error) ? error.details : undefined) ?? {};

/** Runs an operation, and throws Invalid instead of the errors that `refused` selects. */
export function rejecting<T>(refused: (error: ServiceError) => boolean, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw ServiceError.is(error) && refused(error) ? new Invalid(conceal(error).message) : error;
  }
}

/** Reports whether a connection cannot send the values, or they exceed its size limit. */
export const unsendable = (error: ServiceError): boolean => error.code === "invalid_arguments" || error.status === 413;

/** MariaDB reports a mix of collations if it cannot convert a parameter, and MySQL a failed conversion. */
const mysqlCharsetErrors = [1267, 1270, 1271, 3854, 3988];

/** Reports whether a value has a character that the character set of its column or database lacks. */
export function isUnrepresentable(error: unknown): boolean {
  const { sqlstate, number } = detailsOf(error);
  return sqlstate === "22P05" || (sqlstate === "HY000" && mysqlCharsetErrors.includes(number));
}

/** Reports whether a database cannot convert a value. */
export const invalidValue = (error: ServiceError): boolean => detailsOf(error).sqlstate?.startsWith("22") === true || isUnrepresentable(error);

/** Runs work for a whole run. It has no record to reject, so Invalid fails the run without a retry. */
export function failing<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof Invalid ? new ServiceError("outgoing_failed", error.message, 422) : error;
  }
}

/** Rejects a value whose JSON would have a blob's handle instead of its bytes. */
export function checkNoBlob(value: unknown): void {
  if (JSON.stringify(value ?? null).includes('"$blob":"sbxblob_')) {
    throw new Invalid("the record contains a file, whose bytes would not be written; map single fields, or use the format bytes");
  }
}

/** Rejects what PostgreSQL cannot store as text. */
export function checkNoNul(results: Data[]): void {
  JSON.stringify(results, (name, value: unknown) => {
    if (typeof value === "string" && value.includes("\0")) throw new Invalid(`${name} contains a NUL character, which PostgreSQL cannot store`);
    return value;
  });
}

/** Lists named values for a message. */
export const describeValues = (values: Data, names: readonly string[] = Object.keys(values)): string =>
  names.map((name) => `${name} = ${shown(JSON.stringify(values[name] ?? null).slice(0, 100))}`).join(" and ");
