// Finds the keys of rows that are rejected as totals. One may be a record, so a mirror retains its row.
import { Invalid } from "./errors";
import type { Item } from "./item";
import type { Mirroring } from "./mirror";
import { hasKey, type InputKeys } from "./mirrorkeys";
import type { Data, Integration, Meta, RunInfo, Step } from "./types";
import { Replay, withoutEffects } from "./unchanged";

interface Table {
  mirroring: Mirroring;
  keys: InputKeys;
}

export class TotalKeys {
  private readonly tables: Table[];
  /** The steps without effects that the keys may need. */
  private readonly steps: Step[];
  private replay: Replay | undefined;

  constructor({ steps = [] }: Integration, tables: Table[]) {
    const needed = Math.max(...tables.map(({ mirroring }) => mirroring.steps ?? 0));
    this.tables = tables;
    this.steps = (steps.slice(0, needed) as Step[]).filter(({ replay }) => replay !== undefined);
  }

  /** Adds the valid keys to those of each table. A true total often has none. */
  note(totals: Item[], run: RunInfo, metaOf: (item: Item) => Meta): void {
    this.replay ??= new Replay(run, this.steps, metaOf);
    const { records } = this.replay.run(totals);
    const ctx = withoutEffects(run.ctx);
    for (const { keys, mirroring } of this.tables) {
      for (const [item, record] of records) {
        const rows = unlessInvalid(() => mirroring.keys(record, metaOf(item), ctx));
        keys.totals.add(rows.filter((row) => hasKey(row, mirroring.key)), item.line);
      }
      keys.totals.endBatch();
    }
  }
}

function unlessInvalid(rows: () => Data[]): Data[] {
  try {
    return rows();
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    return [];
  }
}
