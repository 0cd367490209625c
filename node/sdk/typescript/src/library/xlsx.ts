import { type Blob, blobs } from "../blob";
import { ServiceError } from "../error";
import { finiteText } from "../finite";
import { host } from "../host";
import type { Data } from "./data";
import { type Bytes, contentArgs } from "./zip";

/** Selects the rows of a workbook. */
export interface XlsxOptions {
  /** The name of the sheet. Defaults to the first visible one. */
  sheet?: string;
  /** The number of rows to skip at the top, including empty ones. */
  skip?: number;
  /** Whether the first row has the names of the columns. Defaults to true. */
  header?: boolean;
  /** Names for the columns, starting at A, instead of those in the header. An empty name skips its column. */
  columns?: readonly string[];
  /** Returns numbers and booleans as such, and empty cells as null. By default, every value is a string. */
  typed?: boolean;
  /** Whether a cell with an error such as #N/A fails with "xlsx.cell", which is the default, or is returned as text. */
  errors?: "fail" | "text";
}

/** The value of a cell with the `typed` option. Dates are ISO 8601 strings. */
export type XlsxValue = string | number | bigint | boolean | null;

/** Describes a column to write. */
export interface XlsxColumn {
  /** The key in each row, or the name in the CSV header. */
  name: string;
  /** The text in the header. Defaults to the name. */
  title?: string;
  /** Converts decimal strings to numbers, ISO 8601 strings to dates, or everything to text. Other values stay as they are. */
  type?: "text" | "number" | "date";
  /** An Excel number format for numbers and dates, such as "#,##0.00" or "dd.mm.yyyy". */
  format?: string;
  /** The width in characters. By default, it fits the first rows. */
  width?: number;
}

/** The rows to write: objects or arrays from an array or a generator, or a CSV or JSON Lines file. */
export type XlsxRows =
  | Iterable<object>
  | { readonly csv: Data | Blob; readonly delimiter?: string; readonly charset?: string }
  | { readonly jsonl: Data | Blob };

/** Describes a sheet to write. */
export interface XlsxSheetOptions {
  /** The name of the sheet. It is adjusted if Excel does not allow it. */
  sheet?: string;
  /** The columns and their order. Defaults to all keys in order of first appearance, or all CSV columns. */
  columns?: readonly (string | XlsxColumn)[];
  /** Whether the sheet, and a CSV source, starts with a header. Defaults to true. */
  header?: boolean;
  /** The decimal mark of the strings in number columns. Defaults to "point". */
  decimal?: "point" | "comma" | "." | ",";
  /** Shortens text to Excel's limit of 32,767 characters instead of failing. */
  truncate?: boolean;
}

/** One of several sheets to write. */
export interface XlsxSheet extends XlsxSheetOptions {
  rows: XlsxRows;
}

/** Reads the rows that have a value: as objects, or as arrays if there is neither a header nor `columns`. */
function rows(workbook: Bytes, options: XlsxOptions & { header: false; columns?: undefined; typed: true }): XlsxValue[][];
function rows(workbook: Bytes, options: XlsxOptions & { header: false; columns?: undefined }): string[][];
function rows<R = { [column: string]: XlsxValue }>(workbook: Bytes, options: XlsxOptions & { typed: true }): R[];
function rows<R = { [column: string]: string }>(workbook: Bytes, options?: XlsxOptions): R[];
function rows(workbook: Bytes, options: XlsxOptions = {}): unknown[] {
  return host<unknown[]>("xlsx.rows", { ...options, ...contentArgs(workbook) });
}

/** Converts rows to arguments. Rows from the script pass through a blob, which is added to `temporary`. */
function sourceArgs(source: XlsxRows, temporary: Blob[]): object {
  const isObject = typeof source === "object" && source !== null;
  if (isObject && Symbol.iterator in source) {
    const lines = blobs.writer();
    const newline = decodeURIComponent("%0A"); // the minifier would turn an escape into a line break, and the SDK must be one line
    for (const row of source) lines.write(finiteText(row, "xlsx.format") + newline);
    const blob = lines.finish();
    temporary.push(blob);
    return { jsonl: { blob } };
  }
  if (isObject && "csv" in source) {
    const { csv, ...dialect } = source;
    return { csv: { ...dialect, ...contentArgs(csv) } };
  }
  if (isObject && "jsonl" in source) return { jsonl: contentArgs(source.jsonl) };
  throw new ServiceError("library.arguments", "the rows of xlsx.format must be an array, a generator, { csv } or { jsonl }", 500);
}

/**
 * Creates a workbook. Text stays text, even if it looks like a formula or a number. `name` is the file name of the blob.
 * With several sheets, the other options are their defaults.
 */
function format(content: XlsxRows | { readonly sheets: readonly XlsxSheet[] }, options: XlsxSheetOptions & { name?: string } = {}): Blob {
  const { name, ...defaults } = options;
  const given = typeof content === "object" && content !== null && "sheets" in content ? content.sheets : [{ rows: content }];
  const temporary: Blob[] = [];
  try {
    const sheets = given.map((sheet: XlsxSheet) => {
      const { rows: source, columns, ...rest } = { ...defaults, ...sheet };
      return { ...rest, ...sourceArgs(source, temporary), columns: columns?.map((c) => (typeof c === "string" ? { name: c } : c)) };
    });
    return host<Blob>("xlsx.format", { name, sheets });
  } finally {
    for (const blob of temporary) blobs.release(blob);
  }
}

/** Reads and creates Excel workbooks. */
export const xlsx = {
  /** Lists the worksheets in the order of their tabs. */
  sheets: (workbook: Bytes): { name: string; hidden: boolean }[] => host("xlsx.sheets", contentArgs(workbook)),
  rows,
  format,
};
