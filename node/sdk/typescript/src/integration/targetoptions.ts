// The options of the built-in targets. Their Go packages decode them by these names.
import type { Ctx, Hl7Message } from "@signalbox/sdk";
import type { ExecManyOptions } from "../sql";
import type { Data, Meta, Writer } from "./types";

/** A table of an outgoing SQL connection. */
export interface TableName {
  connection: string;
  driver: string;
  schema?: string;
  table: string;
}

/** A mapped column. */
export interface TableColumn {
  name: string;
  /** SQL in which ? is the value. */
  cast?: string;
  /** Null leaves the stored value unchanged. */
  retain?: boolean;
  /** Undefined leaves the stored value unchanged, and null erases it. */
  optional?: boolean;
  /** The type for which its values are converted. A run fails if the actual type could change them. */
  assumed?: string;
  /** The value is the time of the node's clock, whose precision the column may reduce. */
  clock?: boolean;
  /** The type and NOT NULL constraint in a new table. */
  declared?: string;
  required?: boolean;
  /** With `create`, a run adds the column to an existing table that lacks it. */
  add?: boolean;
}

/** The precision of a column's actual type. */
export type ColumnLimit = Omit<NonNullable<ExecManyOptions["limits"]>[number], "parameter">;

export type KeysOf = (record: Data, meta: Meta, ctx: Ctx) => Data[];

/** The settings of the mode mirror. */
export interface MirrorOptions {
  /** The percentage of the rows that a run removes without a confirmation. */
  maxRemoved?: number;
  /** Returns the key columns of a record's rows, regardless of the target's condition. */
  keys: KeysOf;
  /** The number of steps that a record must have passed for `keys`. */
  steps?: number;
  /** Like `keys`, with the target's condition. */
  selectedKeys?: KeysOf;
}

/** The settings of a table target. */
export interface TableOptions extends TableName {
  /** By column, the notation of unconverted text that a database would misread. */
  notations?: Record<string, ColumnLimit["notation"]>;
  mode: "insert" | "upsert" | "update" | "replace" | "mirror";
  /** Required in the mode mirror. */
  mirror?: MirrorOptions;
  key?: readonly string[];
  create?: boolean;
  columns: readonly TableColumn[];
}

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

/** What a message gets when it is written. In the result, it would change the IDs that runs have stored. */
export interface Hl7Completion {
  /** The segments whose first field numbers their occurrences. */
  setIDs?: readonly string[];
  /** An empty MSH-18 names the character set, unless the message is ASCII. */
  declareCharset?: boolean;
}

/** The settings of an HL7 target. */
export interface Hl7TargetOptions extends Hl7Completion {
  connection: string;
  /** With `wait`, a message without an acknowledgement is an unknown outcome, and is not repeated. */
  onNoAck?: "retry" | "wait";
}

/** What does not depend on the record. */
export interface Hl7PatchOptions {
  /** The starting message, instead of the record. */
  example?: Hl7Message;
  /** The names of the segments to remove. */
  drop?: readonly string[];
  /** Fields to empty, in every occurrence and repetition that their path does not exclude. */
  clear?: readonly string[];
}

/** The settings of a file or an attachment. */
export interface Output extends Hl7Completion {
  format: "csv" | "xlsx" | "json" | "jsonl" | "xml" | "hl7" | "bytes";
  /** Selects one file per run, whose results are its rows. Otherwise each result is a file, `{ name, content }`. */
  name?: (meta: Meta, ctx: Ctx) => string;
  /** Of csv and xlsx. By default, the fields of the rows. */
  columns?: readonly { name: string; type?: "number" | "date" }[];
  delimiter?: string;
  /** Of csv: who reads the file. An attachment is for a spreadsheet by default. A file without it is exact, and rejects formulas. */
  for?: "program" | "spreadsheet";
  header?: boolean;
  lineEnd?: "lf" | "crlf";
  charset?: string;
  sheet?: string;
  root?: string;
  ifExists?: "fail" | "replace" | "rename";
  pgp?: { encrypt?: readonly string[]; sign?: string; armor?: boolean };
}

/** The settings of a file target. */
export interface FileOptions extends Output {
  connection: string;
  /** Another target replaces files, possibly in the same folder, so this one must reserve its names. */
  reserve?: boolean;
}

/** The settings of a table in a mail. */
export interface MailTable {
  /** By default, the fields of the rows. */
  columns?: readonly string[];
}

/** A mail without its attachment. Each recipient is one address; empty ones are omitted. */
export interface Envelope {
  to: readonly string[];
  cc?: readonly string[];
  subject: string;
  text?: string;
  /** The text below a table. */
  footer?: string;
}

/** The settings of a mail target. */
export interface MailOptions {
  connection: string;
  attachment?: Output;
  /** Shows the rows in the body, instead of attaching them. */
  table?: MailTable;
  /** For an attachment or a table per run. Otherwise each result has the fields of an Envelope. */
  envelope?: (meta: Meta, ctx: Ctx) => Envelope;
}

/** The settings of a publish target. */
export interface BrokerOptions {
  broker: "topic" | "amqp" | "kafka" | "mqtt";
  connection?: string;
  exchange?: string;
}

/** What both ends of a queue know. Its messages are `{ [kind]: result }`, with `remembered` after the step `changed`. */
export interface QueueOptions {
  /** Of its topic and its service. */
  name: string;
  /** Of the target, such as hl7. */
  kind: string;
  /** It must deliver one result at a time. */
  writer: Writer;
}

/** The delivering end of a queue. */
export interface Queue extends QueueOptions {
  /** With `stop`, later messages wait until a rejected one is resent or discarded. */
  onReject?: "continue" | "stop";
  /** Names the connection for the flow map, for promotion and for rate limits. It is not called. */
  uses?: (ctx: Ctx) => unknown;
}
