// Fails an input whose numbers or dates are written in another notation. Some of its values would be valid in
// both, and be stored with the wrong meaning.
import { excerpt } from "./convertpaths";
import { notePoint } from "./decimalpoint";
import { Invalid } from "./errors";
import type { Data, RunInfo } from "./types";

/** A field of the source that is read as a number or date. */
export interface ColumnNotation {
  path: readonly string[];
  /** point, comma, plain, unknown or a date pattern. */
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

interface Example {
  line: number;
  value: string;
}

interface Conflict extends ColumnNotation {
  examples: Example[];
  misread?: Example;
  byDelimiter?: boolean;
}

/** What the rows so far show. */
export interface RowVerdict {
  conflicts?: Conflict[];
  /** Further rows cannot change it. */
  done: boolean;
}

/** What an input shows. `conflicts` are the columns of a file that prove another notation. */
export interface InputVerdict {
  /** The entry of an archive. */
  file?: string;
  conflicts?: Conflict[];
  /** Its values confirm the decimal point. */
  point: boolean;
}

/** Throws Invalid if an input has another notation. `name` is that of its file, or empty. */
export type NotationCheck = (run: RunInfo, input: object, name: string) => void;

const maxCited = 5;
const batchSize = 1000;

const expectations: { readonly [read: string]: string } = {
  point: "a decimal point",
  comma: "a decimal comma",
  plain: "a decimal point, because no decimal mark is set",
};

/** `unit` is what the positions count. Without it, they are omitted. */
function describe(conflicts: Conflict[], unit?: string): string {
  const cite = ({ line, value }: Example): string => excerpt(value) + (unit === undefined ? "" : ` in ${unit} ${line}`);
  return conflicts.slice(0, maxCited).map(({ path, read, examples, misread, byDelimiter }) => {
    const evidence = byDelimiter ? "the file is separated by commas" : `has ${examples.map(cite).join(" and ")}`;
    const consequence = misread === undefined ? "" : `, so ${cite(misread)} could be misread`;
    return `the column ${JSON.stringify(path.join("."))} should have ${expectations[read] ?? `the format ${read}`}, but ${evidence}${consequence}`;
  }).join("; ");
}

/** Returns the check of some columns. */
export function notationCheck(columns: readonly ColumnNotation[] = []): NotationCheck {
  return (run, input, name) => {
    if (columns.length === 0) return;
    const { file, conflicts, point } = run.records.checkNotation(input, columns);
    notePoint(point);
    if (conflicts === undefined) return;
    const subject = (file ?? name) || "the input";
    const details = describe(conflicts, "line");
    const advice = conflicts[0]?.byDelimiter ? 'set source.delimiter to "," if the notation is right, or change source.decimal' : "or change source.decimal or source.date_format";
    throw new Invalid(`${subject} has another notation, so this attempt wrote nothing: ${details}; save it with the expected notation, ${advice}`);
  };
}

/** Returns a function that examines further rows, and returns the conflicts of all so far. */
function rowCheck(run: RunInfo, scope: string, columns: readonly ColumnNotation[]): (rows: Data[]) => Conflict[] | undefined {
  let verdict: RowVerdict = { done: columns.length === 0 };
  let count = 0;
  return (rows) => {
    for (let i = 0; i < rows.length && !verdict.done; i += batchSize) verdict = run.records.checkRows(scope, columns, rows.slice(i, i + batchSize), count + i);
    count += rows.length;
    return verdict.conflicts;
  };
}

/** Passes on the rows of a query or of JSON pages, and throws Invalid after the last if they have another notation. */
export function* inNotation(run: RunInfo, lists: Iterable<Data[]>, columns: readonly ColumnNotation[]): Iterable<Data[]> {
  const check = rowCheck(run, "source", columns);
  let conflicts: Conflict[] | undefined;
  for (const list of lists) {
    conflicts = check(list);
    yield list;
  }
  if (conflicts === undefined) return;
  throw new Invalid(`the input has another notation, so this attempt wrote nothing: ${describe(conflicts, "record")}; correct the values, or change source.decimal or source.date_format`);
}

/** Checks the rows that a lookup finds. Each counts once, however many records it matches. */
export class LookupNotation {
  readonly #name: string;
  readonly #check: (rows: Data[]) => Conflict[] | undefined;
  readonly #seen = new WeakSet<object>();
  readonly #unchecked: Data[] = [];

  constructor(run: RunInfo, field: string, columns: readonly ColumnNotation[]) {
    this.#name = field.slice(1);
    this.#check = rowCheck(run, field, columns);
  }

  add(row: Data): void {
    if (row === undefined || this.#seen.has(row)) return;
    this.#seen.add(row);
    this.#unchecked.push(row);
  }

  /** Throws Invalid if the rows so far have another notation. */
  verify(): void {
    const conflicts = this.#check(this.#unchecked.splice(0));
    if (conflicts) throw new Invalid(`the rows of the lookup "${this.#name}" have another notation: ${describe(conflicts)}; correct the values, or change the field's read`);
  }
}
