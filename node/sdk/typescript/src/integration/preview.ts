// Runs an integration up to its writers.
import type { Ctx } from "@signalbox/sdk";
import { forgetPoint } from "./decimalpoint";
import type { Item } from "./item";
import { Records } from "./node";
import { Pipeline } from "./pipeline";
import { RepeatedKeys } from "./repeated";
import type { Batch, Counts, Data, Integration, Meta, Preview, RunInfo, Stage } from "./types";

const maxRead = 1000;
const maxShown = 100;
const maxRepeatedLines = 10;

const stage = (): Stage => ({ count: 0, records: [] });

function show(to: Stage, value: () => Data): void {
  if (++to.count <= maxShown) to.records.push(value());
}

export function previewOf(run: RunInfo, integration: Integration, batches: Iterable<Batch>): Preview {
  const { steps = [], targets } = integration;
  const counts: Counts = { read: 0, written: 0, skipped: 0, rejected: 0 };
  const out: Preview = { counts, source: stage(), steps: steps.map(stage), targets: targets.map(stage), rejected: [], truncated: false };
  const pipeline = new Pipeline(run, integration);
  pipeline.observe = (step, record) => { show(out.steps[step]!, () => record); };
  const repeatedKeys = new RepeatedKeys(run, targets);
  const settle = (items: Item[]): void => {
    for (const { line } of repeatedKeys.find(items, pipeline)) {
      counts.repeated = (counts.repeated ?? 0) + 1;
      if (counts.repeated <= maxRepeatedLines) (out.repeated_lines ??= []).push(line);
    }
    for (const { problem, results, source, count = 1 } of items) {
      counts[problem ? "rejected" : results ? "written" : "skipped"] += count;
      if (problem && out.rejected.length < maxShown) out.rejected.push({ ...problem, record: source });
      for (const [i, { writer }] of targets.entries()) {
        for (const result of results?.[i] ?? []) show(out.targets[i]!, () => (writer.show ? writer.show(result, run) : result));
      }
    }
  };
  for (const batch of batches) {
    const items = pipeline.itemsOf({ ...batch, records: batch.records.slice(0, maxRead - out.source.count) });
    // Without targets, the caller analyzes the sample, and needs all of it.
    for (const { source } of items) if (++out.source.count <= maxShown || targets.length + steps.length === 0) out.source.records.push(source);
    settle(batch.changed ? items : pipeline.process(items));
    out.truncated = items.length < batch.records.length;
    if (out.truncated) break;
    counts.skipped += batch.skipped ?? 0;
  }
  for (const items of pipeline.groups()) settle(items);
  counts.read = counts.written + counts.skipped + counts.rejected;
  return out;
}

/** Returns what each step and target would get for some records, and writes nothing. It is meant for tests. */
export function preview(ctx: Ctx, records: Data[], integration: Integration, meta: Partial<Meta> = {}): Preview {
  forgetPoint();
  const run = { ctx, records: new Records(), preview: true, meta: { run: "preview", time: "2027-03-01T12:00:00Z", ...meta } };
  return previewOf(run, integration, [{ records }]);
}
