import { type Ctx, hash, type HttpRequest, type HttpResponse, ServiceError } from "@signalbox/sdk";
import type { ColumnNotation } from "./notation";
import { PageOverlap } from "./pageoverlap";
import { prefetch } from "./prefetch";
import { bodyOf, type GetOptions, readRecords, type ResponsePath, splitParams, valuesAt } from "./requests";
import type { Data, Meta, RunInfo, Source } from "./types";
import { apiFailure, noteDoubt, type Progress, repeating, type Verdict } from "./verdict";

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

const defaultMaxPages = 10_000;
/** APIs that filter after paging can return several empty pages in a row. */
const defaultMaxEmptyPages = 100;

interface Page {
  body: Data;
  records: Data[];
  verdict: Verdict;
}

/** The pages of one run. */
class Pager {
  readonly #run: RunInfo;
  readonly #options: PagesOptions;
  readonly #paging: Paging;
  readonly #first: HttpRequest;
  readonly #digests = new Set<string>();
  readonly #overlap: PageOverlap;
  #count = 0;
  #read: Progress = { records: 0, pages: 0 };
  /** The evidence of further records in the last page that was counted. */
  #more: string | undefined;
  /** Of the last page that was counted or empty. */
  #doubt: string | undefined;

  constructor(run: RunInfo, options: PagesOptions, paging: Paging, request: HttpRequest) {
    const { sizeParam, size } = paging;
    this.#run = run;
    this.#options = options;
    this.#paging = paging;
    this.#overlap = new PageOverlap(run);
    this.#first = sizeParam === undefined || size === undefined ? request : { ...request, query: { ...request.query, [sizeParam]: size } };
  }

  /** Reads all pages. */
  *all(): Iterable<Data[]> {
    yield* this.#isNumbered ? this.#numbered() : this.#linked();
    this.#requireStable(this.#overlap.repeatedKey);
    noteDoubt(this.#run, this.#doubt);
  }

  get #isNumbered(): boolean {
    return this.#paging.style === "page" || this.#paging.style === "offset";
  }

  /** Reads by page number or offset, up to an empty page. A short page is not the end, because servers cap the size. */
  *#numbered(): Iterable<Data[]> {
    const { style, start = style === "page" ? 1 : 0, size = 0 } = this.#paging;
    let longest = 0;
    let short = false;
    for (let position = start; ;) {
      // After their last page, some servers return an error or repeat that page.
      const page = this.#get(this.#at(position), this.#count === 0 ? [] : short ? [400, 404, 416] : [404, 416]);
      const later = position + (style === "page" ? 1 : longest);
      if (typeof page === "number") return this.#confirmEnd(`the next page returned ${page}`, start, later, this.#more);
      const { body, records, verdict } = page;
      if (this.#count === 0) this.#requireFirst(page);
      if (records.length === 0) {
        const hasList = valuesAt(body, this.#options.records ?? []).some((list) => list !== null);
        return hasList || this.#count === 0 ? this.#end("the next page is empty", verdict.more) : this.#confirmEnd("the next page has no list", start, later, verdict.more);
      }
      if (this.#repeats(records)) {
        if (records.length < longest || this.#read.reached) return this.#end("the last page is repeated", this.#more);
        throw this.#repetition();
      }
      yield this.#counted(page);
      short = records.length < (longest === 0 ? size : longest);
      longest = Math.max(longest, records.length);
      position += style === "page" ? 1 : records.length;
    }
  }

  /** Reads until a response names no next page, or is empty after the stated total. */
  *#linked(): Iterable<Data[]> {
    const { style, next: path = ["next"], maxPages: maxEmptyPages = defaultMaxEmptyPages } = this.#paging;
    const noNext = `the response has no ${style === "link" ? "next link in its body and no Link header with a next page" : `value in ${path.join(".")}`}`;
    let previous: unknown;
    let emptyPages = 0;
    for (let request = this.#first; ;) {
      const page = this.#get(request) as Page;
      const { body, records, verdict } = page;
      const next = (style === "link" ? verdict.link : this.#nextIn(body)) ?? "";
      const last = ["", false, 0].includes(next);
      const evidence = verdict.exhausted ? undefined : verdict.more;
      if (records.length === 0 && (last || next === previous || verdict.exhausted)) return this.#end("the next page is empty", evidence);
      emptyPages = records.length === 0 ? emptyPages + 1 : 0;
      if (emptyPages > maxEmptyPages) throw this.#endless(maxEmptyPages);
      if (records.length > 0 && this.#repeats(records)) throw this.#repetition();
      yield this.#counted(page);
      if (last) return this.#end(noNext, verdict.more);
      if (typeof next === "object") throw apiFailure(this.#options.connection, `${path.join(".")} is not a cursor or URL; set paging.next to a field inside it`);
      request = style === "cursor" ? this.#at(next) : this.#follow(request, String(next));
      previous = next;
    }
  }

  #nextIn(body: Data): Data {
    return this.#paging.style === "link" ? undefined : valuesAt(body, this.#paging.next ?? ["next"]).at(-1);
  }

  /** Fails a run whose reading has ended although there is evidence of further records. */
  #end(ending: string, evidence: string | undefined): void {
    const { connection, allowPartial } = this.#options;
    if (evidence === undefined || allowPartial) return;
    const advice = "check request.paging, or set request.allow_partial to accept this, unless a table is mirrored";
    throw apiFailure(connection, `the list is incomplete: after ${this.#read.records} records, ${ending}, but ${evidence}; ${advice}`);
  }

  /** An error or a null is the end only if the list is still available and has no later page. */
  #confirmEnd(ending: string, first: number, later: number, evidence: string | undefined): void {
    this.#end(ending, evidence);
    if (this.#firstRecordAt(first) === undefined) this.#end(ending, "the first page now fails too");
    if (this.#firstRecordAt(later) !== undefined) this.#end(ending, "the page after it has records");
  }

  /** Fails if the default start has skipped a page 0. A total reveals that at the end, which a preview may not reach. */
  #requireFirst({ records, verdict }: Page): void {
    const { style, start } = this.#paging;
    if (style !== "page" || start !== undefined || this.#options.allowPartial || (verdict.read?.totals && !this.#run.preview)) return;
    const [first, zero] = [JSON.stringify(records[0]), this.#firstRecordAt(0, "is empty")];
    // An API that counts from 1 often returns page 1 instead, whose first record may have changed meanwhile.
    if (zero === undefined || zero === first || this.#firstRecordAt(1) !== first) return;
    throw apiFailure(this.#options.connection, "the list is incomplete: reading starts at page 1, but page 0 has other records; set paging.start to 0, or to 1 to skip them");
  }

  /** Returns the JSON of the first record of a page, or undefined if it has none or is an error. */
  #firstRecordAt(position: number, errorDocument: "throws" | "is empty" = "throws"): string | undefined {
    const response = this.#send(this.#at(position));
    if (!response.ok) return undefined;
    try {
      return JSON.stringify(readRecords({ ...this.#options, allowPartial: true }, response, bodyOf(this.#options, response), { role: "source" }).records[0]);
    } catch (error) {
      if (errorDocument === "throws" || !ServiceError.is(error, "outgoing_failed")) throw error;
      return undefined;
    }
  }

  #send(request: HttpRequest): HttpResponse {
    return this.#run.ctx.conn.http(this.#options.connection).request(request);
  }

  /** Returns the next page, or its status if that is one of `endStatuses`. */
  #get(request: HttpRequest, endStatuses: readonly number[] = []): Page | number {
    const { connection } = this.#options;
    try {
      return repeating(connection, () => this.#load(request, endStatuses));
    } catch (error) {
      if (this.#count > 0 && ServiceError.is(error)) error.message += ` (page ${this.#count + 1})`;
      throw error;
    }
  }

  #load(request: HttpRequest, endStatuses: readonly number[]): Page | number {
    const { start = 0 } = this.#paging;
    const response = this.#send(request);
    if (endStatuses.includes(response.status)) return response.status;
    const body = bodyOf(this.#options, response);
    const page = { numbered: this.#isNumbered, knowsNext: this.#count > 0 || this.#nextIn(body) !== undefined, skips: start > 1, read: this.#read };
    const { records, verdict } = readRecords(this.#options, response, body, { role: "source", mirror: this.#run.mirrors, page });
    if (records.length === 0) this.#doubt = verdict.doubt;
    return { body, records, verdict };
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

  #endless(emptyPages: number): ServiceError {
    const advice = "if it names one after its last page too, use paging.style page or offset; otherwise raise paging.max_pages";
    return apiFailure(this.#options.connection, `after ${this.#read.records} records, the API returned more than ${emptyPages} empty pages in a row that each name a next page; ${advice}`);
  }

  #requireStable(evidence: string | undefined): void {
    if (evidence === undefined) return;
    const advice = "run it again, or request a unique sort order, such as by ID";
    throw apiFailure(this.#options.connection, `the list is incomplete: it has changed while it was read (${evidence}); ${advice}`);
  }

  /** Without a mirror, a repeated record is harmless if a cursor has led to it, or if a new record has shifted the list. */
  #checkOverlap({ records, verdict }: Page): void {
    const { mirrors } = this.#run;
    if (this.#options.allowPartial || (!mirrors && !this.#isNumbered)) return;
    const evidence = this.#overlap.add(records, this.#count + 1);
    const hasGrown = (verdict.read?.totals?.[0]?.value ?? 0) > (this.#read.totals?.[0]?.value ?? Infinity);
    if (mirrors || !hasGrown) this.#requireStable(evidence);
  }

  #counted(page: Page): Data[] {
    const { records, verdict } = page;
    const { maxPages = defaultMaxPages } = this.#paging;
    this.#checkOverlap(page);
    this.#read = verdict.read ?? this.#read;
    this.#more = verdict.more;
    this.#doubt = verdict.doubt;
    if (++this.#count <= maxPages) return records;
    throw new ServiceError("too_large", `${this.#options.connection}: the API has more than ${maxPages} pages; raise paging.max_pages or paging.size`, 413);
  }
}

function onlyPage(run: RunInfo, options: PagesOptions, request: HttpRequest): Data[] {
  const response = run.ctx.conn.http(options.connection).request(request);
  const { records, verdict } = readRecords(options, response, bodyOf(options, response), { role: "source", mirror: run.mirrors });
  noteDoubt(run, verdict.doubt);
  return records;
}

/** Reads the records of a GET request, from all its pages. */
export const pages = (options: PagesOptions): Source => (run) => {
  const { connection, path = "", params, paging } = options;
  const request = { path, ...splitParams(path, params?.(run.meta, run.ctx)) };
  if (paging === undefined) return prefetch(run, [repeating(connection, () => onlyPage(run, options, request))], options.notations);
  return prefetch(run, new Pager(run, options, paging, request).all(), options.notations);
};
