// Stores what the lookups with an effect have returned, so that a retry or a resend does not run them again.
import type { Item, LookupResults } from "./item";
import { intentScope, type Progress } from "./progress";
import { digestOf } from "./resend";
import type { Data, RunInfo } from "./types";

/** The ledger limits the size of a text, so a longer one is stored in parts. */
const partOfText = /[^]{1,4000}/gu;

/** One execution of a lookup. */
export interface LookupCall {
  field: string;
  params: Data;
  find: () => Data[];
  /** A failed attempt rolls it back, so the next one runs it again. Only a rejection stores its rows. */
  isHeld: boolean;
  /** Reports whether rows are stored. Those that reject their record are not, so that a resend finds repaired data. */
  accepts: (rows: Data[]) => boolean;
}

export class LookupLog {
  /** The item that is passing a step. */
  item!: Item;

  private readonly run: RunInfo;
  private readonly progress: Progress;
  /** The results of the run that rejected the input. Each serves one record. */
  private readonly inherited: LookupResults;
  private unsavedID: string | undefined;

  constructor(run: RunInfo, progress: Progress, inherited: LookupResults | undefined) {
    this.run = run;
    this.progress = progress;
    this.inherited = { ...inherited };
  }

  /** Returns the rows that the current item got from an equal call in an earlier attempt, or else runs the call. */
  once({ field, params, find, isHeld, accepts }: LookupCall): Data[] {
    const { item, run: { records } } = this;
    const results = (item.lookups ??= {});
    const digest = digestOf(records, [field, params]);
    let count = 0;
    while (`${digest}/${count}` in results) count++;
    const key = `${digest}/${count}`;
    const id = digestOf(records, [item.id, key]);
    const earlier = this.inherited[key] ?? (isHeld ? undefined : this.load(id));
    delete this.inherited[key];
    const rows = earlier ?? find();
    if (!accepts(rows)) return rows;
    if (earlier === undefined && !isHeld) this.add(id, rows);
    results[key] = rows;
    return rows;
  }

  /** Makes the new results durable. */
  save(): void {
    if (this.unsavedID === undefined) return;
    // Only a run with a mark is resumed.
    this.progress.commit({ marks: [{ scope: `${intentScope}/lookups`, ids: [this.unsavedID] }] });
    this.unsavedID = undefined;
  }

  private add(id: string, rows: Data[]): void {
    const parts = JSON.stringify(rows).match(partOfText)!;
    for (const [i, part] of parts.entries()) this.progress.addResponse(`lookups/${id}/${i}`, (i < parts.length - 1 ? "+" : ".") + part);
    this.unsavedID = id;
  }

  private load(id: string): Data[] | undefined {
    let text = "";
    for (let i = 0; ; i++) {
      const [part] = this.progress.responses([`lookups/${id}/${i}`]);
      if (!part) return undefined;
      text += part.slice(1);
      if (part.startsWith(".")) return JSON.parse(text) as Data[];
    }
  }
}
