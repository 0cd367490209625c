// Continues the delivery of the records that earlier runs have rejected, so that each has one entry and one delivery.
import { hash } from "@signalbox/sdk";
import { type Comparison, remembers } from "./changed";
import { Invalid } from "./errors";
import { formerIDs } from "./formerresults";
import { type Identity, identifyTargets } from "./identity";
import type { Item } from "./item";
import type { OpenEntry } from "./ledger";
import { ledger } from "./node";
import { mayMark } from "./order";
import { hasKey, isWrittenAfter } from "./outdated";
import { type Outlet, resultIDsOf } from "./outlet";
import { partScope, type Progress, recordScope, resultScope } from "./progress";
import { digestOf, type ResendState } from "./resend";
import { inQueryTransaction } from "./transaction";
import type { ChangedStep, Integration, RunInfo } from "./types";

/** The rejection of a record, while this run delivers it. Its IDs and keys are those that a resend would use. */
interface Entry {
  item: Item;
  /** The ID of the run that would resend it. */
  run: string;
  /** By the index of the target, followed by those of removed targets. */
  targets: Identity[];
  state: ResendState & Required<Pick<ResendState, "receipts">> & { requests: { [id: string]: string } };
}

/** Returns what the resends of a rejection have marked for a target. */
function resentMarks({ marks = {} }: OpenEntry, { state }: Identity, scope: string): string[] {
  return (state?.parts?.map((key) => partScope(key, scope)) ?? [scope]).flatMap((one) => marks[one] ?? []);
}

/** Only a resend has the responses of earlier resends, and knows which results of a late target it can skip. */
function needsResend(stored: OpenEntry, { response, late }: Outlet, identity: Identity): boolean {
  if (!response && !late) return false;
  const isPartial = (stored.state as ResendState).receipts?.[identity.id]?.complete === false;
  return resentMarks(stored, identity, resultScope(identity)).length > 0 || (isPartial && late !== undefined);
}

/** Identifies what the step `changed` can distinguish besides a record's own values. It is empty for a job. */
export function originOf({ ctx, meta }: RunInfo, integration: Integration): string {
  const step = integration.steps?.find((one): one is ChangedStep => "comparison" in one);
  if (!step || ctx.job !== null) return "";
  const usesMeta = step.comparison.read.length !== 1;
  return hash("sha256", JSON.stringify([meta.topic, meta.key, meta.sender, meta.params, meta.query, usesMeta && [meta.file, meta.folder, meta.subject]])).slice(0, 16);
}

export class Reopened {
  private readonly run: RunInfo;
  private readonly integration: Integration;
  private readonly progress: Progress;
  private readonly comparison: Comparison | undefined;
  /** Each record is meant to be delivered in only one run. Otherwise every run delivers all that it reads. */
  private readonly deliversOnce: boolean;
  private readonly entries = new Map<string, Entry>();
  /** The IDs of the entries whose records have passed all targets, but wait for the end of the run. */
  private readonly waiting: string[] = [];

  constructor(run: RunInfo, integration: Integration, progress: Progress, comparison: Comparison | undefined) {
    this.comparison = comparison;
    this.run = run;
    this.integration = integration;
    this.progress = progress;
    this.deliversOnce = remembers(integration) || integration.targets.some((target) => mayMark(integration, target, run));
  }

  /** Claims the rejections of a batch's records, and skips what the targets have received of them. */
  restore(all: Item[], outlets: Outlet[]): void {
    const items = all.filter((item) => !item.listed && (item.problem ?? item.results));
    if (items.length === 0) return;
    const superseded: string[] = [];
    for (const { index, busy, entries = [] } of ledger.reopen({ ids: items.map(({ id }) => id), origin: originOf(this.run, this.integration) })) {
      const item = items[index]!;
      if (!busy && entries.length === 0) continue;
      this.progress.any = true; // the record has an entry, so the run does not fail as a whole
      const entry = busy ? undefined : this.open(item, entries, outlets);
      if (entry === "superseded") superseded.push(item.id);
      else if (entry) this.entries.set(item.id, entry);
      else item.listed = true;
    }
    // They end before any delivery, so that a later attempt cannot use them. This run now accounts for their records.
    if (superseded.length > 0) this.progress.commit({ resolved: [...(this.progress.pending.resolved ?? []), ...superseded] });
  }

  /** Returns the idempotency key of a request, if its record has an entry. */
  requestKey(item: Item, outlet: Outlet, id: string): string | undefined {
    const entry = this.entries.get(item.id);
    if (!entry) return undefined;
    const identity = entry.targets[outlet.index]!;
    const ids = this.idsOf(item, outlet, identity);
    const place = resultIDsOf(outlet, item).indexOf(id);
    const { requests } = entry.state;
    const own = ids[place]!;
    return requests[own] ?? requests[`${identity.id}/${place}/${ids.length}`] ?? hash("sha256", `${this.integration.name} ${entry.run} ${own}`).slice(0, 32);
  }

  /** Stores that a target has accepted results of some items. Without `items`, it has delivered a file of the whole run. */
  advance(outlet: Outlet, items: Item[] = [...this.entries.values()].map(({ item }) => item)): void {
    for (const item of items) {
      const entry = this.entries.get(item.id);
      if (!entry || item.problem || !item.results?.[outlet.index]?.length) continue;
      const received = outlet.writer.kind === "request" ? resultIDsOf(outlet, item).map((id) => outlet.received.has(id)) : undefined;
      this.addReceipt(entry, item, outlet, received);
      const { receipts } = entry.state;
      const delivered = this.integration.targets.filter((_, i) => receipts[entry.targets[i]!.id]?.complete).map(({ name }) => name);
      const others = this.progress.pending.advanced?.filter(({ id }) => id !== item.id) ?? [];
      this.progress.pending.advanced = [...others, { id: item.id, delivered, state: this.stateOf(entry) }];
    }
  }

  /** Returns what all runs have delivered of a rejected item, if its record has an entry. */
  reject(item: Item, outlets: Outlet[]): Partial<ResendState> | undefined {
    const entry = this.entries.get(item.id);
    if (!entry) return undefined;
    this.entries.delete(item.id);
    const { meta, receipts, requests } = entry.state;
    for (const outlet of outlets) {
      const identity = entry.targets[outlet.index]!;
      // A table in the query's transaction has no receipt yet.
      if (item.results && item.delivered?.includes(outlet.name) && !receipts[identity.id]?.complete) this.addReceipt(entry, item, outlet);
      const prefix = `${outlet.identity.id}/`;
      for (const [place, key] of Object.entries(item.requests ?? {})) if (place.startsWith(prefix)) requests[`${identity.id}/${place.slice(prefix.length)}`] = key;
    }
    const { targets, input, responses } = this.stateOf(entry);
    // A resend must produce the results that were partly delivered, so it retains their time.
    const isPartial = Object.values(receipts).some(({ complete }) => !complete);
    return { targets, receipts, requests, input, ...(responses && { responses }), ...(isPartial && { meta }) };
  }

  /** Resolves the entries of the items that have passed all targets. */
  settle(items: Item[]): void {
    if (this.entries.size === 0) return;
    for (const item of items) if (this.entries.has(item.id) && !item.problem && !item.listed) this.waiting.push(item.id);
    if (!this.run.transaction && this.integration.targets.every(({ writer }) => writer.kind !== "run")) this.resolve();
  }

  /** Call it once the files of the whole run are delivered, and the query is committed. */
  resolve(): void {
    for (const id of this.waiting.splice(0)) {
      this.entries.delete(id);
      (this.progress.pending.resolved ??= []).push(id);
    }
  }

  /** Returns undefined if only the operator can decide what the targets receive. */
  private open(item: Item, stored: OpenEntry[], outlets: Outlet[]): Entry | "superseded" | undefined {
    if (stored.some(({ state }) => (state as ResendState).leftovers ?? (state as ResendState).unconfirmed)) return undefined;
    if (stored.some(({ restored }) => restored) && this.mustNotRepeat()) return undefined;
    const input = digestOf(this.run.records, item.source);
    let identities: Identity[][];
    try {
      identities = stored.map(({ targets, state }) => identifyTargets(this.integration.targets, targets ?? (state as ResendState).targets ?? []));
    } catch (error) {
      if (error instanceof Invalid) return undefined;
      throw error;
    }
    if (identities.flat().some((identity) => (identity.input ?? input) !== input)) return undefined; // a correction is partly delivered
    if (stored.some((one, i) => outlets.some((outlet) => needsResend(one, outlet, identities[i]![outlet.index]!)))) return undefined;
    if (this.isSuperseded(item, stored)) return "superseded";
    const first = stored[0]!.state as ResendState;
    const state = { ...first, input, receipts: { ...first.receipts }, requests: { ...first.requests } };
    const entry: Entry = { item, run: stored[0]!.run, targets: identities[0]!, state };
    for (const outlet of outlets) {
      if (item.results && item.delivered?.includes(outlet.name)) this.addReceipt(entry, item, outlet); // by an earlier attempt
      for (const [i, one] of stored.entries()) this.skipReceived(entry, outlet, one, identities[i]![outlet.index]!);
    }
    return entry;
  }

  /** Reports whether a second delivery of a record is an effect that an ordinary run does not have. */
  private mustNotRepeat(): boolean {
    return this.deliversOnce && !this.integration.targets.every(hasKey);
  }

  /** Reports whether the targets that have accepted a record may have received other values for its key since. */
  private isSuperseded(item: Item, stored: OpenEntry[]): boolean {
    const isPartlyDelivered = ({ state, marks }: OpenEntry): boolean => Object.keys({ ...(state as ResendState).receipts, ...marks }).length > 0;
    if (!this.comparison || !stored.some(isPartlyDelivered)) return false;
    // A resend that was held back has also passed the step, so the last values alone do not prove it.
    return this.comparison.hasNewValues(item) || isWrittenAfter(item, stored.at(-1)!.read);
  }

  private skipReceived(entry: Entry, outlet: Outlet, stored: OpenEntry, identity: Identity): void {
    const { item, state } = entry;
    const { writer } = outlet;
    const ownID = entry.targets[outlet.index]!.id;
    if (stored.uncommitted && writer.kind === "table" && inQueryTransaction(this.run, writer.connection)) {
      delete state.receipts[ownID]; // it was rolled back
      return;
    }
    const receipt = (stored.state as ResendState).receipts?.[identity.id];
    const responses = (stored.state as ResendState).responses?.[identity.id];
    if (receipt && !state.receipts[ownID]?.complete) {
      state.receipts[ownID] = receipt;
      if (responses) state.responses = { ...state.responses, [ownID]: responses };
    }
    const complete = receipt?.complete === true || resentMarks(stored, identity, recordScope(identity)).length > 0;
    const known = new Set([...(receipt?.ids ?? []), ...resentMarks(stored, identity, resultScope(identity))]);
    if (!complete && known.size === 0) return;
    // Writing a key again is harmless, and a file of every run must be complete.
    if (!item.problem && (outlet.keyOf || (writer.kind === "run" && !this.deliversOnce))) return;
    const former = formerIDs(writer, identity, item.results?.[outlet.index] ?? [], this.run.records, true);
    const received = this.idsOf(item, outlet, identity).map((id, i) => known.has(id) || known.has(former.get(i) ?? id));
    const hasAll = complete && (this.deliversOnce || outlet.late !== undefined || !received.includes(false));
    if (hasAll && !item.delivered?.includes(outlet.name)) (item.delivered ??= []).push(outlet.name);
    for (const [place, id] of resultIDsOf(outlet, item).entries()) {
      if (!hasAll && !received[place]) continue;
      outlet.received.add(id);
      const text = responses?.[place]?.text;
      if (text !== undefined) ((item.responses ??= {})[outlet.index] ??= [])[place] = { id, text };
    }
  }

  private idsOf(item: Item, { index, keyOf }: Outlet, identity: Identity): string[] {
    const results = item.results?.[index] ?? [];
    return this.run.records.identify(resultScope(identity), keyOf ? results.map(keyOf) : results, true);
  }

  /** Without `received`, the target has all results. */
  private addReceipt(entry: Entry, item: Item, outlet: Outlet, received?: boolean[]): void {
    const identity = entry.targets[outlet.index]!;
    const all = this.idsOf(item, outlet, identity);
    const ids = all.filter((_, j) => received?.[j] ?? true);
    const responses = item.responses?.[outlet.index];
    if (responses) entry.state.responses = { ...entry.state.responses, [identity.id]: all.map((id, j) => (responses[j] ? { id, text: responses[j].text } : null)) };
    const values = outlet.keyOf && { values: digestOf(this.run.records, item.results![outlet.index]) };
    entry.state.receipts[identity.id] = { complete: !received?.includes(false), ids, ...values };
  }

  private stateOf({ state, targets }: Entry): ResendState & Required<Pick<ResendState, "targets" | "input">> {
    // The progress of the resends has the other fields.
    const identities = targets.map(({ input: _input, added: _added, state: _state, ...identity }) => ({ ...identity, used: identity.id in state.receipts }));
    return { ...state, input: state.input!, targets: identities };
  }
}
