// The order in which targets receive the records.
import type { Integration, RunInfo, Target } from "./types";

/** The targets that one pass over the records delivers to. */
export interface Phase<T extends Target> {
  /** Each batch passes them in turn. A stage is one target, or tables that share a transaction. */
  stages: T[][];
  /** Files and mails of the whole run. They come last, so that they contain no record that a stage rejects. */
  files: T[];
}

export const connectionOf = ({ writer }: Target): string | undefined => (writer.kind === "table" ? writer.connection : undefined);

export const shareTransaction = (a: Target, b: Target): boolean => connectionOf(a) !== undefined && connectionOf(a) === connectionOf(b);

/** Reports whether a target is a table that can mark the rows of the job's query. Only a run knows of those on other connections. */
export function mayMark({ source }: Integration, target: Target, run?: RunInfo): boolean {
  const connection = connectionOf(target);
  return connection !== undefined && (connection === source.query?.connection || run?.markingConnections?.includes(connection) === true);
}

/** Retains the order of the list. A target after a file of the whole run starts a new phase. */
export function phasesOf<T extends Target>(targets: readonly T[]): Phase<T>[] {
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

export const targetsOf = <T extends Target>({ stages, files }: Phase<T>): T[] => stages.flat().concat(files);
