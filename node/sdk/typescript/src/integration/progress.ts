// What earlier attempts have completed, and what this one adds.
import { identifyTargets, type Identity } from "./identity";
import type { Item } from "./item";
import type { Begun, Commit, Marks } from "./ledger";
import { ledger } from "./node";
import type { Counts, Target } from "./types";

export const rejectedScope = "rejected";
export const recordScope = ({ id }: Identity): string => `records/${id}`;
export const resultScope = ({ id }: Identity): string => `results/${id}`;

/** The ledger does not count marks as progress if their scope starts with this, because they precede a delivery. */
export const intentScope = "$files";
export const partScope = (key: string, scope: string): string => `${intentScope}/${key}/${scope}`;

export class Progress {
  /** Whether a target has received anything, in any attempt. */
  any = false;
  /** Is added to the next commit. */
  pending: Pick<Commit, "intent" | "advanced" | "resolved" | "written" | "outdated"> = {};

  /** Provides the counts for `flush`. */
  account: { currentCounts: () => Counts } | undefined;

  private readonly begun: Begun;
  private marks: Marks[] = [];
  private newResponses: Commit["responses"];
  private targets: Identity[] = [];
  private targetsChanged = false;
  private isRecorded = false;
  private confirmed: Set<Identity> | undefined;

  constructor(begun: Begun) {
    this.begun = begun;
  }

  /** Returns the identity of each target, and then those of removed ones. `inherited` are those of the run that rejected the input. */
  identify(targets: readonly Target[], inherited?: Identity[]): Identity[] {
    this.targets = identifyTargets(targets, this.begun.targets ?? inherited?.map((identity) => ({ ...identity, state: undefined })) ?? []);
    this.targetsChanged = true;
    return this.targets;
  }

  get isRemapped(): boolean {
    return this.begun.remapped === true;
  }

  /** As `identify` has returned them. */
  get identities(): readonly Identity[] {
    return this.targets;
  }

  /** Adds the marks of the stored intent to the next commit. The next `mark` of each target then repeats none. */
  confirmIntent(targets: Identity[], background: boolean): void {
    this.pending.intent = { state: "committed", background };
    this.confirmed = new Set(targets);
  }

  /** Reports whether an earlier attempt had this target. */
  knows({ id }: Identity): boolean {
    return this.begun.targets?.some((target) => target.id === id) ?? false;
  }

  /** Returns the indexes of the IDs that earlier attempts have marked. */
  marked(scope: string, ids: string[]): number[] {
    const found = this.begun.resumed && ids.length > 0 ? ledger.marked({ scope, ids }) : [];
    if (found.length > 0) this.any = true;
    return found;
  }

  /** Like `marked`, for the records or results of a target. */
  received({ state }: Identity, scope: string, ids: string[]): number[] {
    return state?.parts ? state.parts.flatMap((key) => this.marked(partScope(key, scope), ids)) : this.marked(scope, ids);
  }

  /** Sets `delivered` and `listed`. */
  restore(items: Item[], outlets: readonly { identity: Identity }[]): void {
    if (!this.begun.resumed) return;
    const ids = items.map((item) => item.id);
    for (const i of this.marked(rejectedScope, ids)) items[i]!.listed = true;
    for (const { identity: target } of outlets) for (const i of this.received(target, recordScope(target), ids)) (items[i]!.delivered ??= []).push(target.name);
  }

  /** Adds a delivery to the next commit. `input` is the digest of a resent record. */
  mark(target: Identity, records: string[], results: string[], input?: string): void {
    this.use(target, results.length, input);
    if (this.confirmed?.delete(target)) return;
    if (records.length > 0) this.marks.push({ scope: recordScope(target), ids: records });
    if (results.length > 0) this.marks.push({ scope: resultScope(target), ids: results });
  }

  /** Adds a text to the commit of the next mark. */
  addResponse(id: string, text: string): void {
    (this.newResponses ??= {})[id] = text;
  }

  /** Returns the texts that earlier attempts have added. */
  responses(ids: string[]): (string | null)[] {
    return this.begun.resumed && ids.length > 0 ? ledger.responses({ ids }) : [];
  }

  /** Like `mark`, for the pending part of a file. `id` states that the target has a file. */
  markPart(target: Identity, id: string, input?: string): void {
    const state = target.state!;
    const { key, results } = state.pending!;
    delete state.pending;
    state.parts!.push(key);
    this.targetsChanged = true;
    this.use(target, results, input);
    this.marks.push({ scope: resultScope(target), ids: [id] });
  }

  /** Stores the identities now. The ledger writes them only together with a list of marks. */
  saveTargets(): void {
    this.targetsChanged = true;
    this.commit({ marks: [{ scope: intentScope, ids: [] }] });
  }

  /** Lets a sender's retry find the run after a crash. The first delivery has that effect too, but only once it is confirmed. */
  record(): void {
    if (this.begun.unrecorded && !this.any && !this.isRecorded) this.saveTargets();
    this.isRecorded = true;
  }

  /** Stores the new marks and the counts. Call it before each delivery, so that a crash repeats at most one. */
  flush(): void {
    const { intent } = this.pending;
    const hasConfirmed = intent?.state === "committed" && !intent.background; // otherwise the batch ends with a commit
    if (this.marks.length > 0 || hasConfirmed) this.commit({ counts: this.account!.currentCounts() });
  }

  commit(rest: Commit): void {
    const commit: Commit = { ...this.pending, ...rest };
    commit.marks = rest.marks ? this.marks.concat(rest.marks) : this.marks;
    if (this.targetsChanged) commit.targets = this.targets;
    if (this.newResponses) commit.responses = this.newResponses;
    ledger.commit(commit);
    this.marks = [];
    this.pending = {};
    this.newResponses = undefined;
    this.targetsChanged = false;
  }

  private use(target: Identity, results: number, input: string | undefined): void {
    this.targetsChanged ||= !target.used || input !== undefined;
    this.any = target.used = true;
    if (input !== undefined) Object.assign(target, { input, added: (target.added ?? 0) + results });
  }
}
