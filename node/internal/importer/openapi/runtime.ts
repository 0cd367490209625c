import { form, ServiceError } from "@signalbox/sdk";
import type { Blob, Ctx, HttpRequest, HttpResponse, MultipartValue, Scalar } from "@signalbox/sdk";

declare const connection: string;
declare const errorCode: string;
export { send }; // called by the generated operations

// The generator writes the declarations above, and copies the rest of this file.
/** Options of one call. `connection` selects another connection to the same API. */
export type ApiOptions = Pick<HttpRequest, "headers" | "timeoutMs" | "retry"> & { connection?: string };

/** A 2xx response. Its body is not validated against the schema. */
export interface ApiResult<T> {
  readonly status: number;
  readonly headers: HttpResponse["headers"];
  readonly body: T;
}

/** Thrown for any other status, and for a missing or invalid JSON body. The service's caller does not see `response`. */
export class ApiError extends ServiceError {
  readonly response: HttpResponse;

  constructor(message: string, response: HttpResponse) {
    super(errorCode, message, 502);
    this.response = response;
  }
}

interface ApiOperation {
  method: string;
  path: string;
  response: "json" | "optional" | "text" | "blob" | "any";
  accept?: string;
  body?: "json" | "form" | "multipart" | "text" | "blob";
  contentType?: string;
  /** The parameters that do not have their default style, as LOCATION.NAME. */
  styles?: { [parameter: string]: "json" | "deep" | "explode" | "," | " " | "|" };
}

interface Arguments {
  path?: object;
  query?: object;
  headers?: object;
  body?: any;
}

type Pair = [string, any];

function send(ctx: Ctx, op: ApiOperation, args: Arguments, options: ApiOptions = {}): ApiResult<any> {
  const { connection: name = connection, headers, ...rest } = options;
  const allHeaders: Pair[] = [...entries({ accept: op.accept }), ...simple(op, "header", args.headers), ...entries(headers)];
  const request: HttpRequest = {
    ...rest,
    method: op.method,
    path: op.path,
    params: Object.fromEntries(simple(op, "path", args.path)),
    query: serialize(op, "query", args.query),
    headers: Object.fromEntries(allHeaders.map(([key, value]) => [key.toLowerCase(), value])),
    ...(args.body !== undefined && withBody(op, args.body)),
  };
  if (op.response === "text" || op.response === "blob") request.as = op.response;
  const response = ctx.conn.http(name).request(request);
  if (!response.ok) throw new ApiError(`${op.method} ${op.path} returned ${response.status}`, response);
  return { status: response.status, headers: response.headers, body: bodyOf(op, response) };
}

function withBody(op: ApiOperation, body: any): HttpRequest {
  const type = op.contentType === undefined ? {} : { contentType: op.contentType };
  switch (op.body) {
    case "json": return { ...type, json: body };
    case "form": return { ...type, text: form.format(serialize(op, "body", body)) };
    case "text": return { ...type, text: body };
    case "blob": return { ...type, blob: body as Blob };
    case "multipart": {
      const part = (value: any): MultipartValue => (isObject(value) && !("$blob" in value) ? JSON.stringify(value) : value);
      return { multipart: Object.fromEntries(entries(body).map(([key, value]) => [key, [value].flat().map(part)])) };
    }
    default: return {};
  }
}

function bodyOf(op: ApiOperation, response: HttpResponse): unknown {
  if (op.response === "blob") return response.blob;
  if (response.json !== undefined) return response.json;
  if (op.response === "any") return response.text || response.base64 || undefined;
  if (op.response === "text" && !response.base64) return response.text ?? "";
  if (op.response === "optional" && !response.text && !response.base64) return undefined;
  throw new ApiError(`${op.method} ${op.path} returned ${response.status}, but no valid ${op.response === "text" ? "text" : "JSON"}`, response);
}

/** Serializes a query or a form. */
function serialize(op: ApiOperation, location: string, values: object | undefined): { [name: string]: Scalar[] } {
  const out: { [name: string]: Scalar[] } = Object.create(null);
  const pairs = entries(values).flatMap(([name, value]): Pair[] => {
    const style = op.styles?.[`${location}.${name}`];
    if (style === "json") return [[name, JSON.stringify(value)]];
    if (style === "deep" || !isObject(value)) return nested(name, value);
    if (style !== undefined) return [[name, (Array.isArray(value) ? value : entries(value).flat()).join(style)]];
    if (Array.isArray(value) && !value.some(isObject)) return entries(value).map(([, item]) => [name, item]);
    return Array.isArray(value) ? nested(name, value) : entries(value).flatMap(([key, item]) => nested(key, item));
  });
  for (const [name, value] of pairs) (out[name] ??= []).push(value);
  return { ...out };
}

/** Names each scalar by its position, as in filter[tags][0]. */
function nested(name: string, value: unknown): Pair[] {
  return isObject(value) ? entries(value).flatMap(([key, item]) => nested(`${name}[${key}]`, item)) : [[name, value]];
}

/** Serializes path or header parameters. */
function simple(op: ApiOperation, location: string, values: object | undefined): Pair[] {
  return entries(values).map(([name, value]) => {
    const style = op.styles?.[`${location}.${name}`];
    if (style === "json") return [name, JSON.stringify(value)];
    if (!isObject(value)) return [name, value];
    return [name, (Array.isArray(value) ? value : entries(value).map((pair) => pair.join(style === "explode" ? "=" : ","))).join(",")];
  });
}

function entries(values: object | undefined): Pair[] {
  return Object.entries(values ?? {}).filter(([, value]) => value !== undefined && value !== null);
}

function isObject(value: unknown): value is object {
  // oxlint-disable-next-line unicorn/no-instanceof-builtins -- the SDK boxes numbers that a float cannot hold
  return typeof value === "object" && value !== null && !(value instanceof Number);
}
