// Rejects the last record of a file that may be cut within that line. A mirror asks instead.
import type { Item } from "./item";
import { entryOf } from "./meta";
import { isTruncated } from "./node";
import type { Batch, RunInfo } from "./types";

const reason = "the file may be truncated, because it lacks the final line break that the previous one had; check its last value, and resend it to accept it";

/** Call it for the last batch of a file or an entry, before the steps. */
export function rejectTruncated({ ctx }: RunInfo, { end, file, mayBeCut = false }: Batch, last: Item | undefined): void {
  if (!last || (file === undefined && !ctx.job)) return;
  // A mail can have several files, which only their names distinguish.
  const entry = ctx.job || ctx.message?.file ? entryOf(file ?? "") : file!;
  if (!isTruncated({ entry, terminated: end === "terminated", mayBeCut }) || last.problem) return;
  last.problem = { stage: "source", line: last.line, reason, truncated: true };
}
