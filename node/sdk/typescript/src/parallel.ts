import type { HttpConnection } from "./connection";
import type { Connections, TargetInput, TargetOutput } from "./context";
import { ServiceError } from "./error";
import { finite, finiteText } from "./finite";
import type { Host } from "./host";
import type { Operated } from "./operations";
import type { Service } from "./service";
import type { Row, SqlChange, SqlConnection } from "./sqltypes";
import { parseStored } from "./stored";

/** The outcome of one of several parallel calls. */
export type Settled<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: ServiceError };

declare const resultType: unique symbol;

/** A call that `ctx.parallel` has yet to make, with the type of its result. */
export interface Pending<T> {
  readonly [resultType]: T;
}

/** A connection whose methods prepare a call instead of making it. */
type Preparing<C> = { readonly [K in keyof C]: C[K] extends (...args: infer A) => infer R ? (...args: A) => Pending<R> : never };

/** Prepares SQL statements. Each runs on its own pooled connection, and is rejected inside a transaction on it. */
interface PreparingSql {
  query<R = Row>(...args: Parameters<SqlConnection["query"]>): Pending<R[]>;
  one<R = Row>(...args: Parameters<SqlConnection["one"]>): Pending<R | null>;
  exec(...args: Parameters<SqlConnection["exec"]>): Pending<SqlChange>;
}

type InputArgs<I> = undefined extends I ? [input?: I] : null extends I ? [input?: I] : [input: I];

/** Prepares the calls of `ctx.parallel`. Its members take the same arguments as those of `ctx`. */
export interface ParallelCalls {
  /** Prepares calls through outgoing connections. */
  readonly conn: {
    http(name: string): Preparing<HttpConnection>;
    sql(name: string): PreparingSql;
  } & { readonly [Group in keyof Operated]: (name: string) => Preparing<ReturnType<Operated[Group]>> };

  /** Prepares a call of a service. */
  invoke<const S extends Service | string>(service: S, ...input: InputArgs<NoInfer<TargetInput<S>>>): Pending<TargetOutput<S>>;
}

/** The part of a context that runs calls concurrently. */
export interface Parallel {
  /**
   * Makes up to 64 outgoing calls and service calls at once, and waits for all. The results are in the order of the
   * calls; a failed one does not stop the others.
   *
   * ```ts
   * const [customer, orders] = ctx.parallel((p) => [
   *   p.conn.http("crm").get("/customers/{id}", { params: { id } }),
   *   p.conn.sql("erp").query("select * from orders where customer = :id", { id }),
   * ]);
   * ```
   */
  parallel<const P extends readonly Pending<unknown>[]>(
    prepare: (p: ParallelCalls) => P,
  ): { -readonly [K in keyof P]: P[K] extends Pending<infer T> ? Settled<T> : never };
  /**
   * Calls up to 64 services at once and waits for all. The results are in the
   * order of the calls; a failed one does not stop the others.
   */
  parallel<const S extends readonly (Service | string)[]>(
    calls: readonly [...{ [K in keyof S]: { readonly service: S[K]; readonly input?: TargetInput<S[K]> } }],
  ): { -readonly [K in keyof S]: Settled<TargetOutput<S[K]>> };
}

/** One entry of the host operation "parallel". */
export type ParallelEntry = { service: string; input?: unknown } | { op: string; args: object };

interface ServiceCall {
  readonly service: Service | string;
  readonly input?: unknown;
}

type Connect = (host: Host) => Connections;
type Methods = { readonly [name: string]: (...args: unknown[]) => any };

/** What a {@link Pending} is at run time. `finish` converts the host's result to the method's. */
class Prepared {
  readonly entry: ParallelEntry;
  readonly finish: (value: unknown) => unknown;

  constructor(entry: ParallelEntry, finish = (value: unknown): unknown => value) {
    this.entry = entry;
    this.finish = finish;
  }
}

/** Copies an entry, so that the caller can reuse its objects for the next one. */
const snapshot = (entry: ParallelEntry): ParallelEntry => parseStored(finiteText(entry, "ctx.parallel")) as ParallelEntry;

const serviceEntry = ({ service, input }: ServiceCall): ParallelEntry => ({ service: typeof service === "string" ? service : service.name, input });

/**
 * Prepares a method of a connection by running it twice: now, until it reaches the host, to capture its operation,
 * and later with a host that returns the result.
 */
function prepareMethod(method: (host: Host) => unknown): Prepared {
  try {
    method((op, args) => {
      throw new Prepared(snapshot({ op, args }), (value) => method(() => value));
    });
  } catch (thrown) {
    if (thrown instanceof Prepared) return thrown;
    throw thrown;
  }
  throw new TypeError("ctx.parallel: this method makes no outgoing call");
}

const lookup = (get: (name: string) => unknown): object => new Proxy({}, { get: (_, name) => (typeof name === "string" ? get(name) : undefined) });

function preparer(connect: Connect): ParallelCalls {
  const conn = lookup((group) => (name: string) => lookup((verb) => (...args: unknown[]) => prepareMethod((host) => {
    const connection = (connect(host) as unknown as Methods)[group]?.(name) as Methods | undefined;
    if (typeof connection?.[verb] !== "function" || (group === "sql" && !["query", "one", "exec"].includes(verb))) {
      throw new TypeError(`ctx.parallel cannot run conn.${group}(…).${verb}`);
    }
    return connection[verb](...args);
  })));
  const invoke = (service: Service | string, input?: unknown): Prepared => new Prepared(snapshot(serviceEntry({ service, input })));
  return { conn, invoke } as unknown as ParallelCalls;
}

function prepareAll(calls: readonly ServiceCall[] | ((p: ParallelCalls) => unknown), connect: Connect): Prepared[] {
  const usage = 'write ctx.parallel((p) => [p.conn.http("name").get("/path"), p.invoke("service", input)])';
  if (typeof calls !== "function") {
    return calls.map((call, i) => {
      if (call?.service === undefined) throw new TypeError(`ctx.parallel: entry ${i} names no service; for outgoing calls, ${usage}`);
      return new Prepared(serviceEntry(call));
    });
  }
  const list = calls(preparer(connect));
  if (!Array.isArray(list)) throw new TypeError(`ctx.parallel: the function must return an array and must not be async; ${usage}`);
  return Array.from(list, (call: unknown, i) => {
    if (call instanceof Prepared) return call;
    throw new TypeError(`ctx.parallel: entry ${i} was not prepared with the function's argument; ${usage}`);
  });
}

/** Implements `ctx.parallel`. */
export function parallel(host: Host, calls: readonly ServiceCall[] | ((p: ParallelCalls) => unknown), connect: Connect): unknown[] {
  const prepared = prepareAll(calls, connect);
  const entries = prepared.map((p) => p.entry);
  const results = host("parallel", { calls: entries }, finite(entries, "ctx.parallel")) as { ok: boolean; value?: unknown; error?: ServiceError }[];
  return results.map((r, i) => {
    if (r.ok) return { ok: true, value: prepared[i]!.finish(r.value) };
    const e = r.error as ServiceError;
    return { ok: false, error: new ServiceError(e.code, e.message, e.status !== undefined && e.status >= 400 && e.status <= 599 ? e.status : undefined, e.details) };
  });
}
