// A file or mail of the whole run.
import { hash } from "@signalbox/sdk";
import type { Item } from "./item";
import type { Marks } from "./ledger";
import { dueFor, type Outlet } from "./outlet";
import { partScope, type Progress, recordScope, resultScope } from "./progress";
import { digestOf } from "./resend";
import { Spool } from "./spool";
import type { RunInfo, RunWriter } from "./types";

/** What a file needs of its delivery. */
export interface FileContext {
  run: RunInfo;
  progress: Progress;
  /** Returns the idempotency key for an ID. */
  keyOf: (id: string) => string;
  /** A table can mark the query's rows, so the next run reads those that this one does not finish. */
  marksRows: boolean;
}

/** Collects the results of a target, and delivers them together. */
export interface RunFile {
  add(items: Item[]): void;
  /** Reports whether it has delivered anything. */
  finish(evenEmpty: boolean): boolean;
}

/** Stands for a file that an earlier attempt has delivered as a SingleFile. */
const unmarkedPart = "";

/** Returns the ID of the mark that a job's run stores after it has delivered a file. */
const deliveredID = ({ records }: RunInfo, { identity }: Outlet): string => records.identify(resultScope(identity), [""], true)[0]!;

export const hasJobFile = ({ run, progress }: FileContext, outlet: Outlet): boolean =>
  progress.marked(resultScope(outlet.identity), [deliveredID(run, outlet)]).length > 0;

/** A file on which nothing else depends. A job's run delivers it once, whatever rows a later attempt reads. */
export class SingleFile implements RunFile {
  private readonly context: FileContext;
  private readonly outlet: Outlet;
  private readonly isLast: boolean;
  private collector: ReturnType<RunWriter["start"]> | undefined;
  /** Of the records in the collector, and of their results. */
  private digests = ["", ""];

  constructor(context: FileContext, outlet: Outlet, isLast: boolean) {
    this.context = context;
    this.outlet = outlet;
    this.isLast = isLast;
  }

  add(items: Item[]): void {
    const { ids, results } = dueFor(this.outlet, items);
    if (ids.length === 0) return;
    this.start().add(results);
    const ofRecords = hash("sha256", this.digests[0]! + ids.join(""));
    // Nothing can fail after the last delivery, so no correction follows it.
    this.digests = [ofRecords, this.isLast ? ofRecords : digestOf(this.context.run.records, [this.digests[1], results])];
  }

  finish(evenEmpty: boolean): boolean {
    const { run, progress, keyOf } = this.context;
    const { identity } = this.outlet;
    // A job's query may return other rows in each attempt, but a message changes only when it is corrected.
    const ids = run.ctx.job ? [deliveredID(run, this.outlet)] : run.records.identify(resultScope(identity), this.digests, true);
    if ((!this.collector && !evenEmpty) || progress.marked(resultScope(identity), ids).length > 0) return false;
    progress.flush();
    this.start().finish(keyOf(ids[0]!));
    progress.mark(identity, [], ids);
    return true;
  }

  private start(): ReturnType<RunWriter["start"]> {
    return (this.collector ??= (this.outlet.writer as RunWriter).start({ ...this.context.run, target: this.outlet.identity.id }));
  }
}

/**
 * A file that a later target or the query's commit waits for. Its records are marked, and those that only a later
 * attempt reads are delivered in a further part. The marks of a part are stored before it is written, and count once
 * the target's identity lists its key.
 */
export class TrackedFile implements RunFile {
  private readonly context: FileContext;
  private readonly outlet: Outlet;
  private readonly input: string | undefined;
  private readonly marks = new Spool<Marks[]>();
  private collector: ReturnType<RunWriter["start"]> | undefined;
  private digest = "";
  private results = 0;

  /** `input` is the digest of a resent record. */
  constructor(context: FileContext, outlet: Outlet, input: string | undefined) {
    this.context = context;
    this.outlet = outlet;
    this.input = input;
    const state = (outlet.identity.state ??= {});
    state.parts ??= [];
    if (state.parts.length === 0 && hasJobFile(context, outlet)) state.parts.push(unmarkedPart);
    if (state.pending && (outlet.writer as RunWriter).arrived?.(this.nextPart(), state.pending.key)) this.markPending();
  }

  add(items: Item[]): void {
    const { identity } = this.outlet;
    const { ids, results, resultIDs } = dueFor(this.outlet, items);
    if (ids.length === 0) return;
    this.start().add(results);
    this.marks.add([{ scope: recordScope(identity), ids }, { scope: resultScope(identity), ids: resultIDs }]);
    this.digest = hash("sha256", this.digest + resultIDs.join(""));
    this.results += results.length;
  }

  finish(evenEmpty: boolean): boolean {
    const { progress, keyOf } = this.context;
    const { id, state } = this.outlet.identity;
    const delivered = state!.parts!.length;
    if (!this.collector && (!evenEmpty || delivered > 0)) return false;
    if (this.context.marksRows) (this.outlet.writer as RunWriter).requireSettled?.();
    const key = keyOf(`${id} ${delivered} ${this.digest}`);
    state!.pending = { key, results: this.results };
    progress.saveTargets();
    for (const lists of this.marks.drain()) progress.commit({ marks: lists.map(({ scope, ids }) => ({ scope: partScope(key, scope), ids })) });
    this.start().finish(key);
    this.markPending();
    return true;
  }

  private nextPart(): RunInfo {
    return { ...this.context.run, target: this.outlet.identity.id, part: this.outlet.identity.state!.parts!.length + 1 };
  }

  private start(): ReturnType<RunWriter["start"]> {
    return (this.collector ??= (this.outlet.writer as RunWriter).start(this.nextPart()));
  }

  private markPending(): void {
    this.context.progress.markPart(this.outlet.identity, deliveredID(this.context.run, this.outlet), this.input);
  }
}

/** A file without marks has the records that reached a later target, because those came first in its attempt. */
export function restoreUnmarkedPart(outlet: Outlet, outlets: Outlet[], items: Item[]): void {
  if (outlet.identity.state?.parts?.[0] !== unmarkedPart) return;
  const later = outlets.slice(outlet.index + 1);
  for (const item of items) if (later.some(({ name }) => item.delivered?.includes(name))) item.delivered!.push(outlet.name);
}
