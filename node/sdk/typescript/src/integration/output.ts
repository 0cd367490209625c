// The content of files and attachments. It is collected in blobs, so its size does not depend on the VM's memory.
import { base64, type Blob, blobs, type Ctx, pgp, type ServiceError, xlsx, xml } from "@signalbox/sdk";
import { checkNoFormula, csvCellOf, csvLayout } from "./csvoutput";
import { Invalid } from "./errors";
import { checkName, withSuffix } from "./filenames";
import { bytesOf, collectHl7, type Hl7Completion } from "./hl7output";
import { showHl7 } from "./hl7preview";
import { firstRows, partsOf } from "./largegroup";
import { checkNoBlob, failing, rejecting } from "./refusal";
import type { Data, Meta, RunInfo, Writer } from "./types";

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

/** Delivers a finished file. `result` is set unless the file is that of a whole run. */
export type Deliver = (file: Blob, key: string, result?: Data) => void;

/** The text of a file. `rows` is called at least once, and with an empty list only for an empty file. */
export interface Layout {
  type: string;
  head?: string;
  rows: (rows: Data[], first: boolean) => string;
  tail?: string;
}

const maxCellLength = 32_767;
/** The rows of a large group that a preview shows. */
const maxShown = 100;

function xmlElement(row: Data): string {
  const values = Object.values(row);
  return xml.format(values.length === 1 && !Array.isArray(values[0]) ? row : { record: row });
}

function xmlLayout({ root, charset = "UTF-8" }: Output, single: boolean): Layout {
  const declaration = `<?xml version="1.0" encoding="${charset}"?>\n`;
  const rows = (list: Data[]): string => list.map((row) => `${xmlElement(row)}\n`).join("");
  if (single && root === undefined) return { type: "application/xml", head: declaration, rows };
  const [open, close] = xml.format({ [root ?? "records"]: "|" }).split("|");
  return { type: "application/xml", head: `${declaration}${open!}\n`, rows, tail: `${close!}\n` };
}

function layoutOf(output: Output, single: boolean): Layout {
  if (output.format === "csv") return csvLayout(output);
  if (output.format === "xml") return xmlLayout(output, single);
  const lines = (rows: Data[]): string => rows.map((row) => `${JSON.stringify(row)}\n`).join("");
  if (output.format !== "json") return { type: "application/jsonl", rows: lines };
  if (single) return { type: "application/json", rows: lines };
  return { type: "application/json", head: "[", rows: (rows, first) => (first ? "" : ",") + JSON.stringify(rows).slice(1, -1), tail: "]\n" };
}

/** Runs work on a temporary blob. A call can hold only a limited number of them. */
export function consume<T>(blob: Blob, work: (blob: Blob) => T): T {
  try {
    return work(blob);
  } finally {
    blobs.release(blob);
  }
}

const charsetOf = ({ format, charset }: Output): string | undefined => (format === "xlsx" ? undefined : charset?.replace(/^utf[-_ ]?8[-_ ]?(bom|sig)$/i, "utf-8"));

/** Starts a file. A `single` one has one document instead of a list. `id` is the same in a retry. */
function collect(output: Output, single: boolean, id: string): { add: (rows: Data[]) => void; finish: () => Blob } {
  if (output.format === "hl7") return collectHl7(id, output);
  const layout = layoutOf(output, single);
  const writer = blobs.writer({ type: `${layout.type}; charset=${charsetOf(output) ?? "utf-8"}` });
  writer.write(layout.head ?? "");
  let empty = true;
  return {
    add(rows) {
      if (rows.length === 0) return;
      writer.write(layout.rows(rows, empty));
      empty = false;
    },
    finish() {
      writer.write((empty ? layout.rows([], true) : "") + (layout.tail ?? ""));
      const { format, columns, sheet } = output;
      if (format !== "xlsx") return writer.finish();
      return consume(writer.finish(), (jsonl) => xlsx.format({ jsonl }, { ...(columns && { columns }), ...(sheet !== undefined && { sheet }) }));
    },
  };
}

const cannotEncode = ({ code }: ServiceError): boolean => ["xml.value", "xml.namespace", "charset.letter"].includes(code);

function checkRow(output: Output, row: Data): void {
  if (output.format === "hl7") bytesOf(row);
  const charset = charsetOf(output);
  if (output.columns === undefined) checkNoBlob(row);
  if (output.format === "csv" && output.for === undefined) checkNoFormula(row, output.columns === undefined);
  if (output.format === "xml") rejecting(cannotEncode, () => xmlElement(row));
  if (charset !== undefined) {
    const letters = JSON.stringify(row).replace(/[ -~]+/g, "");
    if (letters !== "") rejecting(cannotEncode, () => base64.encode(letters, { charset }));
  }
  if (output.format !== "xlsx") return;
  for (const name in row) {
    if (row[name]?.length > maxCellLength) throw new Invalid(`${name} has more than ${maxCellLength} characters, the limit of a cell`);
  }
}

function showContent(output: Output, content: Data): unknown {
  if (output.format === "bytes") return { size: content.size };
  if (output.format === "hl7") return Array.isArray(content) ? content.map((message) => showHl7(message, output)) : showHl7(content, output);
  if (output.format !== "csv") return content;
  if (Array.isArray(content)) return content.map((row) => showContent(output, row));
  const cell = csvCellOf(output);
  return Object.fromEntries(Object.entries(content).map(([name, value]) => [name, cell(value)]));
}

/** Names a file, applies PGP and passes it to `send`. */
function protect(output: Output, blob: Blob, name: string, send: (file: Blob) => void): void {
  const { encrypt: to = [], sign, armor = false } = output.pgp ?? {};
  const plain = { ...blob, name: name.replace(/^.*\/|\.(pgp|gpg|asc)$/gi, "") };
  const sendNamed = (file: Blob): void => { send({ ...file, name }); };
  if (to.length > 0) consume(pgp.encrypt(plain, { to, armor, ...(sign !== undefined && { sign }) }), sendNamed);
  else if (sign === undefined) sendNamed(blob);
  else consume(pgp.sign(plain, { key: sign, mode: "inline", armor }), sendNamed);
}

/** Returns the name of a file of the whole run. A resend and a further part have their own. */
export function runFileName(nameOf: NonNullable<Output["name"]>, { meta, ctx, resend, part = 1 }: RunInfo): string {
  const base = failing(() => checkName(nameOf(meta, ctx)));
  const name = resend === undefined ? base : withSuffix(base, resend);
  return part === 1 ? name : withSuffix(name, String(part));
}

const perRun = (output: Output, nameOf: NonNullable<Output["name"]>, start: (run: RunInfo) => Deliver): Writer => ({
  kind: "run",
  check: (row) => { checkRow(output, row); },
  show: (row) => showContent(output, row),
  start(run) {
    const name = runFileName(nameOf, run);
    const deliver = failing(() => start(run));
    const content = collect(output, false, `${run.meta.run} ${name}`);
    return {
      add: (rows: Data[]) => { failing(() => { content.add(rows); }); },
      finish(key: string) {
        const send = (file: Blob): void => { failing(() => { deliver(file, key); }); };
        consume(content.finish(), (blob) => { protect(output, blob, name, send); });
      },
    };
  },
});

const perRecord = (output: Output, start: (run: RunInfo) => Deliver): Writer => ({
  kind: "request",
  check(result) {
    checkName(result.name);
    if (output.format !== "bytes") for (const rows of partsOf(result)) for (const row of rows) checkRow(output, row);
    else if (!blobs.is(result.content)) throw new Invalid("the record is not a file; the format bytes requires a source with the same format");
  },
  show(result) {
    const { spooled, ...rest } = result;
    return { ...rest, content: showContent(output, spooled === undefined ? result.content : firstRows(result, maxShown)) };
  },
  start(run) {
    const deliver = start(run);
    return (result: Data, key: string) => {
      const send = (blob: Blob): void => { protect(output, blob, result.name, (file) => { deliver(file, key, result); }); };
      if (output.format === "bytes") {
        send(result.content);
        return;
      }
      const content = collect(output, !Array.isArray(result.content), key);
      for (const rows of partsOf(result)) content.add(rows);
      consume(content.finish(), send);
    };
  },
});

/** Returns the settings that decide the bytes of a file. Those that its format ignores are omitted. */
export function formatSettings(output: Output): object {
  const { format, columns, charset = "utf-8", sheet, root, pgp: protection } = output;
  const { delimiter = ",", header = true, lineEnd = output.for === "spreadsheet" ? "crlf" : "lf" } = output;
  return {
    format,
    per: output.name === undefined ? "record" : "run",
    columns: columns?.map(({ name, type }) => (format === "xlsx" && type ? `${name} (${type})` : name)),
    charset: charset.toLowerCase(),
    sheet,
    root,
    pgp: protection,
    ...(format === "csv" && { delimiter, header, line_end: lineEnd, for: output.for }),
  };
}

/** Returns a writer that builds files and passes them to the function that `start` returns. */
export const outputWriter = (output: Output, start: (run: RunInfo) => Deliver): Writer =>
  output.name === undefined ? perRecord(output, start) : perRun(output, output.name, start);
