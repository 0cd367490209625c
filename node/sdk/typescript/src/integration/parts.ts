// The built-in sources, steps and targets. The node implements them, and their functions forward to it.
import type { Ctx } from "@signalbox/sdk";
import { define } from "./bridge";
import { data, Description, type Form, listOf, method, mirror, options as optionsWith, plain, predicate, queueForm } from "./describe";
import type { ColumnNotation, DownloadOptions, LookupOptions, MessageOptions, PagesOptions, QueryOptions, Selection } from "./sourceoptions";
import type {
  BrokerOptions, FileOptions, Hl7TargetOptions, HttpTargetOptions, MailOptions, Queue, QueueOptions, RequestTargetOptions, TableOptions,
} from "./targetoptions";
import type { ChangedOptions, ChangedStep, Data, Integration, Meta, Source, Step, Target, Writer } from "./types";

/** Builds a part. Arguments without a form are data. */
const build = (kind: string, args: unknown[], ...forms: Form[]): Data => define(kind, (definition) => {
  const description = new Description(definition);
  return args.map((_, i) => description.of(args, i, forms[i] ?? data));
});

const selection = { only: predicate, onlyFiles: predicate };

/** Reads the input: a blob, text, or what the channel has parsed. It fails if the input contradicts `notations` or `parts`. */
export const message = (options: MessageOptions & Selection = {}, notations?: readonly ColumnNotation[], parts: readonly ColumnNotation[] = []): Source =>
  build("message", [options, notations, parts], optionsWith(selection));

/** Reads the archives of a message. All are verified before the first file is returned. */
export const unpack = (options: MessageOptions & Selection = {}): Source => build("unpack", [options], optionsWith(selection));

/** Reads the response to a GET request. */
export const download = (options: DownloadOptions, notations?: readonly ColumnNotation[], parts?: readonly ColumnNotation[]): Source =>
  build("download", [options, notations, parts], optionsWith({ ...selection, params: method }));

/** Reads the records of a GET request, from all its pages. */
export const pages = (options: PagesOptions): Source => build("pages", [options], optionsWith({ params: method }));

/** Reads the rows of a SQL query. */
export const query = (options: QueryOptions): Source => build("query", [options], optionsWith({ params: method }));

/** Skips the records for which `test` is false. */
export const filter = (test: (record: Data, meta: Meta, ctx: Ctx) => boolean): Step => build("filter", [test], predicate);

/** Adds a field to the record, or to each element of one of its lists. */
export const compute = (name: string, value: (record: Data, meta: Meta, ctx: Ctx, item: Data) => unknown, each?: readonly (string | 0)[]): Step =>
  build("compute", [name, value, each], data, plain);

/** Adds the matching row as `field`. With `each` and `onMissing: "skip"`, one element without a match skips the record. */
export const lookup = (field: string, options: LookupOptions): Step => build("lookup", [field, options], data, optionsWith({ params: method }));

/** Skips each record that equals the last delivered one with its key. */
export const changed = (comparison: ChangedOptions): ChangedStep => ({ comparison, start: () => (record) => record });

/**
 * Lets a mapping accept a large group. It must return at most one result, whose content has the mapped `$rows`.
 * `requireValues` checks a whole group, so it cannot be a part of the mapping; a large group does not need it.
 */
export const inParts = (map: Target["map"], requireValues?: (record: Data) => void): Target["map"] => build("inParts", [map, requireValues], method, predicate);

/** Writes rows that have every column, with null for NULL; see also `retain` and `optional`. In the mode replace, a result is `{ key, rows }`. */
export const toTable = (options: TableOptions): Writer => build("toTable", [options], optionsWith({ mirror: optionsWith(mirror) }));

/** Sends each result, `{ params, query, headers, json | blob }`, as a request with an Idempotency-Key. */
export const toHttp = (options: HttpTargetOptions): Writer =>
  build("toHttp", [options, options.successWhen?.toString()], optionsWith({ successWhen: predicate }));

/** Calls a SOAP operation with each result as its body. */
export const toSoap = (options: RequestTargetOptions & { operation: string }): Writer =>
  build("toSoap", [options, options.successWhen?.toString()], optionsWith({ successWhen: predicate }));

/** Writes files atomically. An existing file with the same content counts as written. */
export const toFile = (options: FileOptions): Writer => build("toFile", [options], optionsWith({ name: method }));

/** Sends one mail per attachment or table, or per result if there is neither. A retry has the same Message-ID. */
export const toMail = (options: MailOptions): Writer => build("toMail", [options], optionsWith({ envelope: method, attachment: optionsWith({ name: method }) }));

/** Sends each result, a parsed message, and waits for its acknowledgement. An empty MSH-10 is derived from the idempotency key. */
export const toHl7 = (options: Hl7TargetOptions): Writer => build("toHl7", [options]);

/** Publishes each result, `{ topic, key, json }`. Except in MQTT, the idempotency key identifies the message. */
export const toBroker = (options: BrokerOptions): Writer => build("toBroker", [options]);

/** Stores each result in a queue. It is checked and previewed as without one. */
export const toQueue = (options: QueueOptions): Writer => build("toQueue", [options], queueForm);

/** An expression of integration.yaml. `record` and `item` are undefined in one that runs once per run. */
export type Expression = (record: Data, item: Data, meta: Meta) => unknown;

/** Returns the parts of a model that the node compiles. An import of integration.yaml calls it. */
export const compiled = (description: string, expressions: readonly Expression[] = []): { integration: Integration; queues: Queue[] } =>
  build("compiled", [description, expressions], data, listOf(plain));
