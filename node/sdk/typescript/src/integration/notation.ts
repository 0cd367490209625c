// Fails a file whose numbers or dates are written in another notation. Some of its values would be valid in both,
// and be stored with the wrong meaning.
import { excerpt } from "./convertpaths";
import { Invalid } from "./errors";
import { declaredNotations } from "./node";
import type { RunInfo } from "./types";

/** A field of the source that is read as a number or date. */
export interface ColumnNotation {
  path: readonly string[];
  /** point, comma or a date pattern. */
  read: string;
  /** How its text is changed before it is read. */
  edits?: readonly { part?: TextPart; old?: string; new?: string; before?: string; after?: string }[];
}

/** What the function split or substring selects. */
interface TextPart {
  position: number;
  split?: boolean;
  separator?: string;
  length?: number;
}

interface Conflict extends ColumnNotation {
  examples: { line: number; value: string }[];
}

/** The columns of a file that prove another notation. */
export interface Mismatch {
  /** The entry of an archive. */
  file?: string;
  conflicts: Conflict[];
}

/** Throws Invalid if an input has another notation. `name` is that of its file, or empty. */
export type NotationCheck = (run: RunInfo, input: object, name: string) => void;

const maxCited = 5;

function describe({ path, read, examples }: Conflict): string {
  const expected = read === "point" || read === "comma" ? `a decimal ${read}` : `the format ${read}`;
  const found = examples.map(({ line, value }) => `${excerpt(value)} in line ${line}`).join(" and ");
  return `the column ${JSON.stringify(path.join("."))} should have ${expected}, but has ${found}`;
}

/** Returns the check of some columns. Code from earlier releases lists none, so the node then derives them. */
export function notationCheck(listed: readonly ColumnNotation[] | undefined): NotationCheck {
  let columns = listed;
  return (run, input, name) => {
    columns ??= declaredNotations();
    const mismatch = columns.length === 0 ? null : run.records.checkNotation(input, columns);
    if (mismatch === null) return;
    const subject = (mismatch.file ?? name) || "the input";
    const details = mismatch.conflicts.slice(0, maxCited).map(describe).join("; ");
    throw new Invalid(`${subject} has another notation, so this attempt wrote nothing: ${details}; save it with the expected notation, or edit the integration`);
  };
}
