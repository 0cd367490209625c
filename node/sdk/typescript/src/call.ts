import type { Connections, Ctx, HttpInfo, JobInfo, Log, MessageInfo, Reply, Settings, User } from "./context";
import type { HttpConnection, HttpOptions, HttpRequest, HttpResponse } from "./connection";
import { finite } from "./finite";
import type { Host } from "./host";
import { once } from "./once";
import { operated } from "./operated";
import { Outgoing } from "./outgoing";
import { parallel } from "./parallel";
import { Response, type ResponseData } from "./response";
import type { Service } from "./service";
import { type Ask, askOf, sqlClasses, SqlOutgoing } from "./sql";
import type { SecretRef } from "./secret";
import { cache, type Cache, dictionary, type Dictionary, type KeyValues, keyValues, lock, type Lock, type OnceOptions, type Span, type VariableValue } from "./state";
import { storable } from "./stored";
import type { Published, PublishOptions } from "./topics";
import { checkOptions } from "./workflow/requests";
import type { SignalOptions, SignalResult, WorkflowRun } from "./workflow/types";
import { xml } from "./library/xml";

const nameOf = (target: Service | string): string => (typeof target === "string" ? target : target.name);

const runIdOf = (id: string | number | bigint): string => (typeof id === "number" || typeof id === "bigint" ? String(id) : id);

/** The connections behind a host. */
export const connections = (host: Host, ask: Ask = askOf(host)): Connections => ({
  http: (name) => new HttpOutgoing(name, host),
  sql: (name) => new SqlOutgoing(name, host, ask),
  ...operated(host),
});

function lines(host: Host): Log {
  const line = (level: string): Log["info"] => (message, fields) => {
    host("log", { level, message: String(message), fields });
  };
  return { debug: line("debug"), info: line("info"), warn: line("warn"), error: line("error") };
}

/** Whether a successful reply names a body but has none, and JSON null cannot be what is meant. */
function bodyMissing(reply: Reply): boolean {
  if (!("text" in reply || "base64" in reply || "blob" in reply) || (reply.text ?? reply.base64 ?? reply.blob ?? null) !== null) return false;
  const { status = 200, contentType, headers = {} } = reply;
  const type = Object.entries(headers).find(([name]) => name.toLowerCase() === "content-type")?.[1] ?? contentType ?? "";
  return status < 300 && status !== 204 && !type.includes("json");
}

type Fetched = { -readonly [K in "log" | "kv" | "user" | "http" | "message" | "job"]?: Ctx[K] };

const noneFetched = (): Fetched => Object.create(null) as Fetched;

/** A call of a service: every effect goes through its host. */
export class CallContext implements Ctx {
  readonly cid: string;
  readonly service: string;
  readonly channel: string;
  #host: Host;
  #conn: Connections | undefined;
  /** What has been fetched on demand. It is one field, because every call pays for each field. */
  #fetched: Fetched | undefined;

  /** Without `conn` the call has connections of its own. */
  constructor(cid: string, service: string, channel: string, host: Host, conn?: Connections) {
    this.cid = cid;
    this.service = service;
    this.channel = channel;
    this.#host = host;
    this.#conn = conn;
  }

  /** Returns the host of a context, for operations that are not part of `Ctx`. */
  static hostOf(ctx: Ctx): Host {
    if (!(ctx instanceof CallContext)) throw new TypeError("expected the context of a call; in a test, use fakeCtx");
    return ctx.#host;
  }

  get conn(): Connections {
    return (this.#conn ??= connections(this.#host));
  }

  get log(): Log {
    return ((this.#fetched ??= noneFetched()).log ??= lines(this.#host));
  }

  get user(): User | null {
    const fetched = (this.#fetched ??= noneFetched());
    if (fetched.user === undefined) fetched.user = this.#host("call.user", {}) as User | null;
    return fetched.user;
  }

  get http(): HttpInfo | null {
    const fetched = (this.#fetched ??= noneFetched());
    if (fetched.http === undefined) fetched.http = this.#host("call.http", {}) as HttpInfo | null;
    return fetched.http;
  }

  get message(): MessageInfo | null {
    const fetched = (this.#fetched ??= noneFetched());
    if (fetched.message === undefined) fetched.message = this.#host("call.message", {}) as MessageInfo | null;
    return fetched.message;
  }

  get job(): JobInfo | null {
    const fetched = (this.#fetched ??= noneFetched());
    if (fetched.job === undefined) fetched.job = this.#host("call.job", {}) as JobInfo | null;
    return fetched.job;
  }

  get settings(): Settings {
    return this.#host("call.settings", {}) as Settings;
  }

  get kv(): KeyValues {
    return ((this.#fetched ??= noneFetched()).kv ??= keyValues(this.#host));
  }

  cache(name: string): Cache {
    return cache(this.#host, name);
  }

  dictionary(name: string): Dictionary {
    return dictionary(this.#host, name);
  }

  variable<T extends VariableValue = string>(name: string): T {
    return this.#host("variable.get", { name }) as T;
  }

  secret(name: string): string {
    return this.#host("secret.get", { name }) as string;
  }

  secretRef(name: string): SecretRef {
    return { secret: name };
  }

  lock(name: string, options?: { wait?: Span }): Lock {
    return lock(this.#host, name, options);
  }

  once<T>(key: string, work: () => T, options?: OnceOptions): T {
    return once(this.#host, key, work, options);
  }

  publish(topic: string, body: unknown, options?: PublishOptions): Published {
    return this.#host("topic.publish", { ...options, topic, body: body ?? null }, () => { storable(body, "the message"); }) as Published;
  }

  signal(workflow: Service | string, id: string | number | bigint, name: string, data?: unknown, options: SignalOptions = {}): SignalResult {
    checkOptions("ctx.signal", options, ["id", "version"]);
    const args = { workflow: nameOf(workflow), run: runIdOf(id), name, data, id: options.id, version: options.version };
    const result = this.#host("workflow.signal", args, () => { storable(data, "the signal"); }) as SignalResult;
    // A service may return the result through an output type that has only duplicate.
    return Object.defineProperty(result, "consumed", { enumerable: false });
  }

  workflow(workflow: Service | string, id: string | number | bigint): WorkflowRun | null {
    return this.#host("workflow.read", { workflow: nameOf(workflow), run: runIdOf(id) }) as WorkflowRun | null;
  }

  track(name: string, value: string | number | bigint | null | undefined): void {
    this.#host("track", { name, value: typeof value === "bigint" ? String(value) : value ?? null });
  }

  remaining(): number | null {
    return this.#host("remaining", {}) as number | null;
  }

  invoke(target: Service | string, input?: unknown): any {
    return this.#host("invoke", { service: nameOf(target), input }, finite(input, "ctx.invoke"));
  }

  parallel(calls: any): any {
    return parallel(this.#host, calls, connections);
  }

  respond(reply: Reply): any {
    const { contentType, ...rest } = reply;
    this.#host("respond", { ...rest, content_type: contentType, ...(bodyMissing(reply) && { body_missing: true }) });
  }
}

class HttpOutgoing extends Outgoing implements HttpConnection {
  request(request: HttpRequest): HttpResponse {
    const { contentType, timeoutMs, xml: tree, ...rest } = request;
    const args = tree === undefined
      ? { connection: this.connection, ...rest, content_type: contentType, timeout_ms: timeoutMs }
      : { connection: this.connection, ...rest, text: xml.format(tree, { declaration: true }), content_type: contentType ?? "application/xml", timeout_ms: timeoutMs };
    return new Response(this.run("http.request", args, finite(args, this.connection)) as ResponseData);
  }

  get(path: string, options?: HttpOptions): HttpResponse {
    return this.request({ ...options, method: "GET", path });
  }

  post(path: string, options?: HttpOptions): HttpResponse {
    return this.request({ ...options, method: "POST", path });
  }

  put(path: string, options?: HttpOptions): HttpResponse {
    return this.request({ ...options, method: "PUT", path });
  }

  patch(path: string, options?: HttpOptions): HttpResponse {
    return this.request({ ...options, method: "PATCH", path });
  }

  delete(path: string, options?: HttpOptions): HttpResponse {
    return this.request({ ...options, method: "DELETE", path });
  }
}

/** What calls are made of, for the engine to freeze. */
export const classes: readonly (abstract new (...args: any[]) => object)[] = [CallContext, Response, Outgoing, HttpOutgoing, ...sqlClasses];
