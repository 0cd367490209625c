// The source that reads a channel's message or a job's payload.
import { type Blob, blobs, type Mail } from "@signalbox/sdk";
import { shown } from "./confidential";
import { requireOneSpelling } from "./convertpaths";
import { Invalid, ShapeChanged } from "./errors";
import { filePath } from "./meta";
import { judgeResponse } from "./node";
import { type ColumnNotation, type NotationCheck, notationCheck } from "./notation";
import { excludedBatch, excludesFile, excludesMessage, type Selection } from "./selection";
import type { Batch, Data, RunInfo, Source } from "./types";
import { noteDoubt } from "./verdict";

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

const batchSize = 1000;
const maxEmptyDocument = 1 << 20;

const isObject = (value: Data): boolean => typeof value === "object" && value !== null && !Array.isArray(value) && typeof value.toJSON !== "function";

function asObjects(values: Data[], format: string): Data[] {
  if (format === "csv" || format === "xlsx") return values;
  const name = format === "text" || format === "lines" ? "text" : "value";
  return values.map((value) => (isObject(value) ? value : { [name]: value }));
}

/** Returns the records of a parsed document. */
function select(run: RunInfo, document: Data, { records = [], format }: MessageOptions): Data[] {
  let value = document;
  for (const [i, name] of records.entries()) {
    if (isObject(value) && Object.hasOwn(value, name)) {
      requireOneSpelling(value, name);
      value = value[name];
      continue;
    }
    const others = (isObject(value) ? Object.keys(value) : value ? ["#text"] : []).filter((other) => !other.startsWith("@"));
    // XML has no empty lists, so only other content shows that the element was renamed.
    const mayBeEmpty = format === "xml" && i > 0;
    if (mayBeEmpty && (others.length === 0 || run.allowEmpty)) return [];
    const advice = mayBeEmpty ? "; if that means no records, set source.on_empty to skip" : "";
    const found = others.length === 0 ? "" : `, but ${shown(others.slice(0, 10).join(", "))}`;
    throw new ShapeChanged([records.join(".")], `the input has no ${records.slice(0, i + 1).join(".")}${found}${advice}`);
  }
  if (value === null || value === undefined) return records.length === 0 && run.ctx.job ? [{}] : [];
  return Array.isArray(value) ? value : [value];
}

/** Fails if the parsed input of a mirror says that its list is partial. The node checks a blob when it opens it. */
function requireComplete(run: RunInfo, json: Data, { records = [] }: MessageOptions): void {
  if (!run.mirrors || records.length === 0) return;
  const { reason, doubt } = judgeResponse({ json }, { role: "input", records });
  if (reason !== undefined) throw new Invalid(reason);
  noteDoubt(run, doubt);
}

/** `file` is the name of an entry or an attachment. */
function checkColumns(columns: readonly string[] | undefined, expected: readonly string[], file?: string): ShapeChanged | undefined {
  const missing = columns ? expected.filter((name) => !columns.includes(name)) : [];
  if (missing.length === 0) return undefined;
  const list = (names: readonly string[] = []): string => names.slice(0, 20).map((name) => JSON.stringify(name.slice(0, 60))).join(", ");
  const title = columns?.length === 1 && missing.length > 1 ? "; if that is a title, set source.skip" : "";
  const cause = file ? `the file ${shown(file)} has no column ${list(missing)}, so this attempt wrote nothing` : `the input has no column ${list(missing)}`;
  return new ShapeChanged(missing, `${cause}; its columns are ${shown(list(columns))}; correct the input, or edit the integration${title}`);
}

/** Returns the arguments with which the node reads a blob. */
function inputOf(blob: Blob, options: MessageOptions): { blob: Blob } & MessageOptions {
  const { expect: _, attachments: __, format = "json", ...settings } = options;
  const charset = settings.charset ?? /;\s*charset="?([\w-]+)/i.exec(blob.type)?.[1];
  return { ...settings, blob, format, ...(charset !== undefined && { charset }) };
}

function* read(run: RunInfo, blob: Blob, options: MessageOptions): Iterable<Batch> {
  const { expect = [], format = "json" } = options;
  const named = blob.name === "" ? {} : { file: filePath(run, blob.name) };
  if (format === "bytes") {
    yield { records: [{ content: blob, size: blob.size }], ...named };
    return;
  }
  const { doubt } = run.records.open({ ...inputOf(blob, options), sample: run.preview, mirror: run.mirrors });
  noteDoubt(run, doubt);
  const attachment = options.attachments ? blob.name : undefined;
  let count = 0;
  for (let batch = run.records.next(); batch !== null; batch = run.records.next()) {
    count += batch.records.length;
    const file = batch.file === undefined ? named : { file: filePath(run, blob.name, batch.file) };
    yield { ...batch, ...file, records: asObjects(batch.records, format), changed: checkColumns(batch.columns, expect, batch.file ?? attachment) };
  }
  if (count > 0 || format !== "xml" || !options.records?.length) return;
  if (blob.size > maxEmptyDocument) throw new ShapeChanged([options.records.join(".")], `the input has no ${options.records.join(".")}`);
  for (const whole of read(run, blob, { ...options, records: [] })) for (const document of whole.records) select(run, document, options);
}

/** Withholds the last batch of a file that has too few records. */
function* atLeast(minimum: number, batches: Iterable<Batch>): Iterable<Batch> {
  const held: Batch[] = [];
  let count = 0;
  for (const batch of batches) {
    if (batch.records.length > 0) yield* held.splice(0);
    held.push(batch);
    count += batch.records.length;
  }
  if (count < minimum) throw new Invalid(`source.min_records is ${minimum}, but the file has only ${count}; check the system that sends it`);
  yield* held;
}

/** Checks the columns of all tables but the first, which is checked with its first batch. */
function checkLaterTables(run: RunInfo, files: Blob[], options: MessageOptions): ShapeChanged | undefined {
  const { expect = [] } = options;
  if (expect.length === 0 || run.preview) return undefined;
  const headers = files.flatMap((blob, i) => run.records.headers(inputOf(blob, options), i === 0 ? 1 : 0));
  return headers.map(({ file, columns }) => checkColumns(columns, expect, file)).find(Boolean);
}

/** Checks the footers and lists of all files but the first, which is checked when it is opened. */
function checkLaterFiles(run: RunInfo, files: Blob[], options: MessageOptions): void {
  if (options.format === "bytes") return;
  for (const blob of files.slice(1)) run.records.open({ ...inputOf(blob, options), sample: run.preview, mirror: run.mirrors, checkOnly: true });
}

/** Checks all files before it returns the first record. */
function* readFiles(run: RunInfo, files: Blob[], options: MessageOptions, checkNotation: NotationCheck): Iterable<Batch> {
  if (options.format !== "bytes") for (const blob of files) checkNotation(run, inputOf(blob, options), blob.name);
  checkLaterFiles(run, files, options);
  const changed = checkLaterTables(run, files, options);
  if (changed) yield { records: [], changed }; // not thrown, so that the failed run can still read its business keys
  for (const blob of files) yield* read(run, blob, options);
}

/** Returns the attachments that match a pattern. It fails if the mail is damaged. */
export function selectAttachments(run: RunInfo, mail: Mail, pattern: string): Blob[] {
  const selected = mail.attachments.filter(({ name }) => run.records.matches(pattern, name));
  const damaged = selected.find((one) => one.damaged)?.name ?? mail.defects?.find((one) => one.damaged)?.message;
  if (damaged !== undefined) throw new Invalid(`the mail is damaged (${shown(damaged)}); ask its sender for a new one`);
  return selected.map(({ blob, name }) => ({ ...blob, name }));
}

/** Only a relay needs the layout of an HL7 message. In other integrations, it would count as a field. */
function withoutLayout(input: Data): Data {
  if (typeof input?.layout !== "string") return input;
  const fields = { ...input };
  delete fields.layout;
  return fields;
}

/** Reads the input: a blob, text, or what the channel has parsed. It fails if the input contradicts `notations` or `parts`. */
export function message(
  { base64 = false, minRecords = 0, only, onlyFiles, ...options }: MessageOptions & Selection = {},
  notations?: readonly ColumnNotation[],
  parts: readonly ColumnNotation[] = [],
): Source {
  const { format = "json", attachments, expect = [] } = options;
  const checkNotation = notationCheck(notations?.concat(parts));
  // The values that contradict a notation can be in elements that a condition skips.
  const checksOneRecord = notations?.concat(parts).some((column) => column.read !== "plain") === true;
  const selection = { only, onlyFiles, format };
  const check = (records: Data[]): ShapeChanged | undefined =>
    expect.length === 0 ? undefined : records.map((record) => checkColumns(Object.keys(record ?? {}), expect)).find(Boolean);
  function* source(run: RunInfo, input: Data): Iterable<Batch> {
    if (excludesMessage(run, selection) || (blobs.is(input) && excludesFile(run, selection, input))) {
      yield excludedBatch(1);
    } else if (blobs.is(input)) {
      const batches = readFiles(run, [input], options, checkNotation);
      yield* minRecords > 0 && !run.preview ? atLeast(minRecords, batches) : batches;
    } else if (attachments && Array.isArray(input?.attachments)) {
      const files = selectAttachments(run, input, attachments);
      if (files.length === 0) yield { records: [], skipped: 1 };
      const wanted = files.filter((file) => !excludesFile(run, selection, file));
      if (wanted.length < files.length) yield excludedBatch(files.length - wanted.length);
      yield* readFiles(run, wanted, options, checkNotation);
    } else if (typeof input === "string" && (base64 || format === "bytes" || format === "xlsx")) {
      yield* readFiles(run, [blobs.from({ base64: input })], options, checkNotation);
    } else if (typeof input === "string" && format !== "json" && format !== "text") {
      yield* readFiles(run, [blobs.from(input)], { ...options, charset: "utf-8" }, checkNotation);
    } else if (options.exactHl7 && run.ctx.message?.tcp) {
      yield { records: [input], ids: run.records.identifyInput() };
    } else {
      if (!run.preview) run.records.checkInput();
      requireComplete(run, input, options);
      const all = select(run, format === "hl7" && !options.exactHl7 ? withoutLayout(input) : input, options);
      if (all.length > 1 || checksOneRecord) checkNotation(run, { format: "json", records: options.records }, "");
      for (let i = 0; i < all.length; i += batchSize) {
        const records = asObjects(all.slice(i, i + batchSize), format);
        yield { records, changed: check(records), isWhole: all.length <= batchSize };
      }
    }
  }
  return Object.assign(source, { check });
}
