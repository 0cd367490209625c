import type { AmqpInfo, KafkaInfo } from "./brokers";
import type { Blob } from "./blob";
import type { HttpConnection } from "./connection";
import type { PgpInfo } from "./library/pgp";
import type { Operated } from "./operations";
import type { Parallel } from "./parallel";
import type { Service } from "./service";
import type { SqlConnection } from "./sqltypes";
import type { SecretRef } from "./secret";
import type { Cache, Dictionary, KeyValues, Lock, OnceOptions, Span, VariableValue } from "./state";
import type { ImapInfo } from "./mail";
import type { Metadata } from "./metadata";
import type { MqttInfo } from "./mqtt";
import type { Published, PublishOptions, TopicInfo } from "./topics";
import type { SignalOptions, SignalResult, WorkflowInfo, WorkflowResult, WorkflowRun } from "./workflow/types";

/** Who called: the security definition that matched and the name it gave. */
export interface User {
  /** Name of the security definition. */
  readonly security: string;
  /** The user, as the definition tells it. */
  readonly name: string;
  /** The claims of a JWT. */
  readonly claims?: { readonly [claim: string]: any };
}

/** The HTTP request behind a call. */
export interface HttpInfo {
  /** "GET", "POST" … */
  readonly method: string;
  /** The path as received, decoded. */
  readonly path: string;
  /** The path pattern of the channel. */
  readonly pattern: string;
  /** The path parameters, decoded. */
  readonly params: { readonly [name: string]: string };
  /** The query parameters, decoded; of a repeated one the first. */
  readonly query: { readonly [name: string]: string };
  /** The query parameters with all values. */
  readonly queryAll: { readonly [name: string]: readonly string[] };
  /** The headers without credentials; names are in lower case, several values are joined by ", ", cookies by "; ". */
  readonly headers: { readonly [name: string]: string };
  /** The client's address without its port. */
  readonly remote: string;
  /** The SOAP request, on a channel with `body: soap`. */
  readonly soap?: {
    /** Without a WSDL, the local name of the body element. */
    readonly operation: string;
    /** The SOAP action as sent by the client; it may be empty. */
    readonly action: string;
    readonly version: "1.1" | "1.2";
    /** The SOAP headers by local name, without WS-Security. */
    readonly headers: { readonly [name: string]: unknown };
    /** The MIME parts whose content is not in the input or the headers; absent if there are none. */
    readonly attachments?: readonly { readonly id: string; readonly blob: Blob }[];
  };
}

/** The message behind a call, such as a file. It may come again when a node dies: its id tells. */
export interface MessageInfo extends Metadata {
  /** The same at each delivery and attempt: write it into a unique column together with your work. */
  readonly id: string;
  /** The channel that took it. */
  readonly source: string;
  /** From 1. */
  readonly attempt: number;
  /** When the node took it. */
  readonly time: string;
  /** The file; its path is for `ctx.conn.file(…)`, as long as the call runs. */
  readonly file?: { readonly name: string; readonly path: string; readonly size: number; readonly modified: string };
  /** The position of the input in its file, on a channel with `file.batch`. */
  readonly batch?: BatchInfo;
  /** The result of the checks, on a file channel with `pgp.decrypt` or `pgp.verify`. */
  readonly pgp?: PgpInfo;
  /** How the message was published, on a topic channel. */
  readonly topic?: TopicInfo;
  /** The properties and headers, on an AMQP channel. */
  readonly amqp?: AmqpInfo;
  /** The position, key and headers, on a Kafka channel. */
  readonly kafka?: KafkaInfo;
  /** The row, on a SQL channel. */
  readonly sql?: SqlRowInfo;
  /** On an MQTT channel. Its messages get a new ID at each delivery. */
  readonly mqtt?: MqttInfo;
  /** On an IMAP channel. */
  readonly imap?: ImapInfo;
  /** On a channel with the transport websocket. */
  readonly websocket?: { readonly binary: boolean };
  /** In a step of a workflow. */
  readonly workflow?: WorkflowInfo;
}

/** The row that a message was read from. Binary values are hexadecimal. */
export interface SqlRowInfo {
  readonly table: string;
  readonly id: string;
  /** The ordering key, with `sql.key_column`. */
  readonly key?: string;
  /** With `sql.mode=position`. */
  readonly position?: string;
  /** The columns in `sql.columns`, if the body is in `sql.body_column`. */
  readonly row?: { readonly [column: string]: unknown };
}

/** One batch of a file. A batch can repeat; the message ID and `index` identify it. */
export interface BatchInfo {
  /** From 0. */
  readonly index: number;
  /** Whether no batch follows. */
  readonly last: boolean;
  /** The file in a zip archive that the records are from. */
  readonly entry?: string;
  /** The number of records rejected up to and including this batch, with `file.bad_records=reject`. */
  readonly rejected?: number;
  /** On the last batch, if records were rejected: the path of the rejects file in the channel's connection. */
  readonly rejects?: string;
}

/** The run of a job behind a call. It may come again when a node dies: `run` tells. */
export interface JobInfo {
  /** Name of the job. */
  readonly name: string;
  /** The same in each attempt: write it into a unique column together with your work. */
  readonly run: string;
  /** When it was to begin, RFC 3339 in UTC. */
  readonly planned: string;
  /** What planned it: the job's schedule, a person for a time that has passed, a person for now, or another job. */
  readonly origin: "schedule" | "backfill" | "hand" | "job";
  /** From 1. */
  readonly attempt: number;
}

/** What the channel's answer looks like beyond its JSON. */
export interface Reply {
  /** HTTP status, 200 to 599. */
  status?: number;
  /** Headers added to the answer. */
  headers?: { [name: string]: string };
  /** The type of `text`, `base64` or `blob`; a text is written in its `charset`. */
  contentType?: string;
  /** Sent in place of the JSON. */
  text?: string;
  /** Bytes sent as they are in place of the JSON. */
  base64?: string;
  /** Streamed instead of the JSON. Its type and name are the defaults of `contentType` and `filename`. */
  blob?: Blob;
  /** Offers the body as a download with this file name. */
  filename?: string;
  /** Lets a browser display the body instead of saving it. Do not use it for content from untrusted users. */
  inline?: boolean;
}

/** Fields of a log line: anything that encodes to JSON. Put no secrets into them. */
export type LogFields = { [name: string]: unknown };

/** Writes lines to the node's log, under the service and the request's cid. */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
}

/** The outgoing connections, by the names that the administrator gave them. */
export interface Connections extends Operated {
  /** The outgoing HTTP connection of that name. */
  http(name: string): HttpConnection;
  /** The outgoing SQL connection of that name. */
  sql(name: string): SqlConnection;
}

/**
 * The services that may be invoked by name with types. Declare the services of
 * other packages into it:
 *
 * ```ts
 * declare module "@signalbox/sdk" {
 *   interface Services { "fx.rate": { input: { currency: string }; output: { rate: string } } }
 * }
 * ```
 */
export interface Services {}

/** The settings of signalbox.yaml. Declare your own into it, as with {@link Services}. */
export interface Settings {
  readonly [name: string]: any;
}

type NamedInput<N> = N extends keyof Services ? (Services[N] extends { input: infer I } ? I : any) : any;
type NamedOutput<N> = N extends keyof Services ? (Services[N] extends { output: infer O } ? O : any) : any;

/** The arguments that hand over an input: none are needed where nothing, or null, is one. */
type InputArgs<I> = undefined extends I ? [input?: I] : null extends I ? [input?: I] : [input: I];

/** A name that {@link Services} does not declare. */
type Undeclared<N extends string> = N extends keyof Services ? never : N;

/** What a service, or the service of a name, takes. */
export type TargetInput<S> = S extends Service<any, any, infer G> ? G : NamedInput<S>;

/** What a service, or the service of a name, answers. */
export type TargetOutput<S> = S extends Service<any, infer O, any> ? O : NamedOutput<S>;

/**
 * One call, as a handler sees it. Calls through it wait for their result, so
 * code is written straight on; all of them share the call's deadline.
 */
export interface Ctx extends Parallel {
  /** Correlation id: the same for the whole tree of calls, in every log line and answer. */
  readonly cid: string;
  /** Name of the service that runs. */
  readonly service: string;
  /** What called: "http", "file", "scheduler", "admin", "invoke", "test" … */
  readonly channel: string;
  /** Who called; null when nobody signed in. */
  readonly user: User | null;
  /** The HTTP request; null unless an HTTP channel called. */
  readonly http: HttpInfo | null;
  /** The message; null unless a channel called that takes files. */
  readonly message: MessageInfo | null;
  /** The run of a job; null unless the scheduler called. */
  readonly job: JobInfo | null;
  /** The settings in the package's signalbox.yaml. */
  readonly settings: Settings;
  /** Outgoing connections. */
  readonly conn: Connections;
  /** The node's log. */
  readonly log: Log;

  /** The key/value store that all services share. */
  readonly kv: KeyValues;

  /** The cache of that name. */
  cache(name: string): Cache;

  /** The dictionary of that name. */
  dictionary(name: string): Dictionary;

  /**
   * The current value of one of the cluster's variables. `T` declares its type and is not checked. A variable that does
   * not exist is an error with the code "variable.not_found".
   */
  variable<T extends VariableValue = string>(name: string): T;
  /** The value of a readable secret that is granted to this package. Otherwise it throws "secret.not_found" or "secret.denied". */
  secret(name: string): string;
  /** Names a secret as the key of `hmac`, or in the `secrets` of an HTTP request. The secret need not be readable. */
  secretRef(name: string): SecretRef;

  /**
   * Takes a lock of the whole cluster, and waits for it as long as `wait` says (10s). It is given back when the call ends,
   * however it does. One that another call has all the time is an error with the code "lock.held".
   */
  lock(name: string, options?: { wait?: Span }): Lock;

  /**
   * Does work one time a key, whoever asks for it and how often: who comes later gets the answer of then. Work that throws
   * may run again only if it cannot have changed another system; otherwise later calls get the error "once.lost".
   * The call that runs the work gets its result unchanged; later calls get it as it is stored in JSON.
   */
  once<T>(key: string, work: () => T, options?: OnceOptions): T;

  /**
   * Stores a message, as JSON of at most 4 MiB, for every subscription of a topic. It is durable when the call returns.
   * After the errors "topic.full", "topic.no_subscription" and "topic.unavailable" nothing was stored. After
   * "topic.outcome_unknown" it may have been; publish again with the same id.
   */
  publish(topic: string, body: unknown, options?: PublishOptions): Published;

  /**
   * Stores a signal for the run with this ID, until a `w.wait` consumes it. A repeated `options.id` is ignored. Throws
   * "workflow.not_found", which can be retried, if the run has not started and its workflow declares no signals,
   * "workflow.finished" if it has ended, and "workflow.conflict" if its question no longer accepts a response.
   */
  signal(workflow: Service | string, id: string | number | bigint, name: string, data?: unknown, options?: SignalOptions): SignalResult;

  /** Returns the progress of a run, or null if it has not started or retention has deleted it. */
  workflow<W extends Service | string>(workflow: W, id: string | number | bigint): WorkflowRun<WorkflowResult<W>> | null;

  /**
   * Adds a business key, such as an order number, by which users can find the current message. Messages that are published
   * afterwards inherit it. An empty value is ignored. A message can have 2,000 keys, with values of 200 bytes; other keys are
   * dropped and reported with the message.
   */
  track(name: string, value: string | number | bigint | null | undefined): void;

  /** Milliseconds until the deadline; null when there is none. */
  remaining(): number | null;

  /** Calls another service in the versions that this call started with; throws its ServiceError. */
  invoke<I, O, G>(service: Service<I, O, G>, input: NoInfer<G>): O;
  /** Calls another service by a name that {@link Services} declares. */
  invoke<N extends keyof Services & string>(name: N, ...input: InputArgs<NamedInput<N>>): NamedOutput<N>;
  /**
   * Calls another service by any other name. With a type argument, which promises
   * what the service answers, the input is not checked whatever the name.
   */
  invoke<T = any, N extends string = string>(name: Undeclared<N>, input?: unknown): T;

  /**
   * Sets status and headers of the channel's answer and, with text, base64 or blob,
   * its body. `return ctx.respond({…})` when there is nothing else to return.
   */
  respond(reply: Reply): any;
}
