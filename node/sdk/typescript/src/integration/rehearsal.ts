// Runs an integration up to its writers, and reports every result to the node. Unlike a preview, it reads all records,
// fails where a run would, and gives no target an example as a response.
import { describe } from "./account";
import { isChanged } from "./changed";
import { Invalid } from "./errors";
import { intentOf } from "./intent";
import type { Item } from "./item";
import { shownFile } from "./meta";
import { reportRehearsed } from "./node";
import { Pipeline } from "./pipeline";
import { RepeatedKeys } from "./repeated";
import type { Counts, Data, Integration, RunInfo, Target } from "./types";

/** Limits the size of one report. */
const recordsPerReport = 100;

function settingsOf(integration: Integration): object {
  const { onInvalid = "reject", onEmpty, steps = [] } = integration;
  const changed = steps.find(isChanged)?.comparison;
  return {
    on_invalid: onInvalid,
    on_empty: onEmpty ?? null,
    changed: changed && { key: changed.key.join(", "), compare: changed.compare?.toSorted().join(", ") },
  };
}

function describeTarget({ name, destination, writer, late }: Target): object {
  const intent = intentOf(writer);
  return {
    name,
    kind: intent?.kind ?? writer.kind,
    address: destination && JSON.stringify([destination.kind, destination.connection, destination.address]),
    settings: intent?.settings,
    successWhen: intent?.successWhen?.toString(),
    custom: intent === undefined,
    ordered: writer.kind === "run",
    late: late !== undefined,
    unmapped: late !== undefined && late.early === undefined,
  };
}

/** The node reads the rows of a large group from their blob. */
function withSpooledRows(result: Data): Data {
  if (result?.spooled === undefined) return result;
  const { spooled, ...rest } = result;
  return { ...rest, content: { ...spooled, type: "application/jsonl" } };
}

class Rehearsal {
  private readonly run: RunInfo;
  private readonly integration: Integration;
  private readonly pipeline: Pipeline;
  private readonly repeatedKeys: RepeatedKeys;
  private readonly counts: Counts = { read: 0, written: 0, skipped: 0, rejected: 0 };
  /** The indexes of the targets that have a result. */
  private readonly reached = new Set<number>();
  private firstRejection: string | undefined;
  private anyValid = false;

  constructor(run: RunInfo, integration: Integration) {
    this.run = run;
    this.integration = integration;
    this.pipeline = new Pipeline(run, integration);
    this.repeatedKeys = new RepeatedKeys(run, integration.targets);
  }

  execute(input: unknown): Counts {
    const { run, integration, pipeline, counts } = this;
    reportRehearsed({ settings: settingsOf(integration), targets: integration.targets.map(describeTarget) });
    let excluded = false;
    for (const batch of integration.source(run, input)) {
      if (batch.changed) throw batch.changed;
      excluded ||= batch.excluded === true;
      counts.skipped += batch.skipped ?? 0;
      this.settle(pipeline.process(pipeline.itemsOf(batch)));
    }
    for (const items of pipeline.groups()) this.settle(items);
    this.requireAccepted();
    if (pipeline.read === 0 && !excluded && integration.onEmpty === "fail") throw new Invalid("the input has no records; check the system that sends it");
    reportRehearsed({ end: integration.targets.map((target, i) => this.valuesOfRun(target, i)) });
    counts.read = counts.written + counts.skipped + counts.rejected;
    return counts;
  }

  private requireAccepted(): void {
    const { message, job } = this.run.ctx;
    const isStrict = this.integration.onInvalid === "fail" || (message === null && job === null);
    if (this.firstRejection !== undefined && (isStrict || !this.anyValid)) throw new Invalid(this.firstRejection);
  }

  /** Returns null unless the run would deliver a file or mail to the target. */
  private valuesOfRun({ writer }: Target, index: number): object | null {
    const delivers = writer.kind === "run" && (this.reached.has(index) || this.integration.onEmpty === "write");
    return delivers ? (intentOf(writer)?.ofRun?.(this.run) ?? {}) : null;
  }

  private settle(items: Item[]): void {
    const { counts } = this;
    const repeated = this.repeatedKeys.find(items, this.pipeline).length;
    if (repeated > 0) counts.repeated = (counts.repeated ?? 0) + repeated;
    let records: object[] = [];
    for (const item of items) {
      const { problem, results, count = 1 } = item;
      counts[problem ? "rejected" : results ? "written" : "skipped"] += count;
      this.anyValid ||= !problem;
      if ((problem || results) && records.push(this.recordOf(item)) === recordsPerReport) {
        reportRehearsed({ records });
        records = [];
      }
    }
    reportRehearsed({ records }); // also if it is empty, because it shows progress
  }

  private recordOf(item: Item): object {
    const { problem, file, results = [] } = item;
    const record = { id: this.pipeline.groupOf(item) ?? item.id, file, line: problem?.line ?? item.line };
    if (problem) {
      const meta = this.pipeline.metaOf(item);
      this.firstRejection ??= describe({ ...problem, ...(meta.file !== undefined && { file: shownFile(meta) }) });
      return { ...record, stage: problem.stage, reason: problem.reason };
    }
    for (let i = 0; i < results.length; i++) if (results[i]!.length > 0) this.reached.add(i);
    return { ...record, key: this.keyOf(results), results: item.count === undefined ? results : results.map((list) => list.map(withSpooledRows)) };
  }

  /** Returns a record's key in the first table that has one. It pairs the rows of a job's query, which have no stable line. */
  private keyOf(results: Data[][]): string | undefined {
    if (this.run.ctx.job === null) return undefined;
    for (const [i, { writer, late }] of this.integration.targets.entries()) {
      if (writer.kind === "table" && writer.keyOf && !late && results[i]!.length > 0) return JSON.stringify(writer.keyOf(results[i]![0]));
    }
    return undefined;
  }
}

/** Returns the counts that a run would have if every partner accepted its results. */
export const rehearse = (run: RunInfo, integration: Integration, input: unknown): Counts => new Rehearsal(run, integration).execute(input);
