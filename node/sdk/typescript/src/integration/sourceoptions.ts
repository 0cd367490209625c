// The options of the built-in sources and steps. Their Go packages decode them by these names.
import type { Ctx } from "@signalbox/sdk";
import type { TableName } from "./targetoptions";
import type { Data, Meta, Statement } from "./types";

/** How a message is split into records. The settings are those of `source` in integration.yaml. */
export interface MessageOptions {
  format?: string;
  /** The names that lead to the list of records. */
  records?: readonly string[];
  /** Text input is the content in base64, as from a channel with body=binary. */
  base64?: boolean;
  attachments?: string;
  delimiter?: string;
  charset?: string;
  sheet?: string;
  columns?: string;
  entries?: string;
  entryCharset?: string;
  /** The name of a file reaches a step or a target, so that of a zip entry must be certain. */
  usesFileName?: boolean;
  quote?: string;
  bytePositions?: boolean;
  recordLength?: number;
  minRecords?: number;
  /** HL7 messages have their layout, so that they can be forwarded byte for byte. */
  exactHl7?: boolean;
  noHeader?: boolean;
  skip?: number;
  skipLast?: number;
  /** The text with which the first line below the table starts. */
  footer?: string;
  decimal?: string;
  /** The columns that a table must have. */
  expect?: readonly string[];
}

/** The leading filters that use only metadata. They also remain steps, so a preview shows the records that they skip. */
export interface Selection {
  only?: ((meta: Meta) => boolean) | undefined;
  /** Uses the name of a file or an attachment. */
  onlyFiles?: ((meta: Meta) => boolean) | undefined;
}

/** What the function split or substring selects. */
export interface TextPart {
  position: number;
  split?: boolean;
  separator?: string;
  length?: number;
}

/** A field of the source that is read as a number or date. */
export interface ColumnNotation {
  path: readonly string[];
  /** point, comma, plain, unknown or a date pattern. */
  read: string;
  /** How its text is changed before it is read. */
  edits?: readonly { part?: TextPart; old?: string; new?: string; before?: string; after?: string }[];
}

/** The settings of a request whose response is a file. */
export interface DownloadOptions extends MessageOptions, Selection {
  connection: string;
  path?: string;
  params?: (meta: Meta, ctx: Ctx) => Data;
  /** Accepts a response that may be incomplete. */
  allowPartial?: boolean;
  /** Of the names under which targets store the file unchanged. Its content must fit them. */
  extensions?: readonly string[];
  /** For the editor: the only record describes the response, and has its start. */
  probe?: boolean;
}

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

/** How to request the next page. */
export interface Paging {
  style: "page" | "offset" | "cursor" | "url" | "link";
  /** Defaults to the name of the style. */
  param?: string;
  start?: number;
  next?: ResponsePath;
  sizeParam?: string;
  size?: number;
  maxPages?: number;
}

/** The settings of a request source. */
export interface PagesOptions extends GetOptions {
  params?: (meta: Meta, ctx: Ctx) => Data;
  paging?: Paging;
  notations?: readonly ColumnNotation[];
}

/** The settings of a query source. */
export interface QueryOptions {
  connection: string;
  sql: string;
  params?: (meta: Meta, ctx: Ctx) => Data;
  notations?: readonly ColumnNotation[];
  /** The columns that are read with a decimal comma. The numeric ones arrive as numbers, to which it does not apply. */
  numbers?: readonly string[];
}

/** The table of a lookup. Without `columns`, all are read. */
export type LookupTable = TableName & { columns?: readonly string[] };

/** The settings of a lookup, with one of table, query and request. */
export interface LookupOptions {
  table?: LookupTable;
  query?: Statement;
  request?: GetOptions;
  /** For a table, the values to match by column name. */
  params: (record: Data, meta: Meta, ctx: Ctx, item: Data) => Data;
  /** The fields that are used. Except in a preview, the others are dropped to save memory. */
  fields?: readonly string[];
  onMissing?: "reject" | "skip" | "empty";
  onSeveral?: "reject" | "first";
  each?: readonly (string | 0)[];
  /** The fields of the row that are read in a notation of their own. */
  notations?: readonly ColumnNotation[];
}

/** A field whose values the node normalizes before it compares them. */
export interface ComparedField {
  /** Within the record, or within the value of a field that `compare` lists. 0 stands for every element of a list. */
  path?: readonly (string | 0)[];
  /** Instead of `path`, a segment or field of an HL7 message, as PID or PID.5, and whether its position counts. */
  segment?: string;
  ordered?: boolean;
  /** Its text is not trimmed. */
  exact?: boolean;
  /** Gives the plain notation of its type. */
  converter?: { name: string; options: object };
  /** The fields of the record that decide whether an empty value is absent, null or empty text. */
  ifEmpty?: readonly ComparedField[];
}
