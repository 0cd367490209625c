// Accounts for every record of a run: its count, its business keys and, if it is rejected, its entry in the list.
import { type Blob, blobs, json } from "@signalbox/sdk";
import { textOf } from "./convertpaths";
import { Invalid } from "./errors";
import type { Item } from "./item";
import type { Commit, Keys, Rejection } from "./ledger";
import { shownFile } from "./meta";
import type { Plan } from "./plan";
import { type Progress, rejectedScope } from "./progress";
import { type ResendState, withLeftovers } from "./resend";
import type { Counts, Data, Integration, Meta } from "./types";

/** A run that starts with more invalid records fails without reading the others. */
const maxHeld = 10_000;
const maxCited = 1000;

export const describe = ({ file, line, reason }: Pick<Rejection, "file" | "line" | "reason">): string => `${file === undefined ? "record" : `${file}, line`} ${line}: ${reason}`;

function appendKey(values: string[], found: unknown): void {
  if (Array.isArray(found)) {
    for (const one of found) appendKey(values, one);
    return;
  }
  const text = textOf(found, "") ?? "";
  if (text !== "" && text !== values[values.length - 1]) values.push(text);
}

function readKey(values: string[], read: (record: Data, meta: Meta) => unknown, record: Data, meta: Meta): void {
  try {
    appendKey(values, read(record, meta));
  } catch (error) {
    if (!(error instanceof Invalid)) throw error; // an invalid record may lack its key
  }
}

/** What an attempt knows about its items. */
export interface ItemDetails {
  metaOf: (item: Item) => Meta;
  stateOf: (item: Item) => Omit<ResendState, "meta">;
}

type OutcomeKeys = { written: Keys; skipped: Keys; unprocessed: Keys };

export class Account {
  readonly counts: Counts = { read: 0, written: 0, skipped: 0, rejected: 0 };
  /** The first invalid records that are not in the list. */
  unlisted: Rejection[] = [];

  private readonly progress: Progress;
  private details: ItemDetails | undefined;
  private readonly origin: string;
  private readonly readers: [string, NonNullable<Integration["keys"]>[string]][];
  /** Of the next commit. */
  private keys: OutcomeKeys | undefined;
  /** Rejections wait here until a record is valid, because otherwise the whole message fails. */
  private readonly held: Blob[] = [];
  private readonly retained: string[] = [];
  private anyValid = false;
  /** The records that `countSent` has counted, and that are not settled. */
  private sent = 0;
  /** The indexes of the targets that deliver at the end of the run, and the records that wait for them. */
  private readonly collecting: number[];
  private collected: { count: number; keys: Blob[] } | undefined;

  /** Call `close` afterwards. */
  constructor({ keys }: Integration, plan: Plan, progress: Progress, details: ItemDetails, origin: string) {
    this.progress = progress;
    this.details = details;
    this.origin = origin;
    this.readers = keys ? Object.entries(keys) : [];
    this.collecting = plan.collecting;
    progress.account = this;
  }

  /** Breaks the reference cycles of an attempt. The VM then frees it at once, instead of searching its heap later. */
  close(): void {
    this.details = undefined;
    this.progress.account = undefined;
  }

  /** Lists rejections even if no record is valid, because a failed replay stops that of older input. */
  listAlways(): void {
    this.anyValid = true;
  }

  get hasKeys(): boolean {
    return this.readers.length > 0;
  }

  count(outcome: "written" | "skipped" | "rejected", count: number): void {
    this.counts[outcome] += count;
    this.counts.read += count;
  }

  /** Adds to a count that is not an outcome of records. */
  note(name: "removed" | "repeated", count: number): void {
    if (count > 0) this.counts[name] = (this.counts[name] ?? 0) + count;
  }

  /** Counts an item as written before its batch is finished, because a batch of mails or requests can take hours. */
  countSent(item: Item): void {
    item.sent = true;
    this.sent += item.count ?? 1;
  }

  /** Returns the counts so far, including the items of `countSent`. */
  currentCounts(): Counts {
    const { counts, sent } = this;
    return sent === 0 ? counts : { ...counts, read: counts.read + sent, written: counts.written + sent };
  }

  /**
   * Records the outcomes of finished items. `deferred` valid ones of their batch wait for a later target. It throws
   * Invalid if a rejected one could not be resent alone.
   */
  settle(all: Item[], deferred: number): void {
    if (this.sent > 0) for (let i = 0; i < all.length; i++) this.uncountSent(all[i]!);
    const items = this.collecting.length === 0 ? all : this.withoutCollected(all);
    const rejected: Rejection[] = [];
    const keyed = this.hasKeys ? { written: [] as Item[], skipped: [] as Item[] } : undefined;
    let written = 0;
    let skipped = 0;
    for (let i = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      if (item.problem !== undefined || item.listed) {
        this.count("rejected", item.count ?? 1);
        if (item.listed) this.retained.push(item.id);
        else rejected.push(this.rejectionOf(item));
        continue;
      }
      if (item.results) written += item.count ?? 1;
      else skipped += item.count ?? 1;
      if (keyed) (item.results ? keyed.written : keyed.skipped).push(item);
    }
    if (keyed) {
      this.addKeys(this.pendingKeys().written, keyed.written);
      this.addKeys(this.pendingKeys().skipped, keyed.skipped);
    }
    this.count("written", written);
    this.count("skipped", skipped);
    this.anyValid ||= written + skipped + deferred > 0 || this.collected !== undefined || this.progress.any;
    if (rejected.length > 0) this.hold(rejected);
    if (this.anyValid) this.list();
    else if (this.counts.rejected > maxHeld) this.requireValid();
  }

  /** Records the outcome of the records in the files and mails of the whole run. */
  settleCollected(outcome: "written" | "unprocessed"): void {
    if (this.collected === undefined) return;
    const { count, keys } = this.collected;
    this.collected = undefined;
    if (outcome === "written") this.count("written", count);
    for (const blob of keys) this.progress.commit({ keys: { [outcome]: json.parse<Keys>(blobs.text(blob)) } });
  }

  /** Records items that a failure leaves unfinished. */
  abandon(items: Item[]): void {
    for (const item of items) {
      if (item.problem) {
        this.uncountSent(item);
        this.count("rejected", item.count ?? 1);
      }
      if (item.problem && this.unlisted.length < maxCited) this.unlisted.push(this.rejectionOf(item));
      else this.addKeys(this.pendingKeys()[item.sent && !item.problem ? "written" : "unprocessed"], [item]);
    }
  }

  /** Throws Invalid if all records so far are rejected. */
  requireValid(): void {
    const first = this.unlisted[0];
    if (first) throw new Invalid(this.counts.rejected === 1 ? describe(first) : `no record is valid (${this.counts.rejected} rejected); the first is ${describe(first)}`);
  }

  /** Adds the counts and keys to a commit, and stores it. */
  commit(commit: Commit = {}): void {
    commit.counts = this.currentCounts();
    if (this.retained.length > 0) commit.retained = this.retained.splice(0);
    if (this.hasKeys) commit.keys = this.pendingKeys();
    this.keys = undefined;
    this.progress.commit(commit);
  }

  rejectionOf(item: Item): Rejection {
    const meta = { ...this.details!.metaOf(item) };
    const state: ResendState = { meta, ...this.details!.stateOf(item) };
    const { id, source: record, count = 1 } = item;
    const delivered = withLeftovers(item.delivered ?? [], state);
    return { ...item.problem!, id, record, count, delivered, state, origin: this.origin, keys: this.addKeys({}, [item]), ...(meta.file !== undefined && { file: shownFile(meta) }) };
  }

  private pendingKeys(): OutcomeKeys {
    return (this.keys ??= { written: {}, skipped: {}, unprocessed: {} });
  }

  private uncountSent(item: Item): void {
    if (item.sent) this.sent -= item.count ?? 1;
  }

  private withoutCollected(items: Item[]): Item[] {
    const waiting: Item[] = [];
    const others = items.filter((item) => {
      if (item.problem !== undefined || item.listed || !this.collecting.some((i) => item.results?.[i]?.length)) return true;
      (this.collected ??= { count: 0, keys: [] }).count += item.count ?? 1;
      waiting.push(item);
      return false;
    });
    const keys = this.addKeys({}, waiting);
    if (Object.keys(keys).length > 0) this.collected!.keys.push(blobs.from(JSON.stringify(keys)));
    return others;
  }

  private hold(rejected: Rejection[]): void {
    this.unlisted.push(...rejected.slice(0, maxCited - this.unlisted.length).map((one) => ({ ...one, record: one === rejected[0] ? one.record : null })));
    const transient = rejected.find(({ record }) => record === undefined || JSON.stringify(record).includes('"$blob":"sbxblob_'));
    if (transient) throw new Invalid(describe(transient));
    this.held.push(blobs.from(JSON.stringify(rejected)));
  }

  private list(): void {
    if (this.held.length + this.unlisted.length === 0) return;
    for (const blob of this.held.splice(0)) {
      const rejected = json.parse<Rejection[]>(blobs.text(blob));
      blobs.release(blob);
      this.progress.commit({ rejected, marks: [{ scope: rejectedScope, ids: rejected.map(({ id }) => id) }] });
    }
    this.unlisted = [];
  }

  private addKeys(keys: Keys, items: Item[]): Keys {
    if (items.length === 0) return keys;
    for (const [name, read] of this.readers) {
      if (!Object.hasOwn(keys, name)) Object.defineProperty(keys, name, { value: [], enumerable: true });
      const values = keys[name]!;
      for (const item of items) {
        const meta = this.details!.metaOf(item);
        if (item.members === undefined) readKey(values, read, item.record, meta);
        else for (const member of item.members) readKey(values, read, member, meta);
      }
    }
    return keys;
  }
}
