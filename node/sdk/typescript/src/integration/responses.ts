// What HTTP targets, sources and lookups share: their parameters, and the meaning of a response.
import { type HttpOptions, type HttpResponse, json, ServiceError } from "@signalbox/sdk";
import { shown } from "./confidential";
import { repeating, temporaryFailure } from "./temporary";
import type { Data } from "./types";

/** A location in a JSON response. 0 stands for each element of a list. */
export type ResponsePath = readonly (string | number)[];

/** A GET request that returns JSON. */
export interface GetOptions {
  connection: string;
  path?: string;
  /** The list in the response. By default, the response is the list or the only record. */
  records?: ResponsePath;
}

export const withoutNulls = (values: Data): Data => Object.fromEntries(Object.entries(values ?? {}).filter(([, value]) => (value ?? null) !== null));

/** Assigns values to the {names} in a path, and the others to the query. */
export function splitParams(path: string, values: Data): Required<Pick<HttpOptions, "params" | "query">> {
  const entries = Object.entries<Data>(withoutNulls(values));
  const select = (inPath: boolean): Data => Object.fromEntries(entries.filter(([name]) => path.includes(`{${name}}`) === inPath));
  return { params: select(true), query: select(false) };
}

/** Returns an error after which the channel or job retries. With the status 401, a channel uses no attempt. */
export const apiFailure = (connection: string, message: string, status?: 401): ServiceError =>
  new ServiceError("outgoing_failed", `${connection}: ${message}`, 502, { connection, ...(status && { status }) });

const advice: { readonly [status: number]: string } = {
  401: "; check the connection's credentials",
  403: "; check the connection's credentials and their permissions",
  404: "; check the connection's URL and the path",
  429: "; set wait_throttled or rate_limit on the connection",
};

/** Returns the error for an unexpected status. It omits the body, which can describe the credentials or the server. */
export const statusFailure = (connection: string, { status }: HttpResponse, hasOwnLogin = false): ServiceError =>
  apiFailure(connection, `the API returned ${status}${advice[status] ?? ""}`, status === 401 && !hasOwnLogin ? status : undefined);

/** Describes a response that refuses the content of a request. */
export function refusalText(connection: string, response: HttpResponse): string {
  const reason = (response.text ?? JSON.stringify(response.json) ?? "").trim().slice(0, 300);
  return `${connection}: the API returned ${response.status}${reason === "" ? "" : `: ${shown(reason)}`}`;
}

/** Returns the JSON of a successful response, whatever its media type, or null for status 204. */
export function bodyOf(connection: string, response: HttpResponse): Data {
  if (!response.ok) throw statusFailure(connection, response);
  if (response.status === 204) return null;
  if (response.json !== undefined) return response.json;
  try {
    return json.parse(response.text ?? "");
  } catch {
    throw apiFailure(connection, `the response is not valid JSON (its type is ${response.headers["content-type"] ?? "missing"}); check the path and the credentials`);
  }
}

/** Returns the values at a path, with undefined for each absent one. Null has no values below it. */
export function valuesAt(body: Data, path: ResponsePath): Data[] {
  return path.reduce<Data[]>((values, name) => values.flatMap((value) => {
    if (value === null) return [];
    if (typeof name === "number") return value;
    return [value !== undefined && Object.hasOwn(value, name) ? value[name] : undefined];
  }), [body]);
}

const isFilled = (value: Data): boolean => Boolean(value) && (typeof value !== "object" || Object.keys(value).length > 0);

export const reportsError = (body: Data): boolean => [body?.error, body?.errors].some(isFilled) || [body?.success, body?.ok].includes(false);

export const errorFields = /^(errors?(_?[a-z]+)?|success|ok|status|code|message|details?)$/i;

/** Returns the text of the fields that describe an error. */
export const diagnosisOf = (document: Data): string => JSON.stringify(Object.fromEntries(Object.entries(document).filter(([name]) => errorFields.test(name))));

const recordsAt = (body: Data, path: ResponsePath): Data[] => valuesAt(body, path.at(-1) === 0 ? path : [...path, 0]);

function hasNoData(body: Data, found: Data[]): boolean {
  if (found[0] === body) return Object.keys(body).every((name) => errorFields.test(name));
  return found.includes(undefined) || found.length === 0;
}

/** Makes a GET request, and repeats it while its response reports a temporary failure instead of records. */
export const getRecords = ({ connection, records: path = [] }: GetOptions, get: () => HttpResponse): HttpResponse => repeating(() => {
  const response = get();
  const body: Data = response.json;
  if (!response.ok || !reportsError(body) || !hasNoData(body, recordsAt(body, path))) return response;
  const failure = temporaryFailure({ connection, retryAfter: response.headers["retry-after"] }, diagnosisOf(body));
  if (failure) throw failure;
  return response;
});

/** Returns the records of a response. An error document fails instead of counting as a record or an empty list. */
export function recordsOf({ connection, records: path = [] }: GetOptions, body: Data): Data[] {
  const found = recordsAt(body, path);
  if (hasNoData(body, found) && reportsError(body)) {
    const reason = [body.error, body.errors, body.message].find(isFilled) ?? "no reason";
    throw apiFailure(connection, `the API reported an error: ${shown(JSON.stringify(reason).slice(0, 300))}`);
  }
  if (found.includes(undefined)) {
    const name = path.filter((part) => part !== 0).join(".");
    throw apiFailure(connection, `the response has no list ${name}; its fields are: ${shown(Object.keys(body).slice(0, 20).join(", "))}`);
  }
  return found.map((value) => (typeof value === "object" && value !== null ? value : { value }));
}
