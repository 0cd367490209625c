import { type Blob, blobs } from "../blob";
import { CallContext } from "../call";
import type { HttpRequest } from "../connection";
import type { Ctx, HttpInfo, JobInfo, LogFields, MessageInfo, Reply, User } from "../context";
import { ServiceError } from "../error";
import { type Host, nodeHost, useHost } from "../host";
import { parseExact } from "../number";
import { renamed } from "../operated";
import { type Operated, operations as operatedNames } from "../operations";
import { nextRejection, throwUnhandled } from "../rejections";
import { pendingTransactions, unsettledTransaction } from "../sql";
import { declarations, isService, type Service } from "../service";
import { readsStored, resultText, storable, withResponses } from "../stored";
import { runId, workflows } from "../workflow/declare";
import { parallelFake } from "./parallel";
import { type FakeRun, readRun, recordStart, type SentSignal, signalFake, type StartedRun } from "./runs";
import { insertSecrets, type SecretFakes, secretOps } from "./secrets";
import { type SqlFake, sqlFakes } from "./sql";
import type { TestDatabase } from "./sqlite";
import { type Effects, type StateFakes, stateOps } from "./state";
import { copy, missing } from "./support";
import { type Publication, publishFake } from "./topics";

/** The answer of a faked system; status 200 when left out. */
export interface HttpAnswer {
  status?: number;
  headers?: { [name: string]: string };
  json?: unknown;
  text?: string;
  base64?: string;
  blob?: Blob;
}

/** Stands for the system behind an outgoing HTTP connection. */
export type HttpFake = (request: HttpRequest) => HttpAnswer;

/** Stand for the systems behind other outgoing connections, by name: a function for each method that the handler uses. */
export type OperatedFakes = {
  [Group in keyof Operated]?: { [connection: string]: Partial<Omit<ReturnType<Operated[Group]>, "ping">> };
};

/** What a fake context knows and answers. Everything that is not given is refused with a message that says so. */
export interface Fakes extends StateFakes {
  cid?: string;
  service?: string;
  channel?: string;
  user?: User | null;
  /** The request behind the call; parts that are left out are empty. */
  http?: Partial<HttpInfo>;
  /** The message behind the call; what is left out is that of a first attempt. */
  message?: Partial<MessageInfo>;
  /** The run of a job behind the call; what is left out is that of a first attempt. */
  job?: Partial<JobInfo>;
  settings?: { [name: string]: unknown };
  /** The values of secrets by name. All of them are readable. `hmac` uses those of the latest context that has any. */
  secrets?: SecretFakes;
  /** Milliseconds until the deadline. */
  remaining?: number | null;
  /** Other services, by name: a function of the input, or the service itself. */
  invoke?: { [service: string]: Service | ((input: any) => unknown) };
  /** The runs that `ctx.workflow` finds. */
  runs?: readonly FakeRun[];
  /** Outgoing connections, by name. */
  conn?: { http?: { [connection: string]: HttpFake }; sql?: { [connection: string]: SqlFake | TestDatabase } } & OperatedFakes;
  /** Any host operation, by name, also those of the library until the test ends: `"date.now": () => "2026-03-29T00:00:00Z"`. */
  host?: { [op: string]: (args: any) => unknown };
}

/** One effect of a handler, in the order in which they happened. */
export interface HostCall {
  readonly op: string;
  readonly args: any;
}

/** One line that a handler logged. */
export interface LogLine {
  readonly level: string;
  readonly message: string;
  readonly fields?: LogFields;
}

/** A context for handlers in tests. */
export interface FakeCtx extends Ctx {
  /** Every host operation that the handler ran. */
  readonly calls: readonly HostCall[];
  /** Every line that the handler logged. */
  readonly logs: readonly LogLine[];
  /** Every message that the handler published, without duplicates. */
  readonly published: readonly Publication[];
  /** Every run of a workflow that the handler started. The runs do not execute; see `runWorkflow`. */
  readonly started: readonly StartedRun[];
  /** Every signal that the handler sent, without duplicates. */
  readonly signals: readonly SentSignal[];
  /** The values of each business key that the handler tracked, as text and without duplicates. */
  readonly keys: { readonly [name: string]: readonly string[] };
  /** What the handler gave to `respond`; null when nothing. */
  readonly reply: Reply | null;
}

/** Waits for an async answer: nothing in a test needs more than its promise jobs to be run. */
function settle(value: any): any {
  if (typeof value?.then !== "function") return value;
  let outcome: { value?: unknown; error?: unknown; failed: boolean } | undefined;
  value.then((v: unknown) => { outcome = { value: v, failed: false }; }, (error: unknown) => { outcome = { error, failed: true }; });
  nodeHost("test.drain", {});
  if (outcome === undefined) throw new Error("the handler's promise never settles");
  if (outcome.failed) throw outcome.error;
  return outcome.value;
}

const emptyRequest: HttpInfo = { method: "GET", path: "/", pattern: "/", params: {}, query: {}, queryAll: {}, headers: {}, remote: "127.0.0.1" };

const firstMessage: MessageInfo = { id: "test-0001", source: "test", attempt: 1, time: "2026-01-01T00:00:00Z" };

const firstRun: JobInfo = { name: "test", run: "test-0001", planned: "2026-01-01T00:00:00Z", origin: "schedule", attempt: 1 };

/** What a handler passed to `respond`, `publish`, `signal` and `track`, and its effects. */
interface Said {
  keys: Map<string, Set<string>>;
  published: Publication[];
  signals: SentSignal[];
  effects: Effects;
  reply: Reply | null;
  bodyMissing?: boolean | undefined;
}

/** Gives a faked response the form that the request asked for with `as`. */
function inForm(answer: HttpAnswer, as: HttpRequest["as"]): HttpAnswer {
  if (as === undefined || answer[as] !== undefined) return answer;
  const { json, text, base64, blob, ...head } = answer;
  const type = answer.headers?.["content-type"] ?? (json === undefined ? "" : "application/json");
  const body = blob ?? blobs.from(base64 === undefined ? text ?? JSON.stringify(json) ?? "" : { base64 }, { type });
  return { ...head, [as]: as === "blob" ? body : blobs[as](body) };
}

/** One attempt of a workflow's step. */
export interface StepCall {
  service: string;
  input: unknown;
  message: MessageInfo;
}

/** The implementation of `FakeCtx`. */
export class FakeContext extends CallContext implements FakeCtx {
  readonly calls: HostCall[];
  readonly logs: LogLine[];
  readonly started: StartedRun[];
  readonly signals: SentSignal[];
  readonly #said: Said;
  readonly #services: Fakes["invoke"];

  constructor(fakes: Fakes) {
    const calls: HostCall[] = [];
    const logs: LogLine[] = [];
    const said: Said = { reply: null, published: [], signals: [], keys: new Map(), effects: { seen: 0, watched: false } };
    const run = operations(fakes, logs, said, () => this);
    super(fakes.cid ?? "test-0001", fakes.service ?? "test", fakes.channel ?? "test", (op, given, check) => {
      check?.();
      const args = copy(given);
      if (!op.startsWith("call.")) calls.push({ op, args });
      return run(op, args);
    });
    this.calls = calls;
    this.logs = logs;
    this.started = [];
    this.signals = said.signals;
    this.#services = fakes.invoke;
    this.#said = said;
  }

  /** Returns the outcome of a step. An error other than a ServiceError fails the test. */
  callStep({ service, input, message }: StepCall): object {
    const target = this.#services?.[service];
    const host = CallContext.hostOf(this);
    const ctx = new CallContext(this.cid, service, "workflow", (op, args, check) => (op === "call.message" ? message : host(op, args, check)));
    const { effects } = this.#said;
    const before = effects.seen;
    const earlierReply = this.reply;
    effects.watched = true;
    try {
      const result: unknown = isService(target) && !workflows.has(target) ? call(target, input, ctx) : this.invoke(service, input);
      const status = this.reply === earlierReply ? undefined : this.reply?.status;
      return { result: storable(result, `the result of ${service}`), status, effect: effects.seen > before };
    } catch (e) {
      if (!(e instanceof ServiceError)) throw e;
      return { error: { code: e.code, message: e.message, status: e.status, details: e.details }, effect: effects.seen > before };
    }
  }

  /** Returns the workflow with a name, or undefined if the test has another fake for it or there is none. */
  findWorkflow(name: string): Service | undefined {
    const target = this.#services?.[name] ?? declarations().findLast((s) => s.name === name && workflows.has(s));
    return isService(target) && workflows.has(target) ? target : undefined;
  }

  get reply(): Reply | null {
    return this.#said.reply;
  }

  get published(): readonly Publication[] {
    return this.#said.published;
  }

  get keys(): FakeCtx["keys"] {
    return Object.fromEntries([...this.#said.keys].map(([name, values]) => [name, [...values]]));
  }

  get bodyMissing(): boolean {
    return this.#said.bodyMissing === true;
  }
}

/** How the fakes of connections answer the operations that are their methods. */
function operatedFakes(fakes: Fakes): { [op: string]: (args: any) => unknown } {
  const table: { [op: string]: (args: any) => unknown } = {};
  for (const [op, names] of Object.entries(operatedNames)) {
    const [group = "", verb = ""] = op.split(".");
    table[op] = ({ connection, ...args }) => {
      const conn = fakes.conn as { [group: string]: { [connection: string]: { [verb: string]: (args: unknown) => unknown } } } | undefined;
      const fake = conn?.[group]?.[connection]?.[verb];
      if (fake === undefined) missing(`${verb} of the connection ${connection}`, `conn: { ${group}: { "${connection}": { ${verb}: … } } }`);
      return copy(renamed(fake(renamed(args, names.args, false)), names.result, true));
    };
  }
  return table;
}

/** Runs a faked operation and, for ctx.once, has the node's own rules say whether it may have changed another system. */
function watch(effects: Effects, op: string, args: unknown, run: () => unknown): unknown {
  if (!effects.watched) return run();
  const count = (outcome: object): void => {
    if (nodeHost("test.effect", { op, ...outcome }) === true) effects.seen++;
  };
  const request = /^(http|sql|redis)\./.test(op) ? args : undefined;
  let result: unknown;
  try {
    result = run();
  } catch (e) {
    count({ args: request, error: e instanceof ServiceError ? { code: e.code, status: e.status, details: e.details } : { code: "internal" } });
    throw e;
  }
  count({ args: request, result: { status: (result as HttpAnswer | null | undefined)?.status } });
  return result;
}

/** How a fake context answers each operation. */
function operations(fakes: Fakes, logs: LogLine[], said: Said, self: () => FakeCtx): Host {
  const { effects } = said;
  let depth = 0;
  const invoke = (name: string, input: unknown): unknown => {
    const target = fakes.invoke?.[name] ?? declarations().find((s) => s.name === name && workflows.has(s));
    if (target === undefined) missing(`the service ${name}`, `invoke: { "${name}": … }`);
    if (isService(target) && workflows.has(target)) return watch(effects, "workflow.start", {}, () => call(target, input, self()));
    depth++;
    try {
      return watch(effects, "invoke", {}, () => parseExact(resultText(settle(isService(target) ? target.def.handle(self(), input) : target(input)))));
    } finally {
      depth--;
    }
  };
  const table: { [op: string]: (args: any) => unknown } = {
    "call.user": () => fakes.user ?? null,
    "call.http": () => (fakes.http === undefined ? null : { ...emptyRequest, ...fakes.http }),
    "call.message": () => (fakes.message === undefined ? null : { ...firstMessage, ...fakes.message }),
    "call.job": () => (fakes.job === undefined ? null : { ...firstRun, ...fakes.job }),
    "call.settings": () => copy(fakes.settings ?? {}),
    remaining: () => (fakes.remaining === undefined ? 30_000 : fakes.remaining),
    log: (line: LogLine) => { logs.push(line); },
    track: (key: object) => {
      for (const { name, value } of nodeHost("test.track", key) as { name: string; value: string }[]) said.keys.set(name, (said.keys.get(name) ?? new Set<string>()).add(value));
    },
    respond: ({ content_type, body_missing, ...reply }: Reply & { content_type?: string; body_missing?: boolean }) => {
      said.bodyMissing = body_missing;
      said.reply = content_type === undefined ? reply : { ...reply, contentType: content_type };
    },
    invoke: (a: { service: string; input?: unknown }) => invoke(a.service, a.input ?? null),
    parallel: parallelFake(invoke, (op, args) => run(op, args)),
    "http.request": (request: object) => {
      const { connection, content_type, timeout_ms, ...rest } = insertSecrets(request, fakes.secrets);
      const fake = fakes.conn?.http?.[connection];
      if (fake === undefined) missing(`the HTTP connection ${connection}`, `conn: { http: { "${connection}": … } }`);
      const answer = fake({ ...rest, ...(content_type && { contentType: content_type }), ...(timeout_ms && { timeoutMs: timeout_ms }) });
      return copy({ status: 200, headers: {}, ...inForm(answer, (rest as HttpRequest).as) });
    },
    "topic.publish": publishFake(said.published),
    "workflow.signal": signalFake(said.signals, fakes.runs),
    "workflow.read": (wanted: { workflow: string; run: string }) => copy(readRun(wanted, fakes.runs ?? [], self().started)),
    ...sqlFakes(fakes, effects, () => depth),
    ...operatedFakes(fakes),
    ...stateOps(fakes, effects),
    ...secretOps(fakes.secrets),
    ...fakes.host,
  };
  const run: Host = (op, args) => {
    const fake = table[op];
    if (fake === undefined) missing(`the operation ${op}`, `host: { "${op}": … }`);
    const result = watch(effects, op, args, () => fake(args)) ?? null;
    return readsStored(op) ? withResponses(result) : result;
  };
  return run;
}

/**
 * A context whose every effect is faked:
 *
 * ```ts
 * const ctx = fakeCtx({ invoke: { "fx.rate": () => ({ rate: "4.25" }) } });
 * expect(accept.def.handle(ctx, order)).toEqual({ total: "39.80" });
 * ```
 */
export function fakeCtx(fakes: Fakes = {}): FakeCtx {
  const overridden = fakes.secrets === undefined ? fakes.host : { ...secretOps(fakes.secrets), ...fakes.host };
  if (overridden !== undefined) useHost((op, args, check) => (op in overridden ? overridden[op]!(copy(args)) : nodeHost(op, args, check)));
  return new FakeContext(fakes);
}

/** Validates an input as the node does, and returns it with its defaults. */
export const checkedInput = ({ name, def }: Service, input: unknown): unknown =>
  nodeHost("test.check", { service: name, schema: def.input?.json ?? null, value: input ?? null, side: "input" });

/**
 * Calls a service as the node does: checks the input against its schema, fills
 * in defaults, runs the handler, checks the answer. It waits for async handlers, and
 * throws the reason of a promise rejection that the handler leaves unhandled.
 */
export function call<I, O, G>(service: Service<I, O, G>, input: NoInfer<G>, ctx: Ctx = fakeCtx({ service: service.name })): O {
  const { name, def } = service;
  const checked = checkedInput(service, input);
  const workflow = workflows.get(service);
  if (workflow !== undefined && ctx instanceof FakeContext) {
    const id = runId(workflow, storable(checked, "the workflow's input")) ?? `${ctx.cid}-${ctx.started.length + 1}`;
    return recordStart(ctx.started, { workflow: name, id, input: checked }) as O;
  }
  const from = nextRejection();
  const transactions = pendingTransactions();
  const answer: unknown = settle(def.handle(ctx, checked as I));
  nodeHost("test.drain", {});
  throwUnhandled(from, nextRejection());
  if (pendingTransactions() > transactions) throw unsettledTransaction();
  if (resultText(answer) === "null" && ctx instanceof FakeContext && ctx.bodyMissing) throw new ServiceError("invalid_output", "respond was given an undefined body", 500);
  return nodeHost("test.check", { service: name, schema: def.output?.json ?? null, value: answer ?? null, side: "output" }) as O;
}
