// The source that downloads a file. The response is stored completely, and then read like a file of a channel.
import { type Blob, blobs, type Ctx, type HttpResponse } from "@signalbox/sdk";
import { Envelope } from "./envelope";
import { message, type MessageOptions } from "./message";
import type { Sniffed } from "./node";
import type { ColumnNotation } from "./notation";
import { apiFailure, splitParams, statusFailure } from "./responses";
import type { Selection } from "./selection";
import type { Batch, Data, Meta, RunInfo, Source } from "./types";
import { unpack } from "./unpack";

/** The settings of a request whose response is a file. */
export interface DownloadOptions extends MessageOptions, Selection {
  connection: string;
  path?: string;
  params?: (meta: Meta, ctx: Ctx) => Data;
  /** Accepts a response that may be incomplete. */
  allowPartial?: boolean;
  /** For the editor: the only record describes the response, and has its start. */
  probe?: boolean;
}

const probeSize = 2 << 20;
const lineFormats = new Set(["csv", "jsonl", "fixed", "lines"]);

/** The last part of the configured path. A redirect or a login page cannot change it. */
const requestedName = ({ path = "" }: DownloadOptions): string => /([^/]*)$/.exec(path.replace(/[?#].*/s, ""))![1]!;

function redirectAdvice({ status, headers }: HttpResponse): string {
  // The rest of the address can contain a credential.
  const host = /^(?:https?:)?\/\/(?:[^/?#]*@)?([^/?#]+)/i.exec(headers.location ?? "")?.[1];
  const otherHost = host === undefined ? "" : `; if ${host} is another server, use it as the connection's URL`;
  return `the server redirects the request (${status}); set follow_redirects on the connection${otherHost}`;
}

/** Returns the content of a response that has the whole file. */
function contentOf(run: RunInfo, { connection, allowPartial }: DownloadOptions, response: HttpResponse): Blob {
  const { status, headers } = response;
  if (status >= 300 && status < 400) throw apiFailure(connection, redirectAdvice(response));
  if (!response.ok) throw statusFailure(connection, response);
  if (status === 202) throw apiFailure(connection, "the server returned 202, so the file is not ready; schedule the download later");
  if (status === 206 && !allowPartial) throw apiFailure(connection, "the server returned only a part of the file (206); remove the Range header from the connection");
  const nextPage = allowPartial ? undefined : new Envelope(response, null).nextPage();
  const alternative = run.mirrors ? "" : ", or set request.allow_partial to accept this";
  if (nextPage !== undefined) throw apiFailure(connection, `the download is incomplete: ${nextPage}, and paging needs JSON; request all records at once${alternative}`);
  const blob = response.blob!;
  const coding = headers["content-encoding"]?.toLowerCase() ?? "";
  if (/\b(br|zstd|compress)\b/.test(coding)) throw apiFailure(connection, `the response is compressed with ${coding}, which is not supported; remove the Accept-Encoding header from the connection`);
  return coding === "gzip" && blob.size > 0 ? { ...blobs.gunzip(blob), name: blob.name, type: blob.type } : blob;
}

/** Returns what a response is, if it is an error document instead of the file. */
function errorDocument(options: DownloadOptions, { type }: Blob, { kind }: Sniffed): string | undefined {
  const { format = "json", entries } = options;
  const extension = /\.(\w+)$/.exec(requestedName(options))?.[1]?.toLowerCase() ?? "";
  const isUnparsed = ["bytes", "text", "lines"].includes(format) && entries === undefined;
  // Scripts often label any output as HTML, so the type alone proves nothing.
  const isPage = kind === "html" || (kind === "markup" && format !== "xml" && /html/i.test(type));
  if (isPage) return isUnparsed && /^x?html?$/.test(extension) ? undefined : "a web page";
  if (kind !== "json" || !/json/i.test(type) || format.startsWith("json")) return undefined;
  return !isUnparsed || /^(csv|gz|pdf|xlsx|xml|zip)$/.test(extension) ? "JSON" : undefined;
}

function requireFile(run: RunInfo, options: DownloadOptions, response: HttpResponse, blob: Blob, sniffed: Sniffed): void {
  const { connection, format = "json", recordLength, allowPartial } = options;
  const instead = errorDocument(options, blob, sniffed);
  if (instead !== undefined) throw apiFailure(connection, `the response is ${instead} instead of the file, probably an error or a login; check the path, the credentials and the format`);
  const hasLines = lineFormats.has(format) && recordLength === undefined && sniffed.kind !== "archive";
  const looksCut = blob.size === 0 ? response.status !== 204 : hasLines && !sniffed.endsLine;
  if (response.unframed && looksCut && !allowPartial) {
    const advice = run.mirrors ? "have the server send a Content-Length or a final line break, because a mirror needs a complete input" : "set request.allow_partial";
    throw apiFailure(connection, `the download may be truncated: the server states no length, and the last line is incomplete; if its files always end like this, ${advice}`);
  }
}

const labelOf = ({ type }: Blob): string | undefined => /;\s*charset="?(?!binary|utf-?8)([\w-]+)/i.exec(type)?.[1];

/** Many servers declare their default for every response, so content that is valid UTF-8 overrules the label. */
function charsetOf(blob: Blob, { kind, utf8 }: Sniffed): string | undefined {
  const label = labelOf(blob);
  if (label === undefined || kind === "archive" || (utf8 && !/^(utf|ucs|iso-2022)/i.test(label))) return undefined;
  return /^(iso-8859-1|latin1|us-ascii)$/i.test(label) ? "windows-1252" : label;
}

/** Returns the file, with its name and with the character set that applies in its type. */
function fetchFile(run: RunInfo, options: DownloadOptions): { file: Blob; response: HttpResponse } {
  const { connection, path = "", params, format } = options;
  const response = run.ctx.conn.http(connection).request({ path, ...splitParams(path, params?.(run.meta, run.ctx)), as: "blob" });
  const blob = contentOf(run, options, response);
  const isParsed = format !== "bytes" || options.probe === true;
  const sniffed = run.records.sniff(blob, isParsed && labelOf(blob) !== undefined);
  requireFile(run, options, response, blob, sniffed);
  const charset = charsetOf(blob, sniffed);
  const type = isParsed ? blob.type.replace(/;.*/s, "") + (charset === undefined ? "" : `; charset=${charset}`) : blob.type;
  return { response, file: { ...blob, type, name: blob.name || requestedName(options).replace(/[{}]/g, "") || "download" } };
}

/** Reads the response to a GET request. */
export function download(options: DownloadOptions, notations?: readonly ColumnNotation[], parts?: readonly ColumnNotation[]): Source {
  const { connection: _, path: __, params: ___, allowPartial: ____, probe, ...reading } = options;
  const read = reading.format === "bytes" && reading.entries !== undefined ? unpack(reading) : message(reading, notations, parts);
  function source(run: RunInfo): Iterable<Batch> {
    const { file, response } = fetchFile(run, options);
    if (!probe) return response.status === 204 ? [] : read(run, file);
    const content = blobs.base64(file, { length: probeSize });
    return [{ records: [{ name: file.name, content, labeled: labelOf(file) !== undefined, link: response.headers.link ?? "" }] }];
  }
  return Object.assign(source, { check: read.check });
}
