// The source that downloads a file. The response is stored completely, and then read like a file of a channel.
import { type Blob, blobs, type Ctx, type HttpResponse } from "@signalbox/sdk";
import { message, type MessageOptions } from "./message";
import type { ColumnNotation } from "./notation";
import { splitParams } from "./requests";
import type { Selection } from "./selection";
import type { Batch, Data, Meta, RunInfo, Source } from "./types";
import { unpack } from "./unpack";
import { apiFailure, judge, noteDoubt, repeating } from "./verdict";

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

const probeSize = 2 << 20;

/** The last part of the configured path. A redirect or a login page cannot change it. */
const requestedName = ({ path = "" }: DownloadOptions): string => /([^/]*)$/.exec(path.replace(/[?#].*/s, ""))![1]!;

function contentOf(connection: string, { blob, headers, ok }: HttpResponse): Blob {
  const coding = ok ? headers["content-encoding"]?.toLowerCase() ?? "" : "";
  if (/\b(br|zstd|compress)\b/.test(coding)) throw apiFailure(connection, `the response is compressed with ${coding}, which is not supported; remove the Accept-Encoding header from the connection`);
  return blob!;
}

const labelOf = ({ type }: Blob): string | undefined => /;\s*charset="?(?!binary|utf-?8)([\w-]+)/i.exec(type)?.[1];

/** Many servers declare their default for every response, so content that is valid UTF-8 overrules the label. */
function charsetOf(run: RunInfo, blob: Blob): string | undefined {
  const label = labelOf(blob);
  if (label === undefined) return undefined;
  const { archive, utf8 } = run.records.sniff(blob);
  if (archive || (utf8 && !/^(utf|ucs|iso-2022)/i.test(label))) return undefined;
  return /^(iso-8859-1|latin1|us-ascii)$/i.test(label) ? "windows-1252" : label;
}

/** Returns the file, with its name and with the character set that applies in its type. */
function fetchFile(run: RunInfo, options: DownloadOptions): { file: Blob; response: HttpResponse; isEmpty: boolean } {
  const { connection, path = "", params, format = "json", records, extensions, allowPartial } = options;
  const response = run.ctx.conn.http(connection).request({ path, ...splitParams(path, params?.(run.meta, run.ctx)), as: "blob" });
  const { status, headers, unframed } = response;
  const blob = contentOf(connection, response);
  const { empty = false, doubt } = judge(connection, { status, headers, unframed, blob }, {
    role: "download", records, mirror: run.mirrors, allowPartial,
    file: { format, path, extensions, unpacked: options.entries !== undefined, fixedLength: options.recordLength !== undefined },
  });
  noteDoubt(run, doubt);
  const isParsed = format !== "bytes" || options.probe === true;
  const charset = isParsed ? charsetOf(run, blob) : undefined;
  const type = isParsed ? blob.type.replace(/;.*/s, "") + (charset === undefined ? "" : `; charset=${charset}`) : blob.type;
  return { response, isEmpty: empty, file: { ...blob, type, name: blob.name || requestedName(options).replace(/[{}]/g, "") || "download" } };
}

/** Reads the response to a GET request. */
export function download(options: DownloadOptions, notations?: readonly ColumnNotation[], parts?: readonly ColumnNotation[]): Source {
  const { connection: _, path: __, params: ___, allowPartial: ____, extensions: _____, probe, ...reading } = options;
  const read = reading.format === "bytes" && reading.entries !== undefined ? unpack(reading) : message(reading, notations, parts);
  function source(run: RunInfo): Iterable<Batch> {
    const { file, response, isEmpty } = repeating(options.connection, () => fetchFile(run, options));
    if (!probe) return isEmpty ? [] : read(run, file);
    const content = blobs.base64(file, { length: probeSize });
    return [{ records: [{ name: file.name, content, labeled: labelOf(file) !== undefined, headers: response.headers }] }];
  }
  return Object.assign(source, { check: read.check });
}
