// What HTTP targets, sources and lookups share: their parameters, and the records of a response.
import { type HttpOptions, type HttpResponse, json } from "@signalbox/sdk";
import { shown } from "./confidential";
import type { Data } from "./types";
import { apiFailure, type Expectation, judge, type Verdict } from "./verdict";

/** A location in a JSON response. 0 stands for each element of a list. */
export type ResponsePath = readonly (string | number)[];

/** A GET request that returns JSON. */
export interface GetOptions {
  connection: string;
  path?: string;
  /** The list in the response. By default, the response is the list or the only record. */
  records?: ResponsePath;
  /** Accepts a response that announces further records, or reports an error in addition to its records. */
  allowPartial?: boolean;
}

export const withoutNulls = (values: Data): Data => Object.fromEntries(Object.entries(values ?? {}).filter(([, value]) => (value ?? null) !== null));

/** Assigns values to the {names} in a path, and the others to the query. */
export function splitParams(path: string, values: Data): Required<Pick<HttpOptions, "params" | "query">> {
  const entries = Object.entries<Data>(withoutNulls(values));
  const select = (inPath: boolean): Data => Object.fromEntries(entries.filter(([name]) => path.includes(`{${name}}`) === inPath));
  return { params: select(true), query: select(false) };
}

/** Returns the values at a path, with undefined for each absent one. Null has no values below it. */
export function valuesAt(body: Data, path: ResponsePath): Data[] {
  return path.reduce<Data[]>((values, name) => values.flatMap((value) => {
    if (value === null) return [];
    if (typeof name === "number") return value;
    return [value !== undefined && Object.hasOwn(value, name) ? value[name] : undefined];
  }), [body]);
}

/** Returns the JSON of a response whatever its media type, null for status 204, or else undefined. */
export function bodyOf({ records }: GetOptions, response: HttpResponse): Data {
  if (response.status === 204) return null;
  try {
    const body = response.json === undefined ? json.parse(response.text ?? "") : response.json;
    return body?.resourceType === "Bundle" && records?.[0] === "entry" ? { entry: [], ...body } : body; // FHIR omits an empty list
  } catch {
    return undefined;
  }
}

/** Returns a body without the elements of its list, so that the node does not parse them again. */
function outline(value: Data, [name, ...rest]: readonly string[]): { json: Data; omitted: number } {
  if (name === undefined && Array.isArray(value)) return { json: [], omitted: value.length };
  if (name === undefined || typeof value?.[name] !== "object") return { json: value, omitted: 0 };
  const inner = outline(value[name], rest);
  return { json: { ...value, [name]: inner.json }, omitted: inner.omitted };
}

/** Returns the records in the `body` of a response, unless its verdict forbids that. */
export function readRecords(options: GetOptions, response: HttpResponse, body: Data, expected: Expectation): { records: Data[]; verdict: Verdict } {
  const { connection, records: path = [], allowPartial } = options;
  const { status, headers, text } = response;
  const names = (path.includes(0) ? path.slice(0, path.indexOf(0)) : path) as string[];
  const content = body === undefined ? { text } : response.ok ? outline(body, names) : { json: body };
  const verdict = judge(connection, { status, headers, ...content }, { ...expected, records: names, allowPartial });
  if (verdict.empty) return { records: [], verdict };
  if (body === undefined) throw apiFailure(connection, `the response is not valid JSON (its type is ${headers["content-type"] ?? "missing"}); check the path and the credentials`);
  const found = valuesAt(body, path.at(-1) === 0 ? path : [...path, 0]);
  if (found.includes(undefined)) {
    const name = path.filter((part) => part !== 0).join(".");
    throw apiFailure(connection, `the response has no list ${name}; its fields are: ${shown(Object.keys(body).slice(0, 20).join(", "))}`);
  }
  return { records: found.map((value) => (typeof value === "object" && value !== null ? value : { value })), verdict };
}
