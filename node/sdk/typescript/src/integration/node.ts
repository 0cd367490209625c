// The node's operations for integrations.
import { type Blob, ServiceError } from "@signalbox/sdk";
import type { CompareArgs, Compared, Digested, Remembered } from "./changed";
import type { KeyCollation } from "./collation";
import type { Problem } from "./item";
import type { Begun, Ledger } from "./ledger";
import type { MirrorCall } from "./mirrorcall";
import type { ColumnNotation, InputVerdict, RowVerdict } from "./notation";
import type { ColumnLimit } from "./statements";
import type { Batch, Data, HeaderField } from "./types";
import type { Expectation, Judged, Verdict } from "./verdict";

interface Engine {
  __signalbox: { host: (op: string, args: object) => unknown };
}

const host = (op: string, args: object): unknown => (globalThis as unknown as Engine).__signalbox.host(op, args);

export const ledger: Ledger = {
  begin: (args) => host("integration.begin", args) as Begun,
  marked: (args) => (host("integration.marked", args) as number[] | null) ?? [],
  responses: (args) => host("integration.responses", args) as (string | null)[],
  reopen: (args) => host("integration.reopen", args) as ReturnType<Ledger["reopen"]>,
  outdated: (args) => host("integration.outdated", args) as ReturnType<Ledger["outdated"]>,
  awaitTurn: (args) => host("integration.awaitTurn", args) === true,
  sending: (args) => host("integration.sending", args) as string,
  forgetQueued: (args) => { host("integration.forgetQueued", args); },
  commit: (args) => { host("integration.commit", args); },
};

/** The keys that the integration remembers between runs. */
export const memory = {
  compare: (args: CompareArgs): Compared => host("integration.compare", args) as Compared,
  storeClaims: (): void => { host("integration.storeClaims", {}); },
  remember: (args: Remembered): void => { host("integration.remember", args); },
  forget: (digests: string): void => { host("integration.forget", { digests }); },
  /** The first `written` rows are about to be written. Returns the indexes of the rows that another key has written. */
  noteRows: (digests: string, written: number): number[] => (host("integration.noteRows", { digests, written }) as number[] | null) ?? [],
  forgetAbsent: (): void => { host("integration.forgetAbsent", {}); },
};

/** What the catalog shows of a table. */
export interface TableVerdict {
  /** Why it must not be written. */
  reason?: string;
  /** Those of the columns without an assumed type. */
  limits?: ColumnLimit[];
  /** An upsert could add a row for a stored key. */
  mayRepeatKeys?: boolean;
}

export const checkTable = (args: object): TableVerdict => (host("integration.checkTable", args) as TableVerdict | null) ?? {};

/** Passes a part of a rehearsal's results to the node. */
export const reportRehearsed = (part: object): void => { host("integration.rehearsed", part); };

export const judgeResponse = (response: Judged, expected: Expectation): Verdict => host("records.judge", { response, expected }) as Verdict;

/** `varies` draws a number or a random value, which no rollback undoes. */
export type Effect = "none" | "varies" | "writes";

/** The queries of the views that a statement reaches, and the names of the functions that may write. */
export interface StatementCatalog {
  views: string[];
  writing: string[];
}

export const judgeStatement = (statement: { sql: string; dialect?: string; catalog?: StatementCatalog | undefined }): Effect => host("records.effect", statement) as Effect;

export const mirrorOperation = (call: MirrorCall): unknown => host("integration.mirror", call);

/** Notes how a text ends, and reports whether its last record must be rejected. */
export const isTruncated = (end: { entry: string; terminated: boolean; mayBeCut: boolean }): boolean => host("integration.isTruncated", end) === true;

/** Reports whether an earlier attempt has sent a mail to all its recipients. It fails while that is unknown. */
export const wasMailed = (messageID: string): boolean => host("integration.mailed", { message_id: messageID }) === true;

/** Reports whether a mail of this integration on a connection has an unknown outcome. */
export const hasUnknownMail = (connection: string): boolean => host("integration.hasUnknownMail", { connection }) === true;

/** Returns a path that is equal for all connections to one folder. A package's test has only the connection's name. */
export function locationOf(connection: string): string {
  try {
    return (host("outgoing.describe", { connection }) as { location?: string } | null)?.location ?? connection;
  } catch {
    return connection;
  }
}

/** A preview and a package's test lack these operations, and must not wait. */
function report(op: string, args: object): boolean {
  try {
    return host(op, args) === true;
  } catch (error) {
    if (ServiceError.is(error, "outgoing_throttled")) throw error;
    return false;
  }
}

/** Holds a connection as after a 429 response, and waits. Returns false if it lacks wait_throttled, and throws if the call cannot wait. */
export const reportThrottling = (connection: string, ms: number): boolean => report("integration.throttled", { connection, retry_after_ms: Math.ceil(ms) });

/** Counts the last response as a rejected login. Returns whether the connection now has a new access token. */
export const reportRejectedLogin = (connection: string, renew: boolean): boolean => report("integration.loginRejected", { connection, renew });

/** Returns postgres, mysql, sqlite, oracle or sqlserver, without connecting. */
export const dialectOf = (connection: string): string => (host("sql.dialect", { connection }) as { dialect: string }).dialect;

/** Reports whether a package's test stands in for the database, which then has no catalog. */
export const isFakeDatabase = (connection: string): boolean => (host("sql.dialect", { connection }) as { fake?: boolean }).fake === true;

/** Consecutive members of one group. A large group does not fit into memory. */
export interface GroupPart {
  /** The index in the batch after its last member. */
  end: number;
  /** Of the group, in its last part. */
  id?: string;
  large?: boolean;
  /** Of its first invalid member, and that member's index in the batch. */
  problem?: Problem;
  problemAt?: number;
  claims?: number[];
  /** The values of the header that the group's earlier members lack. */
  fill?: { path: string[]; value: Data }[];
  /** The first member that disagrees with an earlier one, and the index of that field in the header. */
  conflict?: { field: number; line: number; values: string[] };
}

/** Up to 1,000 members of groups, in columns. Only the first part can continue a group. */
export interface GroupBatch {
  parts: GroupPart[];
  lines: number[];
  files: number[];
  sources: Data[];
  /** After the steps; null for a member that they did not change, and absent if they changed none. */
  records?: Data[];
}

/** Reads, identifies and groups the records of one run outside the VM. */
export class Records {
  readonly #session = host("records.start", {});

  open(args: object): { doubt?: string } {
    return host("records.open", { session: this.#session, args }) as { doubt?: string };
  }

  next(): (Batch & { columns?: string[] }) | null {
    return host("records.next", { session: this.#session }) as Batch | null;
  }

  /** Fails if parsing the call's JSON input has dropped a value, because its key is repeated. */
  checkInput(): void {
    host("records.checkInput", {});
  }

  /** Reads ahead in a blob, or else in the call's input, until each column has shown its notation. */
  checkNotation(input: object, columns: readonly ColumnNotation[]): InputVerdict {
    return host("records.checkNotation", { session: this.#session, args: { input, columns } }) as InputVerdict;
  }

  /** Returns the headers of a blob's tables after the first `skip`, except those that repeat the previous one. */
  headers(input: object, skip: number): { file: string; columns: string[] }[] {
    return host("records.headers", { session: this.#session, args: { input, skip } }) as { file: string; columns: string[] }[];
  }

  /** Adds rows to the check of a scope, after the `first` earlier ones. */
  checkRows(scope: string, columns: readonly ColumnNotation[], rows: readonly Data[], first: number): RowVerdict {
    return host("records.checkRows", { session: this.#session, args: { scope, columns, rows, first } }) as RowVerdict;
  }

  /** Reports what the bytes of a download show about its character set. */
  sniff(blob: Blob): { archive: boolean; utf8: boolean } {
    return host("records.sniff", { session: this.#session, args: blob }) as { archive: boolean; utf8: boolean };
  }

  /** Returns the matching files of a zip archive. */
  unpack(blob: Blob, entries: string, allowEmpty: boolean, entryCharset = ""): { path: string; content: Blob }[] {
    return host("records.unpack", { session: this.#session, args: { blob, entries, allowEmpty, entryCharset } }) as { path: string; content: Blob }[];
  }

  matches(pattern: string, name: string): boolean {
    return host("records.matches", { session: this.#session, args: { pattern, name } }) as boolean;
  }

  /** Returns IDs that depend on the content, and on the number of equal values before: in the run or, with `alone`, in this list. */
  identify(scope: string, values: readonly unknown[], alone = false): string[] {
    return values.length === 0 ? [] : (host("records.identify", { session: this.#session, args: { scope, alone, values } }) as string[]);
  }

  /** Like `identify` for a record that is the call's whole input, which the script then need not encode. */
  identifyInput(): string[] {
    return host("records.identify", { session: this.#session, args: { input: true } }) as string[];
  }

  /** Each row has the `keys` values of a key, and then those that are compared. `fields` is part of the digest of those. */
  digest(fields: string, keys: number, rows: unknown[]): Digested {
    return host("records.digest", { session: this.#session, args: { fields, keys, rows } }) as Digested;
  }

  /** Returns the indexes of the rows whose key an earlier row of the run had: with other values, or with another of the `sources`. */
  compareKeys(scope: string, key: readonly string[], rows: readonly unknown[], sources: readonly unknown[] = [], collation?: KeyCollation): { repeated: number[]; colliding: number[] } {
    return host("records.compareKeys", { session: this.#session, args: { scope, key, collation, sources, rows } }) as { repeated: number[]; colliding: number[] };
  }

  /** Lets later keys collide with those of the last `digest`, except the `passed` ones. */
  reserveKeys(scope: string, collation: KeyCollation, positions: readonly number[], passed: readonly number[]): void {
    host("records.reserveKeys", { session: this.#session, args: { scope, collation, positions, passed } });
  }

  /** Stores members of groups. In `entries`, each follows its key. With `rows`, a large group is an error. */
  collect(entries: unknown[], rows: boolean): void {
    host("records.collect", { session: this.#session, rows, entries });
  }

  collected(header: readonly HeaderField[]): GroupBatch | null {
    return host("records.collected", { session: this.#session, args: { header } }) as GroupBatch | null;
  }

  /** Returns for each group the sum of its values, or the index of their first, minimum or maximum. `ends` divides the values into groups. */
  fold(op: string, values: readonly string[], ends: readonly number[], type?: string): (string | number)[] {
    return host("records.fold", { op, type, ends, values }) as (string | number)[];
  }
}
