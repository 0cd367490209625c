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
 * its writes cannot shift the pages. A preview reads only what it uses.
 */
export function prefetch(run: RunInfo, lists: Iterable<Data[]>): Iterable<Batch> {
  if (run.preview) return batchesOf(lists);
  const spool = new Spool<Data[]>();
  for (const list of lists) spool.add(list);
  return batchesOf(spool.drain());
}
