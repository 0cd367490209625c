// Passes records through the steps and maps them for the targets. It writes nothing.
import { Comparison } from "./changed";
import { shownSyntax } from "./confidential";
import { Invalid } from "./errors";
import { evaluate } from "./formula";
import { Grouping, withFailuresLast } from "./group";
import { currentRecords, type Item, type LookupResults, newItems, problemOf } from "./item";
import { earlyTarget, LateMapping } from "./latemapping";
import { LookupLog } from "./lookuplog";
import { fileMeta } from "./meta";
import type { Progress } from "./progress";
import { Shapes } from "./shapes";
import type { Batch, Data, GroupStep, Integration, Meta, RunInfo, Target, Transform } from "./types";

const unparsed = "the record could not be parsed; correct its fields, and remove $unparsed";
const totalsRow = "the row is the total of the rows above it, or a remark below that; resend it if it is a record, or set source.skip_last to skip the last lines of every file";

export class Pipeline {
  /** Receives each record that leaves a step. */
  observe: ((step: number, record: Data) => void) | undefined;
  /** The number of records that the source has returned. */
  read = 0;
  /** The step `changed`. */
  readonly comparison: Comparison | undefined;

  private readonly run: RunInfo;
  private readonly integration: Integration;
  private readonly transforms: (Transform | undefined)[];
  private readonly log: LookupLog | undefined;
  private readonly groupAt: number;
  private readonly grouping: Grouping | undefined;
  /** As they are mapped before any request. */
  private readonly targets: Target[];
  private readonly examples: LateMapping | undefined;
  private readonly noResults: Data[][];
  private readonly shapes = new Shapes();
  private meta: Meta & { line: number };
  private file: string | undefined;
  /** Whether the current batch has totals rows. */
  private hasTotals = false;

  /** `progress` stores the results of lookups that have an effect. `inherited` are those of a resent record. */
  constructor(run: RunInfo, integration: Integration, progress?: Progress, inherited?: LookupResults) {
    const { steps = [] } = integration;
    this.run = run;
    this.integration = integration;
    this.meta = { ...run.meta, line: 0 };
    this.targets = integration.targets.map(earlyTarget);
    const usesExamples = run.preview && integration.targets.some(({ late }) => late);
    this.examples = usesExamples ? new LateMapping(run, integration.targets, { metaOf: (item) => this.metaOf(item) }) : undefined;
    this.noResults = integration.targets.map(() => []);
    if (progress && steps.some((step) => "query" in step && step.query)) this.log = new LookupLog(run, progress, inherited);
    this.transforms = steps.map((step) => ("start" in step ? step.start(run, this.log) : undefined));
    this.comparison = Comparison.of(run, integration, (item) => this.metaOf(item));
    this.groupAt = this.transforms.indexOf(undefined);
    if (this.groupAt !== this.transforms.lastIndexOf(undefined)) throw new Invalid("an integration can have only one group step");
    this.grouping = this.groupAt < 0 ? undefined : new Grouping(run.records, steps[this.groupAt] as GroupStep, `steps.${this.groupAt}`, (item) => this.metaOf(item));
  }

  /** The result is valid until the next call. */
  metaOf(item: Pick<Item, "file" | "line">): Meta {
    if (item.file !== this.file) this.meta = { ...this.run.meta, ...(item.file !== undefined && fileMeta(item.file)), line: 0 };
    this.file = item.file;
    this.meta.line = item.line;
    return this.meta;
  }

  /** Runs work that may interrupt a step or a mapping, whose `meta` must not change. */
  preservingMeta(work: () => void): void {
    const { meta, file } = this;
    this.meta = { ...meta };
    try {
      work();
    } finally {
      this.meta = meta;
      this.file = file;
    }
  }

  itemsOf({ records, ids = this.run.records.identify("", records), lines, file, errors, changed, totals = [] }: Batch): Item[] {
    const items = newItems(records, file);
    for (let i = 0, n = records.length; i < n; i++) {
      const record = records[i];
      const item = items[i]!;
      item.id = ids[i]!;
      item.line = lines?.[i] ?? this.read + i + 1;
      if (changed !== undefined || record?.$unparsed !== undefined) item.problem = problemOf(changed ?? new Invalid(errors?.[i] === undefined ? unparsed : shownSyntax(errors[i]!)), "source", item.line);
    }
    for (const index of totals) {
      const item = items[index];
      if (item && !this.isFilteredOut(item)) Object.assign(item, { isTotal: true, problem: problemOf(new Invalid(totalsRow), "source", item.line) });
    }
    this.hasTotals = totals.length > 0;
    this.read += items.length;
    return items;
  }

  /** Returns those of the current batch's items that are rejected as totals rows. */
  totalsIn(items: Item[]): Item[] {
    return this.hasTotals ? items.filter((item) => item.isTotal) : [];
  }

  /** Whether one of the leading steps that only compute will skip an item. */
  private isFilteredOut(item: Item): boolean {
    if (item.problem) return false;
    let { record } = item;
    try {
      for (const [i, step] of (this.integration.steps ?? []).entries()) {
        if (!("replay" in step) || step.replay !== "computes") break;
        record = this.transforms[i]!(record, this.metaOf(item));
        if (record === undefined) return true;
      }
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
    }
    return false;
  }

  /** Returns the items that are mapped, skipped or invalid. The others wait for `groups`. */
  process(items: Item[]): Item[] {
    if (this.grouping === undefined) return this.complete(items, 0);
    const skipped = this.totalsIn(items);
    const comparedAt = Math.min(this.comparison?.index ?? Infinity, this.groupAt);
    let members = this.prepareMembers(this.hasTotals ? items.filter((item) => !item.isTotal) : items, 0, comparedAt, skipped);
    if (comparedAt < this.groupAt) {
      this.selectChanged(members);
      for (const item of members) if (item.unchanged) skipped.push(item);
      members = this.prepareMembers(members.filter((item) => !item.unchanged), comparedAt + 1, this.groupAt, skipped);
    }
    this.shapes.learn(members);
    this.grouping.add(members);
    return skipped;
  }

  /** Passes items that the step `changed` has skipped through the later steps, none of which may be a group. */
  resume(items: Item[]): void {
    this.complete(items, this.comparison!.index + 1);
  }

  /** The digest of a group's key; undefined for other items. */
  groupOf(item: Item): string | undefined {
    const step = this.integration.steps?.[this.groupAt] as GroupStep;
    return item.members && this.run.records.identify("key", [step.groupBy(item.members[0], this.metaOf(item))], true)[0];
  }

  /** Yields the groups, once the source has ended. */
  groups(): Iterable<Item[]> {
    if (this.grouping === undefined) return [];
    const { steps, onInvalid } = this.integration;
    const isStreamed = (steps?.[this.groupAt] as GroupStep | undefined)?.streamed === true;
    return isStreamed && onInvalid !== "fail" ? withFailuresLast(this.completedGroups()) : this.completedGroups();
  }

  private* completedGroups(): Iterable<Item[]> {
    for (const items of this.grouping?.batches() ?? []) {
      if (this.observe) for (const item of items) if (!item.problem) this.observe(this.groupAt, item.record);
      yield this.complete(items, this.groupAt + 1);
    }
  }

  /** Runs steps before the group, and returns the items that they do not add to `skipped`. */
  private prepareMembers(items: Item[], from: number, to: number, skipped: Item[]): Item[] {
    if (from === to) return items;
    const dropped = new Set<Item>();
    for (let i = from; i < to; i++) {
      // An invalid record passes the remaining steps too, because they may compute the key of its group.
      const active = items.filter((item) => (item.problem?.stage !== "source" || item.problem.truncated) && !dropped.has(item));
      this.announce(active, i);
      const passed = this.step(active, i, true);
      if (passed.length === active.length) continue;
      const isPassed = new Set(passed);
      for (const item of active) if (!isPassed.has(item) && item.problem === undefined) dropped.add(item);
    }
    const members: Item[] = [];
    for (const item of items) (dropped.has(item) ? skipped : members).push(item);
    return members;
  }

  /** Shows a step the items that it receives next, if it works on batches. */
  private announce(items: Item[], index: number): void {
    const { announce } = this.transforms[index]!;
    if (announce) for (const item of items) announce(item.record, this.metaOf(item));
  }

  private selectChanged(items: Item[]): Item[] {
    const passed = this.comparison!.select(items);
    if (this.observe) for (const item of passed) this.observe(this.comparison!.index, item.record);
    return passed;
  }

  /**
   * Returns the items that a step neither skips nor rejects. It omits those that are already invalid, unless `evenInvalid`
   * is set. It is one loop, because each call per record is measurable in QuickJS.
   */
  private step(items: Item[], index: number, evenInvalid = false): Item[] {
    const transform = this.transforms[index]!;
    const evaluated = transform.evaluate?.(currentRecords(items)) ?? [];
    const passed: Item[] = [];
    const { observe, log } = this;
    let { meta, file } = this;
    for (let next = 0, count = 0, n = items.length; next < n; next++) {
      const item = items[next]!;
      if (item.problem !== undefined && !evenInvalid) continue;
      let record = evaluated[next];
      if (record === null) continue;
      try {
        if (record === undefined) {
          if (item.file !== file) [meta, file] = [this.metaOf(item) as typeof meta, item.file];
          meta.line = item.line;
          if (log !== undefined) log.item = item;
          record = transform(item.record, meta);
          if (record === undefined) continue;
        }
        item.record = record;
        if (observe !== undefined && item.problem === undefined) observe(index, record);
        passed[count++] = item;
      } catch (error) {
        const problem = problemOf(error, `steps.${index}`, item.line);
        item.problem ??= problem;
      }
    }
    log?.save();
    transform.verify?.();
    return passed;
  }

  private complete(items: Item[], from: number): Item[] {
    let active = items;
    for (let i = from; i < this.transforms.length; i++) {
      if (this.transforms[i]!.announce) this.announce(active.filter((item) => !item.problem), i);
      active = i === this.comparison?.index ? this.selectChanged(active) : this.step(active, i);
    }
    this.map(active);
    this.comparison?.withhold();
    this.shapes.learn(active);
    this.examples?.mapWithExamples(active);
    return items;
  }

  /** Maps a batch in the node for the leading targets that have a formula. Other code could change the records. */
  private evaluateTargets(items: Item[]): Data[][] {
    const records = currentRecords(items);
    const evaluated: Data[][] = [];
    for (const { map } of this.targets) {
      const results = evaluate(map, records);
      if (results === undefined) break;
      evaluated.push(results);
    }
    return evaluated;
  }

  /** Sets the results of the valid items. It is one function, because each call per record is measurable in QuickJS. */
  private map(items: Item[]): void {
    const { targets } = this;
    const { ctx, preview, rehearsal } = this.run;
    const count = targets.length;
    const evaluated = this.evaluateTargets(items);
    let { meta, file } = this;
    for (let next = 0, n = items.length; next < n; next++) {
      const item = items[next]!;
      if (item.problem) continue;
      let all: Data[][] | undefined;
      let routed = false;
      let i = 0;
      try {
        for (; i < count; i++) {
          const target = targets[i]!;
          if (routed && target.otherwise) continue;
          let results: Data[] | undefined = evaluated[i]?.[next];
          if (results === undefined) {
            if (item.file !== file) [meta, file] = [this.metaOf(item) as typeof meta, item.file];
            meta.line = item.line;
            results = target.map(item.record, meta, ctx);
          }
          if (results.length === 0) continue;
          if (target.writer.check) for (let j = 0; j < results.length; j++) target.writer.check(results[j]);
          if (preview || rehearsal) target.writer.checkPreview?.(results, this.run);
          if (count === 1) {
            all = [results];
            break;
          }
          (all ??= this.noResults.slice())[i] = results;
          if (target.conditional) routed = true;
        }
        item.results = all;
      } catch (error) {
        item.problem = problemOf(error, `targets.${targets[i]!.name}`, item.line);
      }
    }
  }
}
