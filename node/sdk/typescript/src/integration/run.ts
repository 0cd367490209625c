// One attempt to process a message, a job's run or a rejected record.
import { type Ctx, ServiceError } from "@signalbox/sdk";
import { Account, describe, type ItemDetails } from "./account";
import { Backlog, mayPostpone } from "./backlog";
import { BlockedRecords } from "./blocked";
import { conceal, setConfidential } from "./confidential";
import { forgetPoint } from "./decimalpoint";
import { Delivery } from "./delivery";
import { errorText, HeldBack, Invalid, ShapeChanged, Unrecoverable } from "./errors";
import type { Item } from "./item";
import type { Begun, Commit } from "./ledger";
import { metaOf, shortID } from "./meta";
import { checkEnd, Mirror } from "./mirror";
import { ledger, Records } from "./node";
import { OutdatedRecords, WriteLog } from "./outdated";
import { resetOutlet } from "./outlet";
import { Overlap } from "./overlap";
import { Pipeline } from "./pipeline";
import { type Plan, planOf } from "./plan";
import { previewOf } from "./preview";
import { Progress } from "./progress";
import { deliverQuery } from "./querycommit";
import { rehearse } from "./rehearsal";
import { originOf, Reopened } from "./reopened";
import { RepeatedKeys } from "./repeated";
import { limitReplay } from "./replay";
import { digestOf, type Resend, resendConflict, type ResendState, withLeftovers } from "./resend";
import { RowWriters } from "./rowwriters";
import { rejectTruncated } from "./truncation";
import type { Batch, Counts, Data, Integration, Meta, RunInfo } from "./types";

/** A smaller batch is a whole message, or the end of one. */
const minOverlapped = 20;

/** The records of a rejection. */
function resentBatch(input: Data, line = 1): Batch {
  const records: Data[] = Array.isArray(input?.$rows) ? input.$rows : [input];
  if (records.length === 0 || records.some((record) => typeof record !== "object" || record === null || Array.isArray(record))) {
    throw new Invalid("a corrected record must be a JSON object");
  }
  return { records, lines: records.map(() => line) };
}

/** Separates a resent record from the operator's choices. */
function parseResent({ records }: RunInfo, input: Data, state: ResendState): { record: Data; resend: Resend } {
  const { $targets: choices, $responses: responses, ...rest } = input ?? {};
  const record = choices === undefined && responses === undefined ? input : rest;
  return { record, resend: { state, choices, responses, input: digestOf(records, record) } };
}

/** Returns the invalid items that no earlier attempt has stored. */
function invalidOf(items: Item[]): Item[] {
  const invalid: Item[] = [];
  for (let i = 0, n = items.length; i < n; i++) if (items[i]!.problem && !items[i]!.listed) invalid.push(items[i]!);
  return invalid;
}

class Attempt implements ItemDetails {
  private readonly info: RunInfo;
  private readonly integration: Integration;
  private readonly plan: Plan;
  private readonly resend: Begun["resend"];
  private readonly strict: boolean;
  private readonly progress: Progress;
  private readonly account: Account;
  private readonly scope: string;
  private readonly writeLog: WriteLog;
  private readonly outdated: OutdatedRecords | undefined;
  private readonly mayRepeat: boolean;
  private reopened: Reopened | undefined;
  private repeatedKeys!: RepeatedKeys;
  private mirror: Mirror | undefined;
  private blocked: BlockedRecords | undefined;
  private rowWriters: RowWriters | undefined;
  private delivery!: Delivery;
  private pipeline!: Pipeline;
  private batches: Iterator<Batch> | undefined;
  private readonly begun: Begun;
  private readonly overlap = new Overlap();
  private readonly backlog: Backlog | undefined;
  /** Read, but not yet passed to the targets. */
  private ahead: Item[] = [];
  /** Passed to the targets, but not yet accounted for. */
  private open: Item[] = [];
  /** Whether the current batch has all that the run writes. */
  private isWhole = false;

  constructor(info: RunInfo, integration: Integration, plan: Plan, begun: Begun) {
    const senderWaits = info.ctx.message === null && info.ctx.job === null;
    this.info = info;
    this.integration = integration;
    this.plan = plan;
    this.resend = begun.resend;
    this.strict = integration.onInvalid === "fail" || senderWaits || info.resend !== undefined;
    this.progress = new Progress(begun);
    this.account = new Account(integration, plan, this.progress, this, originOf(info, integration));
    if (begun.replay && !info.mirrors) this.account.listAlways(); // a mirror must not remove rows without a valid record
    this.writeLog = new WriteLog(begun, this.progress);
    this.outdated = begun.replay ? undefined : begun.outdated && new OutdatedRecords(begun, integration, this.progress);
    this.mayRepeat = begun.open === true;
    this.begun = begun;
    // A strict run delivers the batches before its first rejection, and a resumed one must look up skipped records too.
    const hasBacklog = info.remembers === true && !this.strict && !begun.resumed && mayPostpone(integration);
    this.backlog = hasBacklog ? new Backlog() : undefined;
    this.scope = `${integration.name} ${begun.run}`;
  }

  metaOf(item: Item): Meta {
    return this.pipeline.metaOf(item);
  }

  stateOf(item: Item): Omit<ResendState, "meta"> {
    const { leftovers, unconfirmed, collision, lookups } = item;
    return { ...this.delivery.receiptsOf(item), leftovers, unconfirmed, notation: this.integration.notation, group: this.pipeline.groupOf(item), collision, lookups, replayed: this.begun.replay };
  }

  run(input: unknown): Counts {
    try {
      return this.complete(input);
    } finally {
      this.account.close();
      for (let i = 0; i < this.plan.outlets.length; i++) resetOutlet(this.plan.outlets[i]!);
    }
  }

  private complete(input: unknown): Counts {
    try {
      this.process(input);
    } catch (error) {
      this.fail(conceal(error), input);
      throw error;
    }
    this.account.commit({ end: { once: this.delivery.once } });
    return this.account.counts;
  }

  private process(input: unknown): void {
    const { info, integration } = this;
    if (info.mirrors) this.mirror = Mirror.start(integration);
    if (this.resend) {
      const { record, resend } = parseResent(info, input, this.resend.state as ResendState);
      this.processRecords(info, () => [resentBatch(record, info.meta.line)], resend);
    } else if (integration.source.query) {
      deliverQuery(info, integration, (inside, batches) => { this.processRecords(inside, () => batches); });
    } else {
      this.processRecords(info, () => integration.source(info, input));
    }
    this.reopened?.resolve();
    this.delivery.requireComplete();
    if (info.omissions?.length) throw new Unrecoverable(info.omissions.join("; "));
    this.pipeline.comparison?.finish(this.mirror?.isComplete === true);
  }

  private processRecords(info: RunInfo, read: () => Iterable<Batch>, resend?: Resend): void {
    const { account, integration } = this;
    const pipeline = (this.pipeline = new Pipeline(info, integration, this.progress, resend?.state.lookups));
    const onSent = (item: Item): void => { account.countSent(item); };
    if (this.mayRepeat && !info.consumes) this.reopened = new Reopened(info, integration, this.progress, pipeline.comparison);
    if (this.mirror) this.blocked = new BlockedRecords(this.plan, this.strict, () => { this.removeAbsent(); });
    const { scope, strict, writeLog, outdated, reopened, blocked } = this;
    this.delivery = new Delivery(info, integration, this.plan, this.progress, { scope, strict, resend, onSent, metaOf: (item) => pipeline.metaOf(item), writeLog, outdated, reopened, blocked });
    this.mirror?.open(info, (item) => pipeline.metaOf(item));
    this.repeatedKeys = new RepeatedKeys(info, integration.targets);
    if (pipeline.comparison) pipeline.comparison.onSkipped = (others) => { this.repeatedKeys.reserve(others); };
    this.rowWriters = RowWriters.of(info, integration, pipeline);
    if (this.backlog) pipeline.comparison!.postponesClaims = true;
    this.batches = read()[Symbol.iterator]();
    let excluded = false;
    try {
      for (let next = this.nextBatch(); !next.done; next = this.nextBatch()) {
        if (next.value.excluded) excluded = true;
        this.processBatch(next.value, resend);
      }
      this.deliverBacklog();
      if (!resend) for (const items of pipeline.groups()) this.deliver(items);
    } finally {
      this.overlap.end(); // its error precedes one of the next batch
    }
    account.requireValid();
    this.outdated?.requireAllCollected();
    writeLog.awaitTurn(integration.targets, undefined);
    if (pipeline.read === 0 && !excluded && integration.onEmpty === "fail") throw new Invalid("the input has no records; check the system that sends it");
    if (this.plan.files.length > 0 || blocked) for (const items of this.delivery.finish(integration.onEmpty === "write" && !this.resend && !this.begun.replay)) this.pass(items);
    account.settleCollected("written");
    this.outdated?.requireNoneHeld();
    this.removeAbsent();
    this.mirror?.finish(pipeline.comparison);
    if (this.mirror && pipeline.read > 0) this.writeLog.addMirrors(integration.targets);
    if (info.transaction) this.delivery.prepareCommit();
  }

  private removeAbsent(): void {
    if (this.mirror) this.account.note("removed", this.mirror.removeAbsent(this.pipeline.comparison, this.strict));
  }

  /** The records before a damaged part of the input are delivered. */
  private nextBatch(): IteratorResult<Batch> {
    try {
      return this.batches!.next();
    } catch (error) {
      this.deliverBacklog();
      throw error;
    }
  }

  private processBatch(batch: Batch, resend: Resend | undefined): void {
    const { integration, pipeline } = this;
    const changed = batch.changed ?? (this.resend && integration.source.check?.(batch.records));
    // A changed shape rejects a resent record, and otherwise fails the message as a whole.
    this.ahead = pipeline.itemsOf(changed ? { ...batch, changed: this.resend ? changed : undefined } : batch);
    if (changed || batch.end !== undefined) this.deliverBacklog(); // either can fail the run
    if (changed) throw changed;
    this.mirror?.noteRead(batch);
    if (batch.end !== undefined && this.info.mirrors) checkEnd(integration, batch, this.mirror);
    else if (batch.end !== undefined) rejectTruncated(this.info, batch, this.ahead.at(-1));
    if (batch.skipped) {
      this.overlap.settle(); // the counts of the previous batch must not include them
      this.account.count("skipped", batch.skipped);
    }
    this.isWhole = batch.isWhole === true && integration.steps?.some((step) => "groupBy" in step) !== true;
    const items = pipeline.process(this.ahead);
    // A resend is compared with its earlier deliveries as a whole, even if it has become several groups.
    this.deliver(resend ? this.checkResent(items.concat(...pipeline.groups()), resend.state) : items);
  }

  private checkResent(items: Item[], state: ResendState): Item[] {
    const { notation } = this.integration;
    const reason = resendConflict(state, notation, items.map((item) => this.pipeline.groupOf(item)));
    if (reason !== undefined) for (const item of items) item.problem = { stage: "source", line: item.line, reason };
    state.notation = notation; // the rejection stores it, so the operator is asked once
    return items;
  }

  private deliver(items: Item[]): void {
    if (this.mirror) this.rowWriters?.repair(items);
    else this.rowWriters?.note(items);
    const repeated = this.repeatedKeys.find(items, this.pipeline, (this.resend?.state as ResendState | undefined)?.collision).length;
    this.overlap.settle();
    this.ahead = [];
    this.open = items;
    this.mirror?.observe(items, this.pipeline.totalsIn(items));
    this.account.note("repeated", repeated);
    const skipped = this.backlog?.add(items);
    if (skipped) this.postpone(skipped);
    else this.send(this.backlog ? this.backlog.take().concat(items) : items);
  }

  /** Ends a batch whose other items are in the backlog. */
  private postpone(skipped: Item[]): void {
    this.open = [];
    this.account.settle(skipped, 0);
    if (this.backlog!.isFull) this.deliverBacklog();
    if (this.pipeline.read > 1) this.account.commit();
  }

  private deliverBacklog(): void {
    const items = this.backlog?.take() ?? [];
    if (items.length > 0) this.send(items);
  }

  private send(items: Item[]): void {
    this.open = items;
    this.writeLog.awaitTurn(this.integration.targets, this.isWhole ? items : undefined);
    this.pipeline.comparison?.storeClaims();
    limitReplay(this.begun, items, this.integration.targets);
    this.delivery.restore(items);
    this.rowWriters?.reopen();
    this.mirror?.reopen(items);
    this.outdated?.check(items);
    if (this.mayOverlap(items) && this.delivery.start(items)) this.overlap.defer(() => { this.pipeline.preservingMeta(() => { this.pass(items); }); });
    else this.pass(items);
  }

  /** Reports whether the next batch may be mapped while this one is written. The step `changed` depends on the outcome. */
  private mayOverlap(items: Item[]): boolean {
    return items.length >= minOverlapped && this.begun.background === true && !this.resend && !this.pipeline.comparison && !this.endsRun(items);
  }

  private endsRun(items: Item[]): boolean {
    return this.strict && invalidOf(items).length > 0;
  }

  /** Delivers a batch to the targets that do not wait for an undelivered file. */
  private pass(items: Item[]): void {
    this.open = items;
    let passed = this.endsRun(items) ? 0 : this.delivery.deliver(items);
    const waiting = this.blocked ? this.setAside(items) : 0;
    if (waiting > 0) passed = passed === items.length + waiting ? items.length : 0; // a rejection has ended the run
    if (passed === items.length) this.pipeline.comparison?.settle(items);
    this.open = passed === items.length ? [] : items.splice(passed);
    const finished = this.delivery.defer(items);
    this.account.settle(finished, items.length - finished.length + waiting);
    this.reopened?.settle(finished);
    if (this.mirror && this.progress.any) this.writeLog.addMirrors(this.integration.targets);
    this.writeLog.endBatch(this.account.counts.rejected > 0, finished);
    const invalid = invalidOf(this.open);
    if (invalid[0]) throw new Invalid(describe(this.account.rejectionOf(invalid[0])) + (invalid.length > 1 ? ` (and ${invalid.length - 1} more)` : ""));
    if (this.pipeline.read > 1) this.account.commit();
  }

  /** Reports a batch to the mirror. It removes the records that wait for the removal from `items`, and returns their number. */
  private setAside(items: Item[]): number {
    const blocked = this.blocked!;
    const { phase } = this.delivery;
    if (phase <= blocked.phase) this.mirror!.settle(phase === blocked.phase ? items : items.filter((item) => item.problem ?? item.listed));
    const waiting = phase === blocked.phase ? blocked.take(items) : 0;
    if (waiting > 0) this.pipeline.comparison?.confirmAtEnd();
    return waiting;
  }

  private fail(error: unknown, input: unknown): void {
    const { account } = this;
    const isFinal = error instanceof Invalid;
    const message = errorText(error);
    try {
      (this.pipeline as Pipeline | undefined)?.comparison?.abandon();
      this.writeLog.endBatch(true);
      // A batch that was read during a failed write counts as unread.
      const open = this.overlap.hasFailed ? this.open : this.open.concat(this.backlog?.take() ?? [], this.ahead.splice(0));
      if (!isFinal) for (const item of open) delete item.problem; // the retry decides
      account.abandon(open);
      account.settleCollected("unprocessed");
      this.abandonDeferred();
      if (isFinal) this.abandonUnread();
      const records = isFinal ? account.unlisted : [];
      const missing = error instanceof ShapeChanged ? error.fields : [...new Set(records.flatMap((one) => one.missing ?? []))];
      const end = { error: message, records, ...(missing.length > 0 && { missing }), ...(error instanceof Unrecoverable && { final: true }) };
      account.commit({ ...(isFinal && this.rejectAgain(input)), end });
    } catch (failure) {
      // A final error must not hide that progress was lost, because only a retry can store it.
      if (isFinal) throw failure;
    }
  }

  /** Records the business keys of the records that wait for a later target. */
  private abandonDeferred(): void {
    if (!this.account.hasKeys || this.batches === undefined) return;
    try {
      for (const items of this.delivery.abandoned()) {
        this.account.abandon(items);
        this.account.commit();
      }
    } catch {
      // The first error is the one to report.
    }
  }

  /** Reads the rest of a failed message, so that a search finds its business keys. */
  private abandonUnread(): void {
    if (!this.account.hasKeys || this.info.ctx.job !== null || this.batches === undefined) return;
    try {
      this.pipeline.read -= this.ahead.length;
      if (this.ahead.length > 0) this.abandonRecords(this.ahead.map(({ source }) => source));
      for (let next = this.batches.next(); !next.done; next = this.batches.next()) this.abandonRecords(next.value.records);
    } catch {
      // The first error is the one to report.
    }
  }

  private abandonRecords(records: Data[]): void {
    this.account.commit();
    this.account.abandon(this.pipeline.itemsOf({ records, ids: [] }));
  }

  private rejectAgain(record: unknown): Commit {
    const [first] = this.account.unlisted;
    if (!this.resend || !first) return {};
    const state = this.resend.state as ResendState;
    const { leftovers, unconfirmed } = first.state as ResendState;
    if (leftovers) state.leftovers = { ...state.leftovers, ...leftovers };
    if (unconfirmed) state.unconfirmed = true;
    // A corrected group may have become several, whose progress differs; their marks record it.
    const isKnown = first.count === this.pipeline.read && first.delivered.length > 0;
    const delivered = withLeftovers(isKnown ? first.delivered : (this.resend.delivered ?? []), state);
    return { rejected: [{ ...first, id: this.resend.id, record, count: this.pipeline.read, delivered, state }] };
  }
}

/** Reads the records of the input, passes them through the steps, and delivers them to the targets. */
export function run(ctx: Ctx, input: unknown, integration: Integration): Counts {
  const plan = planOf(integration);
  const begun = ledger.begin({ name: integration.name, keyPaths: integration.keyPaths, overwrites: plan.overwrites, remembers: plan.remembers });
  setConfidential(begun.confidential === true);
  forgetPoint();
  const { resend, preview } = begun;
  const meta = resend ? (resend.state as ResendState).meta : metaOf(ctx, input, begun.run, begun.time);
  if (preview && !resend) Object.assign(meta, preview.meta);
  const allowEmpty = integration.onEmpty === "skip" || integration.onEmpty === "write";
  const info: RunInfo = { ctx, meta, allowEmpty, mirrors: plan.mirrors, mirrorKeys: plan.mirrorKeys, records: new Records(), preview: Boolean(preview), omissions: [], doubts: [], remembers: begun.remembers, overwritesNewer: begun.outdated === "count", ...(resend && { resend: shortID(begun.run) }) };
  try {
    if (begun.rehearsal) return rehearse({ ...info, rehearsal: true }, integration, input);
    if (!preview) return new Attempt(info, integration, plan.of(begun), begun).run(input);
    // Only the editor requests a preview, and it expects this result.
    return previewOf(info, integration, preview.records ? [{ records: preview.records }] : integration.source(info, input)) as unknown as Counts;
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    if (error instanceof HeldBack) throw new ServiceError("held_back", error.message, 422);
    throw new ServiceError("invalid_record", error.message, 422, error instanceof ShapeChanged ? { missing: error.fields } : undefined);
  }
}
