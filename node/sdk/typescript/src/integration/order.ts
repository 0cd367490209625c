// The order in which targets receive the records.
import type { Integration, Target } from "./types";

/** The targets that one pass over the records delivers to. */
export interface Phase<T extends Target> {
  /** Each batch passes them in turn. A stage is one target, or tables that share a transaction. */
  stages: T[][];
  /** Files and mails of the whole run. They come last, so that they contain no record that a stage rejects. */
  files: T[];
}

type Parts = Pick<Integration, "source" | "targets" | "order">;

const connectionOf = ({ writer }: Target): string | undefined => (writer.kind === "table" ? writer.connection : undefined);

const shareTransaction = (a: Target, b: Target): boolean => connectionOf(a) !== undefined && connectionOf(a) === connectionOf(b);

/** Reports whether a target is a table on the connection of the job's query, so that it can mark the query's rows. */
export const mayMark = ({ source }: Parts, target: Target): boolean => source.query !== undefined && connectionOf(target) === source.query.connection;

export const isListed = (parts: Parts): boolean => parts.order === "listed" || parts.targets.some((target) => target.response !== undefined || mayMark(parts, target));

/** Retains the order of the list. A target after a file of the whole run starts a new phase. */
function listedPhases<T extends Target>(targets: readonly T[]): Phase<T>[] {
  const phases: Phase<T>[] = [{ stages: [], files: [] }];
  for (const target of targets) {
    const { stages, files } = phases.at(-1)!;
    const previous = stages.at(-1);
    if (target.writer.kind === "run") files.push(target);
    else if (files.length > 0) phases.push({ stages: [[target]], files: [] });
    else if (previous && shareTransaction(previous[0]!, target)) previous.push(target);
    else stages.push([target]);
  }
  return phases;
}

/** Moves each table to the first one of its connection, and the files of the whole run to the end. */
export function groupedPhase<T extends Target>(targets: readonly T[]): Phase<T> {
  const phase: Phase<T> = { stages: [], files: [] };
  for (const target of targets) {
    const shared = target.writer.kind === "run" ? phase.files : phase.stages.find(([first]) => shareTransaction(first!, target));
    if (shared) shared.push(target);
    else phase.stages.push([target]);
  }
  return phase;
}

/** Arranges `targets`, which stand for those of `parts`. */
export const phasesOf = <T extends Target>(parts: Parts, targets: readonly T[]): Phase<T>[] => (isListed(parts) ? listedPhases(targets) : [groupedPhase(targets)]);

export const targetsOf = <T extends Target>({ stages, files }: Phase<T>): T[] => stages.flat().concat(files);
