import { type Ctx, form, type HttpOptions, type HttpResponse, ServiceError } from "@signalbox/sdk";
import { Invalid } from "./errors";
import { withIntent } from "./intent";
import { describeValues, detailsOf, rejecting, unsendable } from "./refusal";
import { withoutNulls } from "./requests";
import { documentOf, fieldsOf } from "./responsefields";
import type { Data, Meta, RequestWriter, RunInfo, Writer } from "./types";
import { judge, judgeUnread, repeating, type Verdict } from "./verdict";

/** The settings that HTTP and SOAP targets share. */
export interface RequestTargetOptions {
  connection: string;
  /** Gets the fields of a response with a successful status. If it is false, the request has failed. */
  successWhen?: (response: Data, meta: Meta, ctx: Ctx) => boolean;
  /** With `reject`, the default, a request has failed if its response reports an error despite a successful status. */
  errorResponse?: "reject" | "accept";
  /** Later targets use the response. */
  returnsResponse?: boolean;
}

/** The settings of an HTTP target. */
export interface HttpTargetOptions extends RequestTargetOptions {
  method: string;
  path?: string;
  mediaType?: string;
}

type Send = ReturnType<RequestWriter["start"]>;

function requestBody({ json, blob }: Data, contentType: string): HttpOptions {
  if (contentType === "") return blob === undefined ? { json } : { blob };
  if (blob !== undefined) return { blob, contentType };
  if (/[/+]xml\b/i.test(contentType)) return { xml: json, contentType };
  if (/x-www-form-urlencoded/i.test(contentType)) return { text: form.format(withoutNulls(json)), contentType };
  return /^multipart\//i.test(contentType) ? { multipart: json ?? {}, contentType } : { json: json ?? {}, contentType };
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

const hasHeader = (headers: Data, name: string): boolean => Object.keys(headers).some((one) => one.toLowerCase() === name);

/** Sends a result, and returns the fields of the response if something uses them. */
function request(options: HttpTargetOptions, { ctx, meta }: RunInfo, result: Data, key: string): Data {
  const { connection, method, path = "", mediaType = "", errorResponse, successWhen, returnsResponse } = options;
  const own = withoutNulls(result.headers);
  const response: HttpResponse = rejecting(cannotEncode, () => ctx.conn.http(connection).request({
    method, path, headers: hasHeader(own, "idempotency-key") ? own : { ...own, "Idempotency-Key": key },
    params: withoutNulls(result.params), query: withoutNulls(result.query), ...requestBody(result, mediaType),
  }));
  const { status, headers, redirects, json, text, base64 } = response;
  const check = (unmet: boolean): Verdict => judge(connection, { status, headers, redirects, json, text, base64 }, {
    role: "target",
    request: {
      method, unmet, sent: [result.json, result.query], acceptErrors: errorResponse === "accept",
      namesResource: (result.params ?? result.query) !== undefined, ownLogin: hasHeader(own, "authorization"),
    },
  });
  const isEmptySuccess = response.ok && text === "" && redirects === undefined;
  const document = isEmptySuccess ? undefined : check(false).document;
  if (!returnsResponse && successWhen === undefined) return undefined;
  const seeOther = redirects?.find((step) => step.status === 303);
  const content = document === undefined ? response : { headers, text: document };
  const fields = fieldsOf(response.ok ? documentOf(content) : undefined, seeOther?.status ?? status, seeOther?.location ?? headers.location);
  if (successWhen && !successWhen(fields, meta, ctx)) check(true);
  return fields;
}

/** Does not fail the attempt if only the body of a successful response cannot be read, because a retry would repeat the request. */
function allowingUnread(options: RequestTargetOptions & { method?: string }, send: Send): Send {
  const { connection, method, errorResponse, successWhen, returnsResponse = false } = options;
  return (...args) => {
    try {
      return send(...args);
    } catch (error) {
      judgeUnread(connection, error, { method, acceptErrors: errorResponse === "accept", hasCondition: successWhen !== undefined, isReturned: returnsResponse });
      return undefined;
    }
  };
}

/** A request with neither placeholders nor a query may name its resource in its body. */
function resourceOf(placeholders: readonly string[], { params = {}, query }: Data): string | undefined {
  const values = placeholders.length > 0 ? placeholders.map((name) => String(params[name])) : Object.entries(withoutNulls(query)).map(String).sort();
  return values.length > 0 ? JSON.stringify(values) : undefined;
}

/** Sends each result, `{ params, query, headers, json | blob }`, as a request with an Idempotency-Key. */
export function toHttp(options: HttpTargetOptions): Writer {
  const { connection, method, path = "", mediaType = "", errorResponse = "reject", successWhen } = options;
  const placeholders = [...path.matchAll(/\{([^{}]+)\}/g)].map((match) => match[1]!);
  const writer: Writer = {
    kind: "request",
    check: (result) => { checkRequest(placeholders, result); },
    start: (run) => allowingUnread(options, (result, key) => repeating(connection, () => request(options, run, result, key))),
    ...(/^(PUT|PATCH)$/i.test(method) && { resource: { name: path, keyOf: (result) => resourceOf(placeholders, result) } }),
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
  const { connection, operation, errorResponse = "reject", successWhen } = options;
  const writer: Writer = {
    kind: "request",
    start: ({ ctx, meta }) => allowingUnread(options, (body, key) => repeating(connection, () => {
      const response = rejecting(blamesRequest, () => ctx.conn.soap(connection).call({ operation, body, httpHeaders: { "Idempotency-Key": key } }));
      const check = (unmet: boolean): unknown => judge(connection, { status: response.status, headers: response.httpHeaders, json: response.body }, {
        role: "target", request: { unmet, sent: body, acceptErrors: errorResponse === "accept" },
      });
      check(false);
      const fields = fieldsOf(response.body, response.status, response.httpHeaders?.location);
      if (successWhen && !successWhen(fields, meta, ctx)) check(true);
      return fields;
    })),
  };
  return withIntent(writer, { kind: "soap", settings: { connection, operation, error_response: errorResponse }, successWhen });
}
