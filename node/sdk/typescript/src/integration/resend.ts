// Compares a resent record with what the targets have already received of it.
import { Invalid } from "./errors";
import type { Identity } from "./identity";
import type { Item, Leftovers, LookupResults, StoredResponse } from "./item";
import type { Records } from "./node";
import { dueFor, type Outlet, resultIDsOf } from "./outlet";
import { resultScope } from "./progress";
import type { Data, Meta } from "./types";

/** What one target had received of a record when it was rejected. */
interface Receipt {
  complete: boolean;
  /** Of the results, or of their keys. They do not count the equal results of other records. */
  ids: string[];
  /** The digest of all results, if they have keys. */
  values?: string;
}

/** Stored with a rejection, and never changed, except for `notation`, `requests`, `leftovers` and `unconfirmed`: a resend has its own progress. */
export interface ResendState {
  meta: Meta;
  requests?: Item["requests"] | undefined;
  targets?: Identity[];
  /** By the ID of the target. */
  receipts?: { [id: string]: Receipt };
  /** By the ID of the target, and then by the place of the request. */
  responses?: { [id: string]: (StoredResponse | null)[] };
  leftovers?: Leftovers | undefined;
  unconfirmed?: boolean | undefined;
  /** The digest of the record. */
  input?: string;
  notation?: string | undefined;
  /** The digest of its group's key. */
  group?: string | undefined;
  collision?: string | undefined;
  lookups?: LookupResults | undefined;
  /** A replay has rejected it, so the targets without a key already have it. */
  replayed?: boolean | undefined;
}

/** One attempt to resend a record. */
export interface Resend {
  state: ResendState;
  /** The digest of the record, which may be corrected. */
  input: string;
  /** The operator's `$targets`. */
  choices: Data;
  /** The operator's `$responses`. */
  responses?: Data;
}

export const digestOf = (records: Records, value: unknown): string => records.identify("digest", [value], true)[0]!;

/** Describes the deliveries of a rejected item of the current batch. */
export function receiptsOf(item: Item, outlets: Outlet[], records: Records): Omit<ResendState, "meta"> {
  const receipts: { [id: string]: Receipt } = {};
  for (const outlet of outlets) {
    if (outlet.name === item.incomplete?.target) continue; // the node knows who has its mails
    const { identity, keyOf } = outlet;
    const complete = item.delivered?.includes(outlet.name) ?? false;
    const received = resultIDsOf(outlet, item).map((id) => outlet.received.has(id));
    if (!complete && !received.includes(true)) continue;
    // If the mapping now rejects what an earlier attempt has delivered, the results are unknown, and match nothing.
    const results = item.results?.[outlet.index];
    const ids = results ? records.identify(resultScope(identity), keyOf ? results.map(keyOf) : results, true) : [""];
    receipts[identity.id] = { complete, ids: ids.filter((_, j) => complete || received[j]), ...(keyOf && { values: digestOf(records, results) }) };
  }
  if (!item.requests && Object.keys(receipts).length === 0) return {};
  const targets = outlets.map(({ identity }) => ({ ...identity, used: identity.id in receipts }));
  return { targets, receipts, requests: item.requests, input: digestOf(records, item.source) };
}

/** Adds the targets with leftover rows to those that have received a record, so that the correction form offers their choices. */
export const withLeftovers = (delivered: string[], { leftovers }: ResendState): string[] =>
  (leftovers ? [...new Set([...delivered, ...Object.keys(leftovers)])] : delivered);

/** Returns why a resend would misread its record or replace a whole group with a part of it. */
export function resendConflict(state: ResendState, notation: string | undefined, groups: (string | undefined)[]): string | undefined {
  if (state.notation !== notation) {
    return `the source's notation has changed from (${state.notation ?? "default"}) to (${notation ?? "default"}); check the record's numbers and dates, then resend it again`;
  }
  if (groups.every((group) => group === undefined || group === state.group)) return undefined;
  return "the record now belongs to another group, which would lack its other records; deliver the corrected input again, and discard this record";
}

function setDelivered(items: Item[], { name }: Outlet, delivered: boolean): void {
  for (const item of items) item.delivered = [...(item.delivered ?? []).filter((other) => other !== name), ...(delivered ? [name] : [])];
}

/** Sets what a target receives, and returns false if it has a result that the record no longer produces. */
function reconcileTarget(outlet: Outlet, items: Item[], { state, input }: Resend, records: Records): boolean {
  const { identity, received, resultIDs = [] } = outlet;
  const { complete = false, ids = [], values } = state.receipts?.[identity.id] ?? {};
  const count = ids.length + (identity.added ?? 0);
  if (count === 0) return true;
  for (const id of ids) received.add(id);
  const isOriginal = complete && identity.input === undefined;
  if (input === (identity.input ?? state.input)) {
    // Results can also differ because of a new mapping, a lookup or the clock. Only another route matters then.
    if (isOriginal) setDelivered(items, outlet, true);
    return resultIDs.length > 0 || items.every((item) => !item.results);
  }
  const hasValues = values !== undefined && values === digestOf(records, items.flatMap((item) => item.results?.[outlet.index] ?? []));
  setDelivered(items, outlet, isOriginal && hasValues);
  return resultIDs.filter((id) => received.has(id)).length >= count;
}

function mayRepeatRows(outlet: Outlet, items: Item[], { leftovers = {} }: ResendState): boolean {
  return outlet.writer.kind === "table" && Object.values(leftovers).includes(outlet.identity.address) && dueFor(outlet, items).ids.length > 0;
}

/** Throws Invalid unless the operator has chosen for each target. `why` gets the list of their names. */
function requireChoices(outlets: Outlet[], { choices }: Resend, why: (names: string) => string): void {
  const names = outlets.map(({ name }) => name);
  if (names.every((name) => choices?.[name] === "skip" || choices?.[name] === "send")) return;
  throw new Invalid(`${why(names.join(", "))}; `
    + `to continue, choose in the correction form or add "$targets": ${JSON.stringify(Object.fromEntries(names.map((name) => [name, "CHOICE"])))} to the record, `
    + "where CHOICE is skip (the target receives nothing more) or send (it also receives the new values)");
}

/**
 * Sets what each target receives of a resend. It throws Invalid if one would retain outdated values or get rows twice without
 * the operator's consent. `prepare` can complete the results of a target, or reject the items, once the earlier targets are decided.
 */
export function reconcile(outlets: Outlet[], items: Item[], resend: Resend, records: Records, prepare?: (outlet: Outlet) => void): void {
  const outdated: Outlet[] = [];
  const repeating: Outlet[] = [];
  for (const outlet of outlets) {
    prepare?.(outlet);
    if (!reconcileTarget(outlet, items, resend, records)) outdated.push(outlet);
    else if (mayRepeatRows(outlet, items, resend.state)) repeating.push(outlet);
    else continue;
    if (resend.choices?.[outlet.name] === "skip") setDelivered(items, outlet, true);
  }
  if (items.some((item) => item.problem)) return;
  requireChoices(outdated, resend, (names) => `nothing was sent, because this changes or removes data that was already delivered to ${names} and must be corrected there`);
  requireChoices(repeating, resend, (names) => `nothing was sent, because the rejected write may have left rows in ${names}, which must be deleted there before they are sent again`);
}
