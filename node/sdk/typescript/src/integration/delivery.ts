// Delivers mapped records to the targets, and skips what earlier attempts have delivered.
import { hash } from "@signalbox/sdk";
import type { BlockedRecords } from "./blocked";
import { type Deferred, deferredOf, resume } from "./deferred";
import { EarlyMarks } from "./earlymarks";
import { Incomplete, Invalid, Unconfirmed } from "./errors";
import { type Item, type Problem, problemOf } from "./item";
import { LateDelivery } from "./latedelivery";
import { isFinalKey } from "./latemapping";
import { ledger } from "./node";
import { type Phase, targetsOf } from "./order";
import { dueFor, identifyResults, type Outlet, placeOf, reopenDisplaced, resultIDsOf } from "./outlet";
import { hasKey, type OutdatedRecords, reopenOverwriting, type WriteLog } from "./outdated";
import type { Plan } from "./plan";
import { type Progress, resultScope } from "./progress";
import { detailsOf } from "./refusal";
import type { Reopened } from "./reopened";
import { rejectRerouted } from "./rerouted";
import { receiptsOf, reconcile, type Resend, type ResendState } from "./resend";
import { type FileContext, restoreUnmarkedPart, type RunFile, SingleFile, TrackedFile } from "./runfile";
import { Spool } from "./spool";
import { writeBatch } from "./tablebatch";
import type { CommitOptions } from "./tablecommit";
import { type Failure, type Part, TableStage } from "./tablestage";
import { inQueryTransaction } from "./transaction";
import type { Integration, Meta, RequestWriter, RunInfo } from "./types";

export interface DeliveryOptions {
  /** Distinguishes the idempotency keys of this run from all others. */
  scope: string;
  /** The first rejection ends the run. */
  strict: boolean;
  resend: Resend | undefined;
  /** Is called after an item's last mail or request, if at most the marking of its row remains. */
  onSent: (item: Item) => void;
  metaOf: (item: Item) => Meta;
  writeLog: WriteLog;
  /** Set if later input may have written the keys of this one. */
  outdated: OutdatedRecords | undefined;
  /** Set if the input may contain records that earlier runs have rejected. */
  reopened: Reopened | undefined;
  /** Set if the attempt may remove rows from mirrored tables. */
  blocked: BlockedRecords | undefined;
}

const none: ReadonlyMap<Outlet, never> = new Map<Outlet, never>();

export class Delivery {
  /** Whether repeating a delivery of this attempt would duplicate data. */
  once = false;
  /** The index of the current phase. */
  phase = 0;

  private readonly run: RunInfo;
  private readonly progress: Progress;
  private readonly options: DeliveryOptions;
  /** In the order of the list. */
  private readonly outlets: Outlet[];
  private readonly phases: Phase<Outlet>[];
  /** In the order of delivery. */
  private readonly ordered: Outlet[];
  private readonly files: ReadonlyMap<Outlet, RunFile>;
  /** By the first target of each. */
  private readonly tableStages: ReadonlyMap<Outlet, TableStage>;
  /** The targets whose marks tell what they have of each record. */
  private readonly tracked: Outlet[];
  /** The tables that can mark the query's rows. */
  private readonly marking: Outlet[];
  /** The node stores the claims of the step `changed`. */
  private readonly remembers: boolean;
  private readonly earlyMarks: EarlyMarks | undefined;
  /** Set if a target has `response`. */
  private readonly late: LateDelivery | undefined;
  /** The batches that wait for each phase after the first. */
  private readonly deferred: Spool<Deferred>[] = [];
  /** The stages of the phase that the current batch has passed. */
  private passed = 0;
  private stopped = false;

  constructor(run: RunInfo, integration: Integration, plan: Plan, progress: Progress, options: DeliveryOptions) {
    const { resend } = options;
    const { outlets, phases, ordered, tableStages } = plan;
    this.run = run;
    this.progress = progress;
    this.options = options;
    this.outlets = outlets;
    this.phases = phases;
    this.ordered = ordered;
    this.remembers = plan.remembers && run.remembers === true;
    const identities = progress.identify(integration.targets, resend?.state.targets);
    for (let i = 0; i < outlets.length; i++) outlets[i]!.identity = identities[i]!;
    for (let i = 1; i < phases.length; i++) this.deferred.push(new Spool());
    const committing: CommitOptions = {
      input: resend?.input,
      strict: options.strict,
      rereads: !resend && (plan.markingIn(run).length > 0 || run.transaction !== undefined),
      onUnconfirmed: (items, parts) => {
        for (const { outlet } of parts) options.writeLog.addUnconfirmed(outlet, outlet.index, items);
      },
    };
    this.tableStages = tableStages.length === 0 ? none : new Map(tableStages.map((stage) => [stage[0]!, new TableStage(run, progress, stage, committing)]));
    this.marking = resend ? [] : plan.markingIn(run);
    this.files = plan.files.length === 0 ? none : this.startFiles(plan);
    this.tracked = plan.files.length === 0 ? ordered : ordered.filter((outlet) => !(this.files.get(outlet) instanceof SingleFile));
    if (plan.hasResponses) {
      const hasResultIDs = (outlet: Outlet): boolean => this.tracked.includes(outlet) && this.needsResultIDs(outlet);
      this.late = new LateDelivery(run, outlets, progress, { ...options, hasResultIDs });
    }
    if (this.marking.length === 0) return;
    this.earlyMarks = new EarlyMarks(this.fileContext(), integration, outlets);
    for (const table of this.marking) table.prepared = true; // before the query
    // A run that began with other IDs retains them.
    if (!run.transaction) this.identifyPerRow(this.tracked.filter(({ identity }) => !progress.knows(identity)));
  }

  /** Looks up what earlier attempts have done with a batch. Call it before the first `deliver`. */
  restore(items: Item[]): void {
    const { records } = this.run;
    const { resend } = this.options;
    this.progress.restore(items, this.outlets);
    this.earlyMarks?.observe(items);
    if (this.hasRolledBackRejections()) for (const item of items) if (!item.problem) delete item.listed;
    this.late?.reset();
    for (let i = 0; i < this.tracked.length; i++) {
      const outlet = this.tracked[i]!;
      if (outlet.late || !this.needsResultIDs(outlet)) continue;
      const perRow = outlet.identity.state?.perRow === true;
      restoreUnmarkedPart(outlet, this.outlets, items);
      identifyResults(outlet, items, records, this.progress, perRow ? (item) => this.rowOf(item) : undefined, resend?.state.receipts?.[outlet.identity.id]?.ids);
      if (!resend && !perRow) reopenDisplaced(outlet, items, records, this.progress);
    }
    this.options.reopened?.restore(items, this.outlets);
    if (!resend && this.progress.any) rejectRerouted(this.outlets, items, this.options.strict);
    if (!resend && this.progress.isRemapped) reopenOverwriting(items, this.outlets);
    if (resend && !items.some((item) => item.problem)) reconcile(this.tracked, items, resend, records, (outlet) => this.late?.prepareResend(outlet, items));
  }

  receiptsOf(item: Item): Omit<ResendState, "meta"> {
    if (this.options.strict) return {};
    return this.options.reopened?.reject(item, this.outlets) ?? { ...receiptsOf(item, this.tracked, this.run.records), ...this.late?.stateOf(item) };
  }

  /**
   * Starts to write a batch, if all targets are tables of one connection, and returns whether that continues in the
   * background. In any case, call `deliver` with the same items before any other operation with an effect.
   */
  start(items: Item[]): boolean {
    const tables = this.tableStages.get(this.outlets[0]!);
    return tables?.outlets.length === this.outlets.length && !this.run.transaction && tables.start(items);
  }

  /**
   * Passes a batch through the current phase, and sets the problem of each item that a target rejects. Returns how many
   * items, from the first, have passed: all, unless a rejection has ended the run.
   */
  deliver(items: Item[]): number {
    const { stages, files } = this.phases[this.phase]!;
    for (this.passed = this.options.blocked?.firstStage ?? 0; this.passed < stages.length;) {
      const stage = stages[this.passed]!;
      const tables = this.tableStages.get(stage[0]!);
      if (tables) this.writeTables(items, tables);
      else this.sendRecords(items, stage[0]!);
      if (this.stopped) {
        const isLast = this.passed === stages.length - 1 && files.length === 0;
        return isLast && !tables ? items.findIndex((item) => item.problem) : 0;
      }
      this.passed++;
      if (stage[0]!.response && !this.mapLate(items, stage[0]!)) return 0;
    }
    if (this.marking.length > 0 && this.phase === this.phases.length - 1) {
      for (const item of items) if (item.incomplete && !item.problem) this.setProblem(item, item.incomplete.problem);
    }
    for (let i = 0; i < files.length; i++) this.files.get(files[i]!)!.add(items);
    return items.length;
  }

  /** Retains the items that have passed the current phase for the next one, and returns those that are finished. */
  defer(items: Item[]): Item[] {
    const spool = this.deferred[this.phase];
    if (!spool) return items;
    const waits = (item: Item): boolean => item.results !== undefined && !item.problem && !item.listed;
    const later = this.phases.slice(this.phase + 1).flatMap(targetsOf);
    if (items.some(waits)) spool.add(deferredOf(items.filter(waits), later));
    return items.filter((item) => !waits(item));
  }

  /** Delivers the files and mails of the whole run. After each that a target waits for, it yields the batches to `deliver` there. */
  * finish(evenEmpty: boolean): Iterable<Item[]> {
    for (const [phase, { files }] of this.phases.entries()) {
      this.phase = phase;
      for (const batch of this.deferred[phase - 1]?.drain() ?? []) yield resume(batch, this.outlets);
      if (this.options.blocked) yield* this.options.blocked.retry();
      for (const outlet of files) {
        if (!this.files.get(outlet)!.finish(evenEmpty)) continue;
        this.once = true;
        this.options.reopened?.advance(outlet);
      }
    }
  }

  /** Yields the batches that a failure has left waiting. */
  * abandoned(): Iterable<Item[]> {
    for (const spool of this.deferred) for (const { items } of spool.drain()) yield items;
    if (this.options.blocked) yield* this.options.blocked.abandoned();
  }

  /** Call it before the query's commit. If its response is lost, the next attempt can read other rows with equal results. */
  prepareCommit(): void {
    this.identifyPerRow(this.tracked);
    this.progress.saveTargets();
  }

  /** Throws Unrecoverable if an earlier release has marked rows of this run without delivering them. */
  requireComplete(): void {
    this.earlyMarks?.requireNone();
  }

  private fileContext(): FileContext {
    return { run: this.run, progress: this.progress, keyOf: (id) => this.keyOf(id), marksRows: this.marking.length > 0 };
  }

  private startFiles({ files, remembers, isListed }: Plan): Map<Outlet, RunFile> {
    const context = this.fileContext();
    return new Map(files.map((outlet): [Outlet, RunFile] => {
      const isLast = outlet === this.ordered.at(-1);
      const isAwaited = this.run.transaction !== undefined || remembers || (isListed && !isLast);
      return [outlet, isAwaited ? new TrackedFile(context, outlet, this.options.resend?.input) : new SingleFile(context, outlet, isLast)];
    }));
  }

  /** Writing a key again is harmless. A job's input is never corrected, so an equal row of another record is new. */
  private needsResultIDs({ writer, keyOf }: Outlet): boolean {
    return this.options.resend !== undefined || writer.kind !== "table" || !(keyOf ?? this.run.ctx.job);
  }

  /** Maps the targets that have waited for the responses of another. Returns false if a rejection has ended the run. */
  private mapLate(items: Item[], producer: Outlet): boolean {
    this.late!.complete(producer, items, (item, problem) => { this.setProblem(item, problem); });
    if (!this.options.resend) rejectRerouted(this.outlets, items, this.options.strict, producer);
    this.options.outdated?.check(items); // a response can be part of a key
    return !this.options.strict || !items.some((item) => item.problem && !item.listed && !item.blocked);
  }

  private identifyPerRow(outlets: Outlet[]): void {
    for (const { identity, writer } of outlets) if (writer.kind !== "table") identity.state = { ...identity.state, perRow: true };
  }

  /** Identifies a row by the key that marks it, so that its other columns may change. */
  private rowOf({ id, results }: Item): unknown {
    const table = this.marking.findLast((outlet) => outlet.keyOf && results![outlet.index]!.length > 0 && isFinalKey(outlet, outlet.keyOf(results![outlet.index]![0])));
    return table ? table.keyOf!(results![table.index]![0]) : id;
  }

  /** Reports whether a rejection can name a table whose rows were rolled back with the query. Its record must be written again. */
  private hasRolledBackRejections(): boolean {
    const lastStage = this.phases.at(-1)!.stages.at(-1);
    return this.run.transaction !== undefined && this.marking.some((table) => !lastStage?.includes(table));
  }

  private keyOf(id: string): string {
    return hash("sha256", `${this.options.scope} ${id}`).slice(0, 32);
  }

  private reject(item: Item, outlet: Outlet, error: unknown): void {
    this.setProblem(item, problemOf(error, `targets.${outlet.name}`, item.line));
  }

  /** Rejects an item after the stages that it has passed. */
  private setProblem(item: Item, problem: Problem): void {
    const { incomplete } = item;
    const earlier = [...this.phases.slice(0, this.phase).flatMap(targetsOf), ...this.phases[this.phase]!.stages.slice(0, this.passed).flat()];
    const received = earlier.filter(({ index, name }) => item.results![index]!.length > 0 && name !== incomplete?.target);
    item.problem = { ...incomplete?.problem, ...problem };
    item.delivered = [...new Set([...(item.delivered ?? []), ...received.map(({ name }) => name)])];
    if (!item.blocked) this.stopped = this.options.strict;
  }

  private sendRecords(items: Item[], outlet: Outlet): void {
    if (outlet.response) this.late!.load(outlet, items);
    for (let i = 0; i < items.length && !this.stopped; i++) {
      const item = items[i]!;
      this.sendRecord(item, outlet, items.length > 1 || this.ordered.length > 1);
      if (item.problem || item.incomplete || item.listed) continue;
      this.options.writeLog.addSent(outlet, outlet.index, item);
      if (this.endsAt(item, outlet)) this.options.onSent(item);
    }
  }

  /** Reports whether an item has results for an outlet, and for no later one except the tables that mark its row. */
  private endsAt({ results }: Item, outlet: Outlet): boolean {
    if (!results?.[outlet.index]?.length) return false;
    const { ordered } = this;
    for (let i = ordered.length - 1; ordered[i] !== outlet; i--) {
      if (results[ordered[i]!.index]?.length && !this.marking.includes(ordered[i]!)) return false;
    }
    return true;
  }

  /** A run with `hasOthers` deliveries stores its progress anyway, so it can afford a write before the first. */
  private sendRecord(item: Item, outlet: Outlet, hasOthers: boolean): void {
    const { resend } = this.options;
    const { ids, results, resultIDs } = dueFor(outlet, [item]);
    for (let i = 0; i < resultIDs.length; i++) {
      const id = resultIDs[i]!;
      const send = (outlet.send ??= (outlet.writer as RequestWriter).start(this.run));
      const key = this.options.reopened?.requestKey(item, outlet, id) ?? this.requestKey(item, outlet, id);
      if ((hasOthers || resultIDs.length > 1) && !hasKey(outlet)) this.progress.record();
      this.progress.flush();
      const remembered = this.remembers ? ledger.sending({ claims: item.claims ?? [] }) : "";
      let response: unknown;
      try {
        response = send(results[i], key, remembered === "" ? undefined : `${remembered}/${resultIDsOf(outlet, item).indexOf(id)}`);
      } catch (error) {
        // A resend has only this record, so its IDs do not count the equal requests of others.
        const alone = this.run.records.identify(resultScope(outlet.identity), item.results![outlet.index]!, true);
        item.requests = { ...item.requests, ...Object.fromEntries(resultIDsOf(outlet, item).map((other, j) => [alone[j], this.keyOf(other)])) };
        if (error instanceof Unconfirmed || detailsOf(error).sent === true) this.options.writeLog.addUnconfirmed(outlet, outlet.index, [item]);
        if (error instanceof Unconfirmed) {
          item.unconfirmed = true;
          this.progress.any = true; // it needs an entry, even if no record is valid
        }
        if (error instanceof Incomplete) this.rejectIncomplete(item, outlet, error, { [placeOf(outlet, item, id)]: key });
        else this.reject(item, outlet, error);
        return;
      }
      if (outlet.response) this.late!.add(item, outlet, id, response);
      outlet.received.add(id);
      this.options.reopened?.advance(outlet, [item]);
      this.once = true;
      this.progress.mark(outlet.identity, i === results.length - 1 ? ids : [], [id], resend?.input);
    }
  }

  /** An incomplete mail retains its key even if a correction changes it, so that no recipient gets it twice. */
  private requestKey(item: Item, outlet: Outlet, id: string): string {
    const earlier = this.options.resend?.state.requests;
    return earlier?.[id] ?? earlier?.[placeOf(outlet, item, id)] ?? this.keyOf(id);
  }

  /** A row that can be marked passes the later targets first. Otherwise every later run would mail it again. */
  private rejectIncomplete(item: Item, outlet: Outlet, error: Incomplete, keys: { [place: string]: string }): void {
    const { resend, strict } = this.options;
    this.progress.any = true;
    item.requests = { ...item.requests, ...keys };
    if (resend) resend.state.requests = { ...resend.state.requests, ...keys };
    if (strict || this.marking.length === 0 || item.incomplete) this.reject(item, outlet, error);
    else item.incomplete = { target: outlet.name, problem: problemOf(error, `targets.${outlet.name}`, item.line) };
  }

  private writeTables(items: Item[], stage: TableStage): void {
    if (this.remembers) ledger.sending({ claims: items.flatMap((item) => item.claims ?? []) });
    writeBatch(items, stage, {
      isStopped: () => this.stopped,
      stops: (failure) => this.options.strict && !this.mayWait(failure),
      reject: (item, failure) => { this.rejectRows(item, failure); },
      markWritten: (written, parts) => { this.markWritten(written, stage, parts); },
    });
  }

  private mayWait({ isConflict }: Failure): boolean {
    return isConflict && this.options.blocked?.accepts(this.phase) === true;
  }

  private rejectRows(item: Item, failure: Failure): void {
    if (this.mayWait(failure) && !item.leftovers) item.blocked = { stage: this.passed, delivered: item.delivered };
    this.reject(item, failure.outlet, new Invalid(failure.reason));
  }

  private markWritten(items: Item[], stage: TableStage, parts: Part[]): void {
    if (parts.length === 0) return;
    for (const { outlet } of parts) this.options.writeLog.add(outlet, outlet.index, items);
    // A rollback of the query undoes these rows, and its commit ends the run.
    if (inQueryTransaction(this.run, stage.connection)) return;
    for (const { outlet, ids, resultIDs } of parts) {
      if (this.earlyMarks) outlet.identity.state = { ...outlet.identity.state, ordered: true };
      this.progress.mark(outlet.identity, ids, resultIDs, this.options.resend?.input);
      this.options.reopened?.advance(outlet, items);
    }
    this.once ||= parts.some(({ outlet }) => outlet.keyOf === undefined);
    // The mark of a message's only delivery is stored when the run ends.
    if (items.length > 1 || stage.outlets.length < this.outlets.length) this.progress.flush();
  }
}
