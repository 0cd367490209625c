// The arguments and results of the node's operation integration.mirror.

export interface Withheld {
  reason: "empty" | "unreadable_key";
  line?: number;
}

/** The calls of integration.mirror, in their order. */
export type MirrorCall =
  /** Waits for other runs. Tests and trials return null. */
  | { start: true }
  /** Precedes the first write, with the number of rows in each table. Returns the IDs of those that must be rewritten. */
  | { write: { [id: string]: number } }
  /** Precedes the last records of a text, and throws if it may be truncated. */
  | { end: { entry: string; terminated: boolean; table: string; content: string } }
  | { withhold: Withheld }
  /** Throws unless the rows may be removed now. */
  | { check: { id: string; table: string; absent: number; maxRemoved: number; examples: string[]; digest: string }[] }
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
