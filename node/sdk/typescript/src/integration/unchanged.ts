// Passes unchanged records through the steps after `changed`, so that a mirror knows which rows they should have.
import type { Ctx } from "@signalbox/sdk";
import { Invalid } from "./errors";
import type { Item } from "./item";
import type { Data, Integration, Meta, RunInfo, Step, Target, Transform } from "./types";

/** Returns a context that has only the dictionaries. Edited code must not call other systems for an unchanged record. */
export const withoutEffects = (ctx: Ctx): Ctx => new Proxy({} as Ctx, {
  get(_, name) {
    if (name === "dictionary") return ctx.dictionary.bind(ctx);
    throw new Invalid(`ctx.${String(name)} is unavailable for an unchanged record`);
  },
});

/** Returns the steps after `changed` up to the first one that may have an effect, and whether those are all. */
export function replayableSteps({ steps = [] }: Integration): { steps: Step[]; complete: boolean } {
  const later = steps.slice(steps.findIndex((step) => "comparison" in step) + 1) as Step[];
  const end = later.findIndex((step) => step.replay === undefined);
  return { steps: end < 0 ? later : later.slice(0, end), complete: end < 0 };
}

/** Reports whether the values of all records that write a row of a table can be compared. */
export const isComparable = ({ late, otherwise }: Target): boolean => !late && !otherwise;

/** Reports whether unchanged records can be mapped for a table, so that it can be rewritten without the other targets. */
export function isRewritable(integration: Integration, target: Target): boolean {
  const isStreamed = integration.steps?.some((step) => "groupBy" in step && step.streamed) === true;
  const mapsAll = replayableSteps(integration).complete && !isStreamed;
  return isComparable(target) && (target.mapsUnchanged === true || mapsAll);
}

/** What the steps have made of records. A record that one of them rejects is in neither. */
export interface Replayed {
  records: Map<Item, Data>;
  excluded: Set<Item>;
}

/** Runs steps for records of one attempt that have not passed them. It does not alter the items. */
export class Replay {
  private readonly transforms: Transform[];
  private readonly metaOf: (item: Item) => Meta;

  constructor(run: RunInfo, steps: Step[], metaOf: Replay["metaOf"]) {
    const isolated = { ...run, ctx: withoutEffects(run.ctx) };
    this.transforms = steps.map((step) => step.start(step.replay === "reads" ? run : isolated));
    this.metaOf = metaOf;
  }

  run(items: Item[]): Replayed {
    const replayed: Replayed = { records: new Map(), excluded: new Set() };
    for (const item of items) replayed.records.set(item, item.record);
    for (const transform of this.transforms) this.apply(transform, replayed);
    return replayed;
  }

  private apply(transform: Transform, { records, excluded }: Replayed): void {
    if (transform.announce) for (const [item, record] of records) transform.announce(record, this.metaOf(item));
    for (const [item, record] of records) {
      let next: Data;
      try {
        next = transform(record, this.metaOf(item));
        if (next === undefined) excluded.add(item);
      } catch (error) {
        if (!(error instanceof Invalid)) throw error;
      }
      if (next === undefined) records.delete(item);
      else records.set(item, next);
    }
  }
}
