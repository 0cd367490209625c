// Tells the node about a transaction that must not be repeated: before its commit, and once the result is known.
import { ServiceError } from "@signalbox/sdk";
import { shown } from "./confidential";
import type { Identity } from "./identity";
import type { Item } from "./item";
import type { Marks } from "./ledger";
import { type Progress, recordScope, resultScope } from "./progress";
import { detailsOf } from "./refusal";
import type { Part } from "./tablestage";

/** A transaction that adds rows. If the call ends before it has `ended` or is `committed`, the node lists it as an unknown outcome. */
export type CommitIntent = { state: "ended" } | {
  /** The node adds the marks of the intent. With `background`, it stores them while the run continues. */
  state: "committed";
  background: boolean;
} | {
  /** `open` precedes the commit. `partial` means that a table without transactions has rejected a row. */
  state: "open" | "unknown" | "partial";
  connection: string;
  tables: string;
  rows: number;
  firstLine: number;
  lastLine: number;
  firstRow: string;
  /** What the run has if it was committed. */
  marks: Marks[];
  targets: Identity[];
  rereads: boolean;
};

export interface CommitOptions {
  /** The digest of a resent record. */
  input: string | undefined;
  /** The query of a later run returns the same rows, unless this one succeeds. */
  rereads: boolean;
  /** The first rejection ends the run. */
  strict: boolean;
  /** Is called if a commit has failed, but may have taken effect. */
  onUnconfirmed: (items: Item[], parts: Part[]) => void;
}

const ended: CommitIntent = { state: "ended" };
const maxRowText = 400;

const addsRows = ({ outlet }: Part): boolean => outlet.keyOf === undefined;

/** Reports whether a commit that has thrown may have taken effect. */
function mayHaveCommitted(error: unknown): boolean {
  return !ServiceError.is(error) || detailsOf(error).outcome === "unknown" || error.code === "canceled" || error.code === "timeout";
}

const textOf = (row: unknown): string => JSON.stringify(row, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)).slice(0, maxRowText);

export class TableCommit {
  private readonly progress: Progress;
  private readonly connection: string;
  private readonly options: CommitOptions;
  /** Whether the node has an intent that `end` must end. */
  private isOpen = false;
  /** Set while one intent covers several transactions. */
  private coversBatch = false;
  /** The transaction whose commit is running. */
  private current: [Item[], Part[]] | undefined;

  constructor(progress: Progress, connection: string, options: CommitOptions) {
    this.progress = progress;
    this.connection = connection;
    this.options = options;
  }

  /** Runs a transaction, which must call `announce` last before its commit. Mark its parts before the next commit of the progress. */
  run(transaction: () => void, background = false): void {
    try {
      transaction();
      if (this.current?.[1].some(addsRows) && !this.coversBatch) this.confirm(this.current[1], background);
    } catch (error) {
      if (this.current && mayHaveCommitted(error)) this.noteUnconfirmed(...this.current);
      throw error;
    } finally {
      this.current = undefined;
      if (!this.coversBatch) this.end();
    }
  }

  announce(items: Item[], parts: Part[]): void {
    if (parts.some(addsRows) && !this.coversBatch) this.open(items, parts);
    this.current = [items, parts];
  }

  /** Runs a transaction for each item under one intent, which precedes their statements, because those cannot be undone. */
  cover(items: Item[], parts: Part[], transactions: () => void): void {
    if (parts.some(addsRows)) this.open(items, parts);
    this.coversBatch = true;
    try {
      transactions();
    } finally {
      this.coversBatch = false;
      this.end();
    }
  }

  /** Call it if the statement of a table without transactions has lost its response. */
  noteLostStatement(items: Item[], parts: Part[]): void {
    this.leave("unknown", items, parts);
  }

  /** Call it if a rejected write may have left rows. A rejected record asks about them itself, but a failed message cannot. */
  noteLeftovers(item: Item, parts: Part[]): void {
    const { strict, input } = this.options;
    if (strict && input === undefined) this.leave("partial", [item], parts);
  }

  private noteUnconfirmed(items: Item[], parts: Part[]): void {
    this.options.onUnconfirmed(items, parts);
    if (parts.some(addsRows)) this.leave("unknown", items, parts);
  }

  private open(items: Item[], parts: Part[]): void {
    if (this.progress.pending.intent?.state === "committed") this.progress.commit({}); // this one would replace it
    this.isOpen = true;
    this.progress.commit({ intent: this.intentOf("open", items, parts) });
  }

  private confirm(parts: Part[], background: boolean): void {
    this.isOpen = false;
    this.progress.confirmIntent(parts.map(({ outlet }) => outlet.identity), background);
  }

  private end(): void {
    if (this.isOpen) this.progress.pending.intent = ended;
    this.isOpen = false;
  }

  private leave(state: "unknown" | "partial", items: Item[], parts: Part[]): void {
    this.isOpen = false;
    this.progress.pending.intent = this.intentOf(state, items, parts);
  }

  private intentOf(state: "open" | "unknown" | "partial", items: Item[], parts: Part[]): CommitIntent {
    const inserts = parts.filter(addsRows);
    const { ids, results } = inserts[0]!;
    const [firstID, lastID] = [ids[0], ids.at(-1)];
    return {
      state,
      connection: this.connection,
      tables: inserts.map(({ outlet, writer }) => writer.table ?? outlet.name).join(", "),
      rows: inserts.reduce((sum, part) => sum + part.results.length, 0),
      firstLine: items.find(({ id }) => id === firstID)!.line,
      lastLine: items.findLast(({ id }) => id === lastID)!.line,
      firstRow: shown(textOf(results[0])),
      marks: parts.flatMap(({ outlet: { identity }, ids: records, resultIDs }) => [{ scope: recordScope(identity), ids: records }, { scope: resultScope(identity), ids: resultIDs }]),
      targets: this.progress.identities.map((identity) => this.afterCommit(identity, parts)),
      rereads: this.options.rereads,
    };
  }

  /** Returns a target as the marks of the parts would leave it. */
  private afterCommit(identity: Identity, parts: Part[]): Identity {
    const part = parts.find(({ outlet }) => outlet.identity === identity);
    if (part === undefined) return identity;
    const { input } = this.options;
    const resent = input !== undefined && { input, added: (identity.added ?? 0) + part.resultIDs.length };
    return { ...identity, used: true, state: { ...identity.state, ordered: true }, ...resent };
  }
}
