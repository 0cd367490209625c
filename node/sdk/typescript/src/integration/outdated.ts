// Logs the keys that a run overwrites, and finds the records of a repeated input whose keys later input has written.
import { remembers } from "./changed";
import { HeldBack } from "./errors";
import type { Item } from "./item";
import type { Begun, TableKeys } from "./ledger";
import { ledger } from "./node";
import type { Progress } from "./progress";
import type { Data, Integration, Target } from "./types";

const changedTable = "$changed";

/** Returns what derives the key of a result, if the target overwrites by key. */
export const keyerOf = ({ writer }: Target): ((result: Data) => unknown) | undefined => {
  if (writer.kind === "table") return writer.keyOf;
  return writer.kind === "request" ? writer.resource?.keyOf : undefined;
};

export const hasKey = (target: Target): boolean => keyerOf(target) !== undefined;

/** Reports whether a record can overwrite an earlier one. */
export const overwrites = (integration: Integration): boolean => integration.targets.some(hasKey) || remembers(integration);

/** It omits the connection, which can be renamed. */
function tableOf({ writer, name }: Target): string {
  if (writer.kind === "request") return writer.resource?.name ?? name;
  return (writer.kind === "table" ? writer.table : undefined) ?? name;
}

interface ItemKeys {
  keys: TableKeys;
  /** The item of each key. */
  owners: Item[];
}

/** Returns the keys with which the valid items have passed the step `changed`. They count like those of a table. */
function changedKeysOf(items: Item[]): ItemKeys {
  const owners = items.filter(({ changedKey, results, problem, listed }) => changedKey && results && !problem && !listed);
  return { keys: { table: changedTable, keys: owners.map(({ changedKey }) => JSON.stringify(changedKey)), lines: owners.map(({ line }) => line) }, owners };
}

/** Reports whether an input after a time has delivered the key with which an item has passed the step `changed`. */
export function isWrittenAfter({ changedKey }: Item, after: number): boolean {
  return changedKey !== undefined && ledger.outdated({ table: changedTable, keys: [JSON.stringify(changedKey)], lines: [], after }).indexes.length > 0;
}

/** Returns the keys that a target has received or will receive. */
export function keysOf(target: Target, index: number, items: Item[]): ItemKeys {
  const keyOf = keyerOf(target)!;
  const keys: TableKeys = { table: tableOf(target), keys: [], lines: [] };
  const owners: Item[] = [];
  for (let i = 0, n = items.length; i < n; i++) {
    const item = items[i]!;
    const results = item.results?.[index];
    if (!results || item.listed || (item.problem && !item.delivered?.includes(target.name))) continue;
    for (let j = 0; j < results.length; j++) {
      const key = keyOf(results[j]);
      if (key === undefined) continue;
      keys.keys.push(typeof key === "string" ? key : JSON.stringify(key));
      keys.lines.push(item.line);
      owners.push(item);
    }
  }
  return { keys, owners };
}

/** Makes the targets that overwrite due again. A request is sent only if it differs from the one that they have. */
export function reopenOverwriting(items: Item[], targets: readonly Target[]): void {
  const isOther = (name: string): boolean => !targets.some((target) => target.name === name && hasKey(target) && !target.response);
  for (const item of items) {
    if (item.delivered && item.results && !item.problem) item.delivered = item.delivered.filter(isOther);
  }
}

/** Reports the keys that a run has written, while the integration has unresolved input. */
export class WriteLog {
  private readonly progress: Progress;
  private watched: boolean;
  private waits: boolean;
  /** The writes of the current batch. They matter if the batch turns out to have the first rejection. */
  private recent: [target: Target, index: number, items: Item[]][] = [];
  private unconfirmed: Item[] = [];

  constructor(begun: Begun, progress: Progress) {
    this.progress = progress;
    this.watched = begun.watched === true;
    this.waits = begun.waits === true;
  }

  /** Call it before each batch is written. If that is the whole input, runs with other keys need not wait for each other. */
  awaitTurn(targets: readonly Target[], whole: Item[] | undefined): void {
    if (!this.waits) return;
    const keys = whole && targets.flatMap((target, index) => (hasKey(target) ? [keysOf(target, index, whole).keys] : []));
    this.watched = ledger.awaitTurn(keys ? { keys } : {});
    this.waits = false;
  }

  /** Call it after a target has accepted the valid ones of some items. */
  add(target: Target, index: number, items: Item[]): void {
    if (!hasKey(target)) return;
    if (this.watched) (this.progress.pending.written ??= []).push(keysOf(target, index, items).keys);
    else this.recent.push([target, index, items.slice()]);
  }

  /** Like `add`, for an item's requests. They are reported with their batch, because each has a commit of its own. */
  addSent(target: Target, index: number, item: Item): void {
    if (hasKey(target)) this.recent.push([target, index, [item]]);
  }

  /** Like `addSent`, for a request or a commit that may have arrived. No older value may follow it either. */
  addUnconfirmed(target: Target, index: number, items: Item[]): void {
    const sent = items.map((item) => ({ ...item })); // they can get a problem
    if (hasKey(target)) this.recent.push([target, index, sent]);
    this.unconfirmed = this.unconfirmed.concat(sent);
  }

  /** Call it once a complete input writes. It decides about every row of the mirrored tables, also those that it lacks. */
  addMirrors(targets: readonly Target[]): void {
    if (!this.watched) return;
    const mirrors = targets.filter(({ writer }) => writer.kind === "table" && writer.mirroring !== undefined);
    for (const target of mirrors) (this.progress.pending.written ??= []).push({ table: tableOf(target), keys: ["*"], lines: [0] });
  }

  /** Ends a batch. `unresolved` states that the run has rejected a record, or has failed. */
  endBatch(unresolved: boolean, finished: Item[] = []): void {
    this.watched ||= unresolved;
    const { recent, unconfirmed } = this;
    this.recent = [];
    this.unconfirmed = [];
    if (!this.watched) return;
    for (const [target, index, items] of recent) this.add(target, index, items);
    const { keys, owners } = changedKeysOf(finished.concat(unconfirmed));
    if (owners.length > 0) (this.progress.pending.written ??= []).push(keys);
  }
}

/** Compares the records of a repeated input with the keys that later input has written. */
export class OutdatedRecords {
  private readonly begun: Begun;
  private readonly targets: readonly Target[];
  private readonly progress: Progress;
  private readonly found = { records: 0, uncertain: false };
  private readonly counted = new WeakSet<Item>();
  /** Whether a record is withheld from all targets. */
  private anyWithheld = false;

  constructor(begun: Begun, integration: Integration, progress: Progress) {
    this.begun = begun;
    this.targets = integration.targets;
    this.progress = progress;
  }

  /** Counts the outdated items of a batch, and withholds them unless the operator has asked to overwrite newer values. */
  check(items: Item[]): void {
    const isResent = this.begun.resend !== undefined;
    const valid = items.filter((item) => !item.problem);
    const changed = changedKeysOf(valid.filter((item) => isResent || this.isDue(item)));
    changed.keys.claims = changed.owners.map(({ claims = [] }) => claims);
    for (const item of this.find(changed)) this.withhold(item);
    for (const [index, target] of this.targets.entries()) {
      if (!hasKey(target)) continue;
      const due = valid.filter((item) => isResent || !item.delivered?.includes(target.name));
      for (const item of this.find(keysOf(target, index, due))) this.withhold(item, target);
    }
    if (isResent) this.requireNoneHeld(); // a rejected record is delivered as a whole
  }

  /** Call it before the files and mails of the whole run are delivered, which must not lack a record. */
  requireAllCollected(): void {
    if (this.anyWithheld) this.requireNoneHeld();
  }

  /** Throws HeldBack, so that the message stays unresolved with those records. */
  requireNoneHeld(): void {
    const { records, uncertain } = this.found;
    if (records === 0 || this.begun.outdated !== "hold") return;
    const subject = records === 1 ? "1 record was held back" : `${records} records were held back`;
    const cause = `later input ${uncertain ? "may have" : "has"} written ${records === 1 ? "its key" : "their keys"}`;
    throw new HeldBack(`${subject}, because ${cause}; discard the message to retain the newer values, or resend it anyway to overwrite them`);
  }

  private find({ keys, owners }: ItemKeys): Item[] {
    if (owners.length === 0) return [];
    const { indexes, uncertain = false } = ledger.outdated(keys);
    this.found.uncertain ||= uncertain && indexes.length < owners.length;
    return uncertain ? owners : indexes.map((i) => owners[i]!);
  }

  /** The targets without the key still receive the record, unless they may depend on the response of `target`. */
  private withhold(item: Item, target?: Target): void {
    if (!this.counted.has(item)) this.found.records += item.count ?? 1;
    this.counted.add(item);
    this.progress.pending.outdated = this.found;
    if (this.begun.outdated !== "hold" || this.begun.resend) return;
    this.progress.any = true;
    if (target === undefined || target.response || this.targets.every(hasKey)) item.listed = this.anyWithheld = true;
    else (item.delivered ??= []).push(target.name);
  }

  private isDue({ results, delivered }: Item): boolean {
    return this.targets.some(({ name, writer }, index) => writer.kind !== "run" && (results?.[index]?.length ?? 0) > 0 && !delivered?.includes(name));
  }
}
