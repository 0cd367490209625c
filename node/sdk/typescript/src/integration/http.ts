import { type Ctx, form, type HttpOptions, type HttpResponse, ServiceError } from "@signalbox/sdk";
import { errorIn, reportedFailure } from "./errordocument";
import { Invalid } from "./errors";
import { withIntent } from "./intent";
import { describeValues, detailsOf, rejecting, unsendable } from "./refusal";
import { documentOf, fieldsOf, isXML } from "./responsefields";
import { apiFailure, refusalText, statusFailure, withoutNulls } from "./responses";
import { repeating } from "./temporary";
import type { Data, Meta, RequestWriter, RunInfo, Writer } from "./types";

/** The settings that HTTP and SOAP targets share. */
export interface RequestTargetOptions {
  connection: string;
  /** Gets the fields of a response with a successful status. If it is false, the request has failed. */
  successWhen?: (response: Data, meta: Meta, ctx: Ctx) => boolean;
  /** Later targets use the response. */
  returnsResponse?: boolean;
}

/** The settings of an HTTP target. */
export interface HttpTargetOptions extends RequestTargetOptions {
  method: string;
  path?: string;
  mediaType?: string;
  /** With `reject`, a request has failed if its response reports an error despite a successful status. */
  errorResponse?: "reject" | "accept";
}

type Send = ReturnType<RequestWriter["start"]>;

function requestBody({ json, blob }: Data, contentType: string): HttpOptions {
  if (contentType === "") return blob === undefined ? { json } : { blob };
  if (blob !== undefined) return { blob, contentType };
  if (/[/+]xml\b/i.test(contentType)) return { xml: json, contentType };
  if (/x-www-form-urlencoded/i.test(contentType)) return { text: form.format(withoutNulls(json)), contentType };
  return /^multipart\//i.test(contentType) ? { multipart: json ?? {}, contentType } : { json: json ?? {}, contentType };
}

/** A missing resource concerns one record only if the request names it. A conflict with Retry-After is temporary. */
function refusesContent({ status, headers }: HttpResponse, namesResource: boolean): boolean {
  if (status === 404 || status === 410) return namesResource;
  return [400, 409, 412, 413, 414, 422].includes(status) && headers["retry-after"] === undefined;
}

function checkRequest(placeholders: readonly string[], { params = {}, headers = {} }: Data): void {
  for (const name of placeholders) {
    if (/^$|(^|[/\\])\.\.?($|[/\\])/.test(String(params[name] ?? ""))) throw new Invalid(`${describeValues(params, [name])} cannot be part of a URL's path`);
  }
  for (const name in headers) {
    if (/[\r\n]/.test(String(headers[name]))) throw new Invalid(`the header ${name} contains a line break`);
  }
}

const cannotEncode = (error: ServiceError): boolean => unsendable(error) || error.code === "xml.value";

/** Returns a response that states that the request was processed. */
function request({ connection, method, path = "", mediaType = "" }: HttpTargetOptions, ctx: Ctx, result: Data, key: string): HttpResponse {
  const headers = withoutNulls(result.headers);
  if (!Object.keys(headers).some((name) => name.toLowerCase() === "idempotency-key")) headers["Idempotency-Key"] = key;
  const response = rejecting(cannotEncode, () => ctx.conn.http(connection).request({
    method, path, headers, params: withoutNulls(result.params), query: withoutNulls(result.query), ...requestBody(result, mediaType),
  }));
  // Only 303 states that the request was processed. A 302 often leads to a login page.
  const redirect = response.redirects?.find((step) => step.method !== method.toUpperCase());
  if (redirect !== undefined && redirect.status !== 303) {
    throw apiFailure(connection, `the API redirected the request with ${redirect.status}, which drops its body; check the URL and the credentials`);
  }
  if (response.ok || redirect !== undefined) return response;
  const refused = refusesContent(response, (result.params ?? result.query) !== undefined);
  // Waiting does not correct a token from the record or from a stored response.
  const hasOwnLogin = Object.keys(headers).some((name) => name.toLowerCase() === "authorization");
  throw refused ? new Invalid(refusalText(connection, response)) : statusFailure(connection, response, hasOwnLogin);
}

/** Returns the fields of a response, unless it reports a failure. */
function readResponse(options: HttpTargetOptions, { ctx, meta }: RunInfo, result: Data, response: HttpResponse): Data {
  const { connection, errorResponse, successWhen } = options;
  const seeOther = response.redirects?.find(({ status }) => status === 303);
  const document = response.ok ? documentOf(response) : undefined;
  const fields = fieldsOf(document, seeOther?.status ?? response.status, seeOther?.location ?? response.headers.location);
  // After a 303, the document is that of another request.
  const error = errorResponse === "reject" && !seeOther ? errorIn(document, result.json, isXML(response)) : undefined;
  if (error === undefined && (successWhen?.(fields, meta, ctx) ?? true)) return fields;
  const isPartial = seeOther !== undefined || (Array.isArray(document) && document.length > 1);
  throw reportedFailure({ connection, retryAfter: response.headers["retry-after"], isPartial }, error ?? document);
}

/** Returns no response, instead of failing, if a successful one exceeds the connection's limit. A retry would repeat the request. */
function allowingLarge({ returnsResponse, successWhen }: RequestTargetOptions, send: Send): Send {
  if (!returnsResponse || successWhen !== undefined) return send;
  return (result, key) => {
    try {
      return send(result, key);
    } catch (error) {
      const { response_status: status } = detailsOf(error);
      if (ServiceError.is(error) && error.code === "too_large" && status >= 200 && status < 300) return undefined;
      throw error;
    }
  };
}

/** Sends each result, `{ params, query, headers, json | blob }`, as a request with an Idempotency-Key. */
export function toHttp(options: HttpTargetOptions): Writer {
  const { connection, method, path = "", mediaType = "", errorResponse = "accept", successWhen, returnsResponse = false } = options;
  const placeholders = [...path.matchAll(/\{([^{}]+)\}/g)].map((match) => match[1]!);
  const isRead = returnsResponse || errorResponse === "reject" || successWhen !== undefined;
  const writer: Writer = {
    kind: "request",
    check: (result) => { checkRequest(placeholders, result); },
    start: (run) => allowingLarge(options, (result, key) => {
      if (isRead) return repeating(() => readResponse(options, run, result, request(options, run.ctx, result, key)));
      request(options, run.ctx, result, key);
      return undefined;
    }),
  };
  return withIntent(writer, { kind: "http", settings: { connection, method, path, media_type: mediaType, error_response: errorResponse }, successWhen });
}

/** Reports whether a request violates the WSDL, or the server blames it for anything but its credentials or rate. */
function blamesRequest(error: ServiceError): boolean {
  const { fault, status } = detailsOf(error);
  if (fault === undefined) return unsendable(error);
  const temporary = [401, 403, 429].includes(status) || /auth|security|throttl/i.test([fault.code, fault.subcodes].join());
  return /^(Client|Sender)\b/.test(fault.code) && !temporary;
}

/** Calls a SOAP operation with each result as its body. */
export function toSoap(options: RequestTargetOptions & { operation: string }): Writer {
  const { connection, operation, successWhen } = options;
  const writer: Writer = {
    kind: "request",
    start: ({ ctx, meta }) => allowingLarge(options, (body, key) => repeating(() => {
      const response = rejecting(blamesRequest, () => ctx.conn.soap(connection).call({ operation, body, httpHeaders: { "Idempotency-Key": key } }));
      const fields = fieldsOf(response.body, response.status, response.httpHeaders?.location);
      if (successWhen?.(fields, meta, ctx) ?? true) return fields;
      throw reportedFailure({ connection, retryAfter: response.httpHeaders?.["retry-after"] }, response.body);
    })),
  };
  return withIntent(writer, { kind: "soap", settings: { connection, operation }, successWhen });
}
