import { type ColumnNotation, inNotation } from "./notation";
import { Spool } from "./spool";
import type { Batch, Data, RunInfo } from "./types";

const batchSize = 1000;

function* batchesOf(lists: Iterable<Data[]>): Iterable<Batch> {
  for (const list of lists) {
    for (let i = 0; i < list.length; i += batchSize) yield { records: list.slice(i, i + batchSize) };
  }
}

/**
 * Reads a source to its end, into a blob, before it returns. A slow target therefore cannot make a cursor expire, and
 * its writes cannot shift the pages. Nor is anything written if it contradicts `notations`. A preview reads only what
 * it uses.
 */
export function prefetch(run: RunInfo, source: Iterable<Data[]>, notations: readonly ColumnNotation[] = []): Iterable<Batch> {
  const lists = inNotation(run, source, notations);
  if (run.preview) return batchesOf(lists);
  const spool = new Spool<Data[]>();
  for (const list of lists) spool.add(list);
  return batchesOf(spool.drain());
}
