// The node's record of a run: its progress, its counts and its rejected records.
import type { Identity } from "./identity";
import type { CommitIntent } from "./tablecommit";
import type { Counts, Data } from "./types";

/** Values of business keys, by name. */
export type Keys = { [name: string]: string[] };

/** IDs that have completed something, such as a target. An ID is 8 bytes in unpadded base64url. */
export interface Marks {
  scope: string;
  ids: string[];
}

/** A record that an operator can correct and resend. */
export interface Rejection {
  /** Unique within the run. Storing it again replaces it. */
  id: string;
  /** The source's record, or `{ $rows }` with those of a group. */
  record: Data;
  count: number;
  file?: string;
  line: number;
  /** source, steps.INDEX or targets.NAME */
  stage: string;
  reason: string;
  missing?: readonly string[];
  /** The Message-ID of its incomplete mail. Settling that mail's outcome resends the record. */
  mail?: string;
  /** Equal records of different runs are one record only if this is equal too. */
  origin: string;
  keys: Keys;
  /** The targets that have received it. */
  delivered: string[];
  /** Returned unchanged in a resend. */
  state: unknown;
}

/** The rejection of a record by an earlier run. */
export interface OpenEntry {
  /** The run that resends it. */
  run: string;
  /** When its input was read, in microseconds. */
  read: number;
  state: unknown;
  /** The run that stored it has not succeeded, so its query's transaction was rolled back. */
  uncommitted?: boolean;
  /** It predates a restore, so it may have had resends that are not known. */
  restored?: boolean;
  /** The progress of its resends. Marks are by scope. */
  targets?: Identity[];
  marks?: { [scope: string]: string[] };
}

/** Keys of a table, and the line of each one's record. The key * stands for all. */
export interface TableKeys {
  table: string;
  keys: string[];
  lines: number[];
  /** For a comparison of the keys of the step `changed`: the claims of each one's record. */
  claims?: number[][];
}

/** The result of integration.begin. */
export interface Begun {
  /** The same in each attempt, resend and correction of a message or a job's run. A rejected record has its own. */
  run: string;
  time: string;
  /** Errors must not quote data. */
  confidential?: boolean;
  /** The operations of the step `changed` are available. */
  remembers?: boolean;
  /** A statement can run in the background. */
  background?: boolean;
  /** The upgrade is not complete, so a member of the previous release may continue the run. */
  upgrading?: boolean;
  /** An earlier attempt has stored marks. */
  resumed: boolean;
  /** As last committed. */
  targets?: Identity[];
  /** The input is a rejected record. */
  resend?: Pick<Rejection, "id" | "delivered" | "state">;
  /** The input may contain records that earlier runs have rejected. */
  open?: boolean;
  /** The integration has unresolved input, so the node needs the keys that it overwrites. */
  watched?: boolean;
  /** Earlier attempts had another version of the package, so they may have written other values. */
  remapped?: boolean;
  /** A completed input is delivered again, only to the targets with a key, and without the keys of later input. */
  replay?: boolean;
  /** If the node failed now, the sender's retry would start another run, with other idempotency keys. */
  unrecorded?: boolean;
  /** Earlier runs may still be writing, so `awaitTurn` must precede the first write. */
  waits?: boolean;
  /** What a repeated input does with outdated records. */
  outdated?: "count" | "hold";
  /** Nothing is written. `records` replaces the source, and `meta` the metadata. */
  preview?: { records?: Data[]; meta?: object };
  /** Nothing is written, and all results are reported to the node. */
  rehearsal?: boolean;
}

/** The arguments of integration.commit. Rejections are durable before marks are. */
export interface Commit {
  marks?: Marks[];
  /** Texts by ID, which are durable before the marks are. */
  responses?: { [id: string]: string };
  /** Replaces the stored list, atomically with the marks. */
  targets?: Identity[];
  /** Replaces or ends the stored one, atomically with the marks. */
  intent?: CommitIntent;
  rejected?: Rejection[];
  /** The rejections of earlier attempts that the input still has. A successful end adds a note to the others. */
  retained?: string[];
  /** What the targets now have of reopened records, and the IDs of those that are delivered. */
  advanced?: Pick<Rejection, "id" | "delivered" | "state">[];
  resolved?: string[];
  written?: TableKeys[];
  /** Of the whole resend so far. */
  outdated?: { records: number; uncertain: boolean };
  /** Of the whole run so far; each attempt counts from the first record. */
  counts?: Counts;
  keys?: { written?: Keys; skipped?: Keys; unprocessed?: Keys };
  /**
   * Ends the attempt. `records` are the invalid ones that caused a failure; they are not resent alone. `once` means
   * that repeating its deliveries would duplicate data. `final` forbids a retry of a job's run.
   */
  end?: { error?: string; missing?: readonly string[]; records?: Rejection[]; once?: boolean; final?: boolean };
}

/** The operations integration.NAME. */
export interface Ledger {
  begin: (args: { name: string; keyPaths?: { [name: string]: string } | undefined; overwrites: boolean; remembers: boolean }) => Begun;
  /** Returns the indexes of the IDs that earlier attempts have marked. */
  marked: (args: Marks) => number[];
  /** Returns the texts that earlier attempts have stored, or null for each unknown ID. */
  responses: (args: { ids: string[] }) => (string | null)[];
  /**
   * Claims the entries of the records that have any, oldest first. Rejecting such a record replaces them. `busy` means
   * that one is being resent, or was resolved after the attempt began.
   */
  reopen: (args: { ids: string[]; origin: string }) => { index: number; busy?: boolean; entries?: OpenEntry[] }[];
  /** Returns the indexes of the keys that later input has written. With `uncertain`, it may have written any other. `after` replaces the time of the attempt's input. */
  outdated: (args: TableKeys & { after?: number }) => { indexes: number[]; uncertain?: boolean };
  /** Waits for the earlier runs that may write one of the keys, which must be all that this run writes. Without keys, it waits for all. Returns `Begun.watched`. */
  awaitTurn: (args: { keys?: TableKeys[] }) => boolean;
  /** Precedes each write of records with these claims of the step `changed`. For a single one, it returns the ID of its key. */
  sending: (args: { claims: number[] }) => string;
  /** Makes the integration of a queue forget the key with that ID. */
  forgetQueued: (args: { key: string }) => void;
  commit: (args: Commit) => void;
}
