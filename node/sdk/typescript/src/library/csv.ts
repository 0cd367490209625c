import { host, hostFormat } from "../host";
import { type Data, dataArgs } from "./data";

/** The type of a column. "int64" and "decimal" stay strings, like `t.int64()` and `t.decimal()`; dates become ISO 8601 strings. */
export type CsvType = "string" | "int" | "int64" | "number" | "decimal" | "boolean" | "date" | "dateTime";

/** A converted field. An empty one is null, except in a "string" column. */
export type CsvValue<T extends CsvType = CsvType> =
  T extends "string" ? string : (T extends "int" | "number" ? number : T extends "boolean" ? boolean : string) | null;

/** Which columns are converted, and how their numbers and dates are written. */
export interface CsvTyping<Types> {
  /** The types of the columns. Other columns stay strings. A field that cannot be converted fails with `csv.value`. */
  types: Types;
  /** The decimal mark: "comma" reads 1.249,50 and "point" reads 1,249.50. By default, only plain numbers such as 1249.50 are read. */
  decimal?: "comma" | "point" | "," | ".";
  /** The format of dates, such as "dd.MM.yyyy". ISO 8601 is always accepted. */
  dateFormat?: string;
}

/** How CSV is read. What is left out is found out by the text; where that is unclear, an error names the option. */
export interface CsvOptions {
  /** Between the fields; when left out what a first line `sep=;` says, else the one of tab, ";", "," and "|" that splits the lines. */
  delimiter?: string;
  /** Around fields that hold separators; when left out `"`, or `'` when all of the first line is in such. "" takes quotes as text. */
  quote?: string;
  /** Whether the first line has the names of the columns; true when left out. */
  header?: boolean;
  /** Names of the columns, in place of the header's. */
  columns?: string[];
  /** Lines that begin with this character are left out. */
  comment?: string;
  /** Number of lines at the start to ignore, such as a title. Blank lines count. */
  skip?: number;
  /** Accept misplaced and unterminated quotes as text. */
  lazyQuotes?: boolean;
  /** Trim blanks around fields. */
  trim?: boolean;
  /** Character set of bytes, such as "windows-1252"; when left out that of the byte order mark, else UTF-8. */
  charset?: string;
}

/** How CSV is written. */
export interface CsvFormatOptions {
  /** Between the fields; "," when left out. */
  delimiter?: string;
  /** Whether the first line has the names of the columns; true when left out. */
  header?: boolean;
  /** The columns and their order; those of the first row when left out. */
  columns?: string[];
  /** End lines with CR LF. */
  crlf?: boolean;
  /**
   * Put an apostrophe before fields that a spreadsheet would evaluate as formulas, such as "=A1".
   * Plain numbers are unchanged. Set it if people open the file and others wrote the data.
   */
  escapeFormulas?: boolean;
}

type ListOptions = Omit<CsvOptions, "header" | "columns">;

/** Reads rows as objects by column name, and converts the columns that `types` names. */
function parse<const T extends { readonly [column: string]: CsvType }>(
  data: Data, options: CsvOptions & { header?: true } & CsvTyping<T>,
): ({ -readonly [K in keyof T]: CsvValue<T[K]> } & { [column: string]: CsvValue })[];
/** Reads rows as objects by column name. Empty fields beyond the last name are ignored. */
function parse<R = { [column: string]: string }>(data: Data, options?: CsvOptions & { header?: true }): R[];
function parse(data: Data, options: CsvOptions = {}): unknown[] {
  return host<unknown[]>("csv.parse", { ...dataArgs(data), ...options });
}

/** Reads rows as arrays, without a header, and converts the first columns by `types`. */
function rows(data: Data, options: ListOptions & CsvTyping<readonly CsvType[]>): CsvValue[][];
/** Reads rows as arrays of strings, without a header. */
function rows(data: Data, options?: ListOptions): string[][];
function rows(data: Data, options: ListOptions = {}): unknown[][] {
  return host<unknown[][]>("csv.parse", { ...dataArgs(data), ...options, header: false });
}

/** Tables as text. Lines may end in any way; those that are blank or have only separators are left out. */
export const csv = {
  parse,
  rows,

  /** Writes objects or lists as rows. */
  format(records: readonly object[], options: CsvFormatOptions = {}): string {
    return hostFormat<string>("csv.format", { rows: records, ...options });
  },
};
