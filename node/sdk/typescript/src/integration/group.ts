// The group step. One invalid member rejects its whole group, because an incomplete group would look complete.
import { blobs, type BlobWriter } from "@signalbox/sdk";
import { Invalid } from "./errors";
import { evaluate } from "./formula";
import { conflictProblem, fillHeader } from "./groupheader";
import { type Column, Totals } from "./grouptotals";
import { currentRecords, type Item, type Problem, problemOf } from "./item";
import { writeRows } from "./largegroup";
import type { GroupBatch, GroupPart, Records } from "./node";
import type { Data, GroupStep, Meta } from "./types";

/** A member as the node stores it. `record` is null if the steps did not change it. The limits of groups count these bytes. */
type Stored = [id: string, line: number, file: number, source: Data, record: Data, problem: Problem | null, claim?: number];

interface Group extends Item {
  count: number;
  members: Data[];
}

/** The members that a large group retains, for its business keys. */
const maxRetained = 1000;

/** A record without a key can belong to any group. */
function checkKey(key: unknown[]): unknown[] {
  for (let i = 0; i < key.length; i++) if ((key[i] ?? "") !== "") return key;
  if (key.length > 0) throw new Invalid("the group key is empty (fill it in, filter the record, or compute a default)");
  return key;
}

const unknownGroup = (line: number, { reason }: Problem): Invalid => new Invalid(`line ${line}: ${reason}; its group is unknown, so no group was delivered`);

/**
 * Moves the invalid large groups to the end. Such a group cannot be stored as a rejected record, so it fails the run,
 * and no later group would be delivered. Meanwhile, it retains only its first member.
 */
export function* withFailuresLast(batches: Iterable<Item[]>): Iterable<Item[]> {
  const failures: Item[] = [];
  const failsRun = (item: Item): boolean => item.source === undefined && item.problem !== undefined;
  for (const items of batches) {
    for (const item of items) if (failsRun(item)) failures.push({ ...item, members: item.members!.slice(0, 1) });
    const others = items.filter((item) => !failsRun(item));
    if (others.length > 0) yield others;
  }
  if (failures.length > 0) yield failures;
}

/** Returns the members of a batch as the steps have left them. */
function recordsOf({ sources, records }: GroupBatch): Data[] {
  if (records === undefined) return sources;
  for (let i = 0, n = records.length; i < n; i++) records[i] ??= sources[i];
  return records;
}

/** Adds a further part to a group. */
function extend(group: Group, sources: Data[], records: Data[], claims: number[] | undefined): void {
  group.count += records.length;
  if (group.source === undefined) {
    group.members.push(...records.slice(0, maxRetained - group.members.length));
    return;
  }
  group.members.push(...records);
  group.source.$rows.push(...sources);
  if (claims) (group.claims ??= []).push(...claims);
}

/** The loops over members avoid calls and iterators, because each is measurable in QuickJS. */
export class Grouping {
  private readonly records: Records;
  private readonly step: GroupStep;
  private readonly stage: string;
  /** The result is shared by the records of a file, so setting its line replaces another call. */
  private readonly metaOf: (item: Pick<Item, "file" | "line">) => Meta;
  private readonly files: (string | undefined)[] = [];

  constructor(records: Records, step: GroupStep, stage: string, metaOf: Grouping["metaOf"]) {
    this.records = records;
    this.step = step;
    this.stage = stage;
    this.metaOf = metaOf;
  }

  /** Stores the items of one batch. */
  add(items: Item[]): void {
    if (items.length === 0) return;
    const { step } = this;
    const file = this.files.push(items[0]!.file) - 1;
    const meta: { line?: number } = this.metaOf(items[0]!);
    const keys = evaluate(step.groupBy, currentRecords(items)) ?? [];
    const entries: unknown[] = [];
    for (let i = 0, count = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      const { line, source, record, problem = null } = item;
      if (problem !== null && problem.stage === "source" && !problem.truncated) throw unknownGroup(line, problem);
      meta.line = line;
      try {
        const key: unknown[] = keys[i] ?? step.groupBy(record, meta as Meta);
        entries[count++] = key[0] ? key : checkKey(key);
      } catch (error) {
        item.problem ??= problemOf(error, this.stage, line); // the failed run cites it
        throw unknownGroup(line, item.problem);
      }
      const member: Stored = [item.id, line, file, source, record === source ? null : record, problem];
      if (item.claims) member[6] = item.claims[0]!;
      entries[count++] = member;
    }
    this.records.collect(entries, step.rows && !step.streamed);
  }

  * batches(): Iterable<Item[]> {
    let group: Group | undefined;
    let spool: BlobWriter | undefined;
    const { header = [] } = this.step;
    for (let batch = this.records.collected(header); batch !== null; batch = this.records.collected(header)) {
      const { parts } = batch;
      const records = recordsOf(batch);
      const totals = new Totals(this.step.totals ?? {}, records, group?.record);
      const complete: Item[] = [];
      for (let i = 0, start = 0; i < parts.length; start = parts[i++]!.end) {
        const part = parts[i]!;
        const { end, id } = part;
        if (group === undefined) {
          group = this.open(batch, records, start, part);
          totals.initialize(group.record);
        } else {
          extend(group, batch.sources.slice(start, end), records.slice(start, end), part.claims);
        }
        if (group.problem === undefined) {
          const problem = this.readValues(totals.columns, batch, records, start, part.problemAt ?? end) ?? part.problem;
          if (problem !== undefined) group.problem = problem;
          else if (part.conflict) group.problem = conflictProblem(header, part.conflict, this.stage);
        }
        if (part.fill) fillHeader(group.record, part.fill);
        totals.endGroup(group.record);
        if (part.large && this.step.streamed) writeRows((spool ??= blobs.writer()), records.slice(start, end));
        if (id === undefined) continue;
        group.id = id;
        if (spool) group.record.$rows = spool.finish();
        complete.push(group);
        group = spool = undefined;
      }
      totals.compute(this.records);
      if (complete.length > 0) yield complete;
    }
  }

  /** Starts a group with its first part. */
  private open({ lines, files, sources }: GroupBatch, records: Data[], start: number, { end, large, claims }: GroupPart): Group {
    const members = records.slice(start, end);
    const record = { ...members[0] };
    if (this.step.rows) record.$rows = members;
    const source = large ? undefined : { $rows: sources.slice(start, end) };
    const group: Group = { id: "", line: lines[start]!, file: this.files[files[start]!], source, record, results: undefined, count: end - start, members };
    if (claims && !large) group.claims = claims; // an invalid large group fails the run
    return group;
  }

  /** Adds the values of some members to the columns. It stops at the first invalid value, and returns its problem. */
  private readValues(columns: Column[], { lines, files }: GroupBatch, records: Data[], start: number, end: number): Problem | undefined {
    const count = columns.length;
    if (count === 0) return undefined;
    const names = this.files;
    let file = names[files[start]!];
    let meta: { line?: number } = this.metaOf({ file, line: 0 });
    let i = start;
    try {
      for (; i < end; i++) {
        if (names[files[i]!] !== file) {
          file = names[files[i]!];
          meta = this.metaOf({ file, line: 0 });
        }
        meta.line = lines[i]!;
        for (let j = 0; j < count; j++) {
          const { read, evaluated, values } = columns[j]!;
          const value = evaluated[i] ?? read(records[i], meta as Meta);
          if (value !== undefined) values[values.length] = value;
        }
      }
    } catch (error) {
      return problemOf(error, this.stage, lines[i]!);
    }
    return undefined;
  }
}
