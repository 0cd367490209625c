// The arguments and results of the node's operation integration.mirror.

export interface Withheld {
  reason: "empty" | "unreadable_key";
  line?: number;
}

/** The first key of some kind that matches no row. Its line is 0 if it is unknown. */
export interface UnmatchedKey {
  line: number;
}

/** What the keys of an input show about a table. */
export interface AbsentRows {
  id: string;
  table: string;
  absent: number;
  maxRemoved: number | undefined;
  examples: string[];
  digest: string;
  /** An uncertain sign that the input lacks records. */
  doubt?: string | undefined;
  /** Among the records that the table has accepted, now or earlier. */
  written: UnmatchedKey | undefined;
  unwritten: UnmatchedKey | undefined;
}

/** The calls of integration.mirror, in their order. */
export type MirrorCall =
  /** Waits for other runs. Tests and trials return null. */
  | { start: true }
  /** Precedes the first write, with the number of rows in each table. Returns the IDs of those that must be rewritten. */
  | { write: { [id: string]: number } }
  /** Precedes the last records of a text, and throws if it may be truncated. */
  | { end: { entry: string; terminated: boolean; table: string; content: string } }
  /** Returns whether the rows of one connection may be removed now, and throws if a user must decide. */
  | { check: { defect: Withheld } | { tables: AbsentRows[] } }
  /** `conflicting` has the IDs of the tables in which records disagree about a row. */
  | { removed: true; conflicting: string[] };

/** The result of the call `start`. */
export interface Started {
  mayRemove: boolean;
  /** An earlier attempt has made the call `write`. */
  counted: boolean;
  /** Another run has written between two attempts of this one. */
  overtaken: boolean;
}
