// Recognizes the requests that a release before 1.1.0 has delivered. It omitted nulls, so they have other IDs.
import type { Identity } from "./identity";
import type { Records } from "./node";
import { resultScope } from "./progress";
import type { Data, Writer } from "./types";

/** Omits the fields that are null, and the objects that have only such fields. It returns the same value if there are none. */
function omitNulls(value: Data): Data {
  if (typeof value !== "object" || value === null || typeof value.toJSON === "function") return value;
  const fields = Object.entries<Data>(value);
  const former = fields.map(([name, field]): [string, Data] => {
    const rest = omitNulls(field);
    const isGone = field === null || (!Object.is(rest, field) && !Array.isArray(rest) && Object.values(rest).every((one) => one === undefined));
    return [name, isGone && !Array.isArray(value) ? undefined : rest];
  });
  if (former.every(([, field], i) => Object.is(field, fields[i]![1]))) return value;
  return Array.isArray(value) ? former.map(([, element]) => element) : Object.fromEntries(former);
}

/** Returns the former ID of each result that had another one, by its index. `alone` is that of `Records.identify`. */
export function formerIDs(writer: Writer, identity: Identity, results: Data[], records: Records, alone = false): Map<number, string> {
  if (identity.sendsNulls || writer.kind !== "request") return new Map();
  const former = results.map(omitNulls);
  const changed = [...results.keys()].filter((i) => !Object.is(former[i], results[i]));
  const ids = records.identify(resultScope(identity), changed.map((i) => former[i]), alone);
  return new Map(changed.map((index, i) => [index, ids[i]!]));
}
