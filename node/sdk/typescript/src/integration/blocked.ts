// A record can conflict with a row that its own run removes or changes later, as a renumbered article does with its
// unique EAN. It therefore waits for the removal, and then continues at the table that has rejected it.
import { type Deferred, deferredOf, resume } from "./deferred";
import type { Item } from "./item";
import { isMirror } from "./mirror";
import type { Outlet } from "./outlet";
import type { Plan } from "./plan";
import { folded } from "./sharedrows";
import { Spool } from "./spool";

/** Each round frees the values for one more link in a chain of records. */
const maxRounds = 10;

/** The blocked records of one attempt. */
export class BlockedRecords {
  /** The last phase with a mirrored table. Only its records can wait, because the removal follows it. */
  readonly phase: number;
  /** The index of the stage at which the current batch starts. */
  firstStage = 0;

  private readonly outlets: Outlet[];
  private readonly strict: boolean;
  private readonly removeAbsent: () => void;
  private batches = new Spool<Deferred>();
  private count = 0;
  private isLastRound = false;
  /** The rows that wait, with the IDs of their records, by table and key. */
  private readonly rows = new Map<string, { id: string; values: string }[]>();
  /** The records that must not overwrite what a later one has written. They remain rejected. */
  private readonly superseded = new Set<string>();

  constructor({ phases, outlets }: Plan, strict: boolean, removeAbsent: () => void) {
    this.phase = phases.findLastIndex(({ stages }) => stages.flat().some(({ writer }) => isMirror(writer)));
    this.outlets = outlets;
    this.strict = strict;
    this.removeAbsent = removeAbsent;
  }

  /** Reports whether a record that is blocked now will be tried again. */
  accepts(phase: number): boolean {
    return phase === this.phase && !this.isLastRound;
  }

  /** Moves the blocked items out of a delivered batch, and returns their number. */
  take(items: Item[]): number {
    const blocked = items.filter((item) => item.blocked);
    this.count += blocked.length;
    if (this.count > 0) for (const item of items) this.noteRows(item);
    if (blocked.length === 0) return 0;
    for (const stage of new Set(blocked.map((item) => item.blocked!.stage))) {
      this.batches.add(deferredOf(blocked.filter((item) => item.blocked!.stage === stage), this.outlets));
    }
    const others = items.splice(0).filter((item) => !item.blocked);
    for (const item of others) items.push(item);
    return blocked.length;
  }

  /** If any record waits, removes the absent rows and yields the batches to deliver, until a round frees no record. */
  * retry(): Iterable<Item[]> {
    if (this.count > 0) this.removeAbsent();
    for (let round = 1, before = Infinity; this.count > 0; round++) {
      const { batches } = this;
      this.isLastRound = this.strict || round === maxRounds || this.count === before;
      [before, this.count, this.batches] = [this.count, 0, new Spool()];
      this.rows.clear();
      for (const batch of batches.drain()) {
        this.firstStage = batch.items[0]!.blocked!.stage;
        yield this.release(resume(batch, this.outlets));
      }
    }
    this.firstStage = 0;
  }

  /** Yields the batches that a failure has left waiting. */
  * abandoned(): Iterable<Item[]> {
    for (const { items } of this.batches.drain()) yield this.release(items);
  }

  private release(items: Item[]): Item[] {
    for (const item of items) {
      const { delivered } = item.blocked!;
      delete item.blocked;
      if (this.superseded.has(item.id)) continue;
      delete item.problem;
      if (delivered) item.delivered = delivered;
      else delete item.delivered;
    }
    return items;
  }

  private noteRows({ id, results, problem, listed, blocked }: Item): void {
    if (!results || listed || (problem && !blocked)) return;
    for (const { index, keyOf } of this.outlets) {
      if (!keyOf) continue;
      for (const result of results[index]!) {
        const key = folded([index, keyOf(result)]);
        const earlier = this.rows.get(key) ?? [];
        if (problem) this.rows.set(key, [...earlier, { id, values: JSON.stringify(result) }]);
        else for (const row of earlier) if (row.values !== JSON.stringify(result)) this.superseded.add(row.id);
      }
    }
  }
}
