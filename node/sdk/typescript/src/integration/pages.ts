import { type Ctx, hash, type HttpRequest, type HttpResponse, ServiceError } from "@signalbox/sdk";
import { Envelope } from "./envelope";
import type { ColumnNotation } from "./notation";
import { prefetch } from "./prefetch";
import { apiFailure, bodyOf, type GetOptions, getRecords, recordsOf, type ResponsePath, splitParams, valuesAt } from "./responses";
import type { Data, Meta, RunInfo, Source } from "./types";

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
  /** Accepts a last response that announces further records. */
  allowPartial?: boolean;
  notations?: readonly ColumnNotation[];
}

const defaultMaxPages = 10_000;

/** Fails a run whose reading has ended although there is evidence of further records. */
function requireEnd({ connection, allowPartial }: PagesOptions, ending: string, evidence: string | undefined): void {
  if (evidence === undefined || allowPartial) return;
  throw apiFailure(connection, `the list is incomplete: ${ending}, but ${evidence}; check request.paging, or set request.allow_partial to accept this, unless a table is mirrored`);
}

/** Returns the JSON of a page. FHIR omits the list of an empty Bundle. */
function pageOf({ connection, records }: PagesOptions, response: HttpResponse): Data {
  const body = bodyOf(connection, response);
  return body?.resourceType === "Bundle" && records?.[0] === "entry" ? { entry: [], ...body } : body;
}

function onlyPage(options: PagesOptions, response: HttpResponse): Data[] {
  const body = pageOf(options, response);
  const records = recordsOf(options, body);
  const envelope = new Envelope(response, body, options.records);
  requireEnd(options, "the request has no paging", envelope.nextPage() ?? envelope.flag() ?? envelope.totalAbove(envelope.size ?? 0, 1));
  return records;
}

/** The pages of one run. */
class Pager {
  readonly #run: RunInfo;
  readonly #options: PagesOptions;
  readonly #paging: Paging;
  readonly #first: HttpRequest;
  readonly #digests = new Set<string>();
  #count = 0;
  #read = 0;
  /** Of the last page that was counted. */
  #envelope: Envelope | undefined;

  constructor(run: RunInfo, options: PagesOptions, paging: Paging, request: HttpRequest) {
    const { sizeParam, size } = paging;
    this.#run = run;
    this.#options = options;
    this.#paging = paging;
    this.#first = sizeParam === undefined || size === undefined ? request : { ...request, query: { ...request.query, [sizeParam]: size } };
  }

  /** Reads by page number or offset, up to an empty page. A short page is not the end, because servers cap the size. */
  *numbered(): Iterable<Data[]> {
    const { style, start = style === "page" ? 1 : 0, size = 0 } = this.#paging;
    let longest = 0;
    let short = false;
    for (let position = start; ;) {
      const response = this.#get(this.#at(position));
      // After their last page, some servers return an error or repeat that page.
      const endStatuses = short ? [400, 404, 416] : [404, 416];
      const later = position + (style === "page" ? 1 : longest);
      if (this.#count > 0 && endStatuses.includes(response.status)) return this.#confirmEnd(`the next page returned ${response.status}`, start, later);
      const body = pageOf(this.#options, response);
      const records = recordsOf(this.#options, body);
      const envelope = new Envelope(response, body, this.#options.records);
      if (records.length === 0) {
        const hasList = valuesAt(body, this.#options.records ?? []).some((list) => list !== null);
        return hasList || this.#count === 0 ? this.#end("the next page is empty", envelope) : this.#confirmEnd("the next page has no list", start, later, envelope);
      }
      if (this.#repeats(records)) {
        if (records.length < longest) return this.#end("the last page is repeated");
        throw this.#repetition();
      }
      yield this.#counted(records, envelope);
      short = records.length < (longest === 0 ? size : longest);
      longest = Math.max(longest, records.length);
      position += style === "page" ? 1 : records.length;
    }
  }

  /** Reads until a response names no next page. */
  *linked(): Iterable<Data[]> {
    const { style, next: path = ["next"] } = this.#paging;
    const noNext = `the response has no ${style === "link" ? "next link in its body and no Link header with a next page" : `value in ${path.join(".")}`}`;
    let previous: unknown;
    for (let request = this.#first; ;) {
      const response = this.#get(request);
      const body = pageOf(this.#options, response);
      const records = recordsOf(this.#options, body);
      const envelope = new Envelope(response, body, this.#options.records);
      const found = style === "link" ? envelope.link : valuesAt(body, path).at(-1);
      const next = found ?? "";
      const last = ["", false, 0].includes(next);
      if (records.length === 0 && (last || next === previous)) return this.#end("the next page is empty", envelope);
      if (records.length > 0 && this.#repeats(records)) throw this.#repetition();
      yield this.#counted(records, envelope);
      // Once the setting has led to a page, other cursors are no sign of a mistake.
      if (found === undefined && this.#count === 1) requireEnd(this.#options, noNext, envelope.nextPage());
      if (last) return this.#end(noNext);
      if (typeof next === "object") throw apiFailure(this.#options.connection, `${path.join(".")} is not a cursor or URL; set paging.next to a field inside it`);
      request = style === "cursor" ? this.#at(next) : this.#follow(request, String(next));
      previous = next;
    }
  }

  #end(ending: string, last = this.#envelope): void {
    const skipsRecords = (this.#paging.start ?? 0) > 1;
    const total = last?.totalAbove(this.#read, this.#count) ?? this.#envelope?.totalAbove(this.#read, this.#count);
    requireEnd(this.#options, `after ${this.#read} records, ${ending}`, last?.flag() ?? (skipsRecords ? undefined : total));
  }

  /** An error or a null is the end only if the list is still available and has no later page. */
  #confirmEnd(ending: string, first: number, later: number, last?: Envelope): void {
    const fail = (evidence: string): void => { requireEnd(this.#options, `after ${this.#read} records, ${ending}`, evidence); };
    const hasRecords = (position: number): boolean => {
      const response = this.#get(this.#at(position));
      return response.ok && recordsOf(this.#options, pageOf(this.#options, response)).length > 0;
    };
    this.#end(ending, last);
    if (!hasRecords(first)) fail("the first page now fails too");
    if (hasRecords(later)) fail("the page after it has records");
  }

  #get(request: HttpRequest): HttpResponse {
    return getRecords(this.#options, () => this.#run.ctx.conn.http(this.#options.connection).request(request));
  }

  #at(position: string | number): HttpRequest {
    return { ...this.#first, query: { ...this.#first.query, [this.#paging.param ?? this.#paging.style]: position } };
  }

  /** The connection rejects a URL that is not below its own, so its credentials reach no other host. */
  #follow({ path = "", params = {} }: HttpRequest, link: string): HttpRequest {
    const target = link.replace(/#.*/s, "");
    return target.startsWith("?") ? { path: path.replace(/\?.*/s, "") + target, params } : { path: target };
  }

  #repeats(records: Data[]): boolean {
    const known = this.#digests.size;
    return this.#digests.add(hash("sha256", JSON.stringify(records), "base64")).size === known;
  }

  #repetition(): ServiceError {
    return apiFailure(this.#options.connection, `page ${this.#count + 1} repeats an earlier page; check paging.style, paging.param and paging.start`);
  }

  #counted(records: Data[], envelope: Envelope): Data[] {
    const { maxPages = defaultMaxPages } = this.#paging;
    this.#read += envelope.size ?? records.length;
    this.#envelope = envelope;
    if (++this.#count <= maxPages) return records;
    throw new ServiceError("too_large", `${this.#options.connection}: the API has more than ${maxPages} pages; raise paging.max_pages or paging.size`, 413);
  }
}

/** Reads the records of a GET request, from all its pages. */
export const pages = (options: PagesOptions): Source => (run) => {
  const { connection, path = "", params, paging } = options;
  const request = { path, ...splitParams(path, params?.(run.meta, run.ctx)) };
  if (paging === undefined) return prefetch(run, [onlyPage(options, getRecords(options, () => run.ctx.conn.http(connection).request(request)))], options.notations);
  const pager = new Pager(run, options, paging, request);
  return prefetch(run, paging.style === "page" || paging.style === "offset" ? pager.numbered() : pager.linked(), options.notations);
};
