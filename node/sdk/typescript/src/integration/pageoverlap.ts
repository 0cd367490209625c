// Finds records that appear on two pages. The list has then shifted while it was read, so other records can be on none.
import { hash } from "@signalbox/sdk";
import { Invalid } from "./errors";
import type { Data, RunInfo } from "./types";

const idNames = ["id", "ID", "Id", "_id", "uuid", "guid"];

/** 72 bits distinguish millions of records. */
const digestOf = (value: Data): string => hash("sha256", JSON.stringify(value), "base64").slice(0, 12);

/** The records of the pages so far. */
export class PageOverlap {
  readonly #run: RunInfo;
  /** The page of each record, and of each key of a mirror, by digest. */
  readonly #records = new Map<string, number>();
  readonly #keys = new Map<string, number>();
  #keysAreUnique = true;
  #repeatedKey: string | undefined;

  constructor(run: RunInfo) {
    this.#run = run;
  }

  /** Adds a page, and returns the evidence that it repeats a record. Without a mirror, records without an ID may be equal. */
  add(records: Data[], page: number): string | undefined {
    const { mirrors } = this.#run;
    const idName = idNames.find((name) => (records[0]?.[name] ?? null) !== null);
    if (!mirrors && idName === undefined) return undefined;
    let evidence: string | undefined;
    for (const record of records) {
      const digest = digestOf(record);
      const first = this.#records.get(digest);
      if (first === undefined) {
        this.#records.set(digest, page);
        if (mirrors && this.#keysAreUnique) this.#addKey(record, idName, page);
      } else if (first !== page) {
        evidence ??= `pages ${first} and ${page} have the same record`;
      }
    }
    return evidence;
  }

  /** The evidence that a record was repeated with other values. There is none if records of one page share a key, as lines do. */
  get repeatedKey(): string | undefined {
    return this.#keysAreUnique ? this.#repeatedKey : undefined;
  }

  /** Records are different if their IDs are, or their keys in any mirrored table. */
  #addKey(record: Data, idName: string | undefined, page: number): void {
    const parts = this.#mirroredKeys(record);
    if (idName !== undefined) parts.push(record[idName]);
    if (parts.length === 0) return;
    const key = digestOf(parts);
    const previous = this.#keys.get(key);
    this.#keys.set(key, page);
    if (previous === page) this.#keysAreUnique = false;
    else if (previous !== undefined) this.#repeatedKey ??= `pages ${previous} and ${page} have the same key`;
  }

  #mirroredKeys(record: Data): Data[] {
    const { mirrorKeys = [], meta, ctx } = this.#run;
    try {
      return mirrorKeys.flatMap((keys) => keys(record, meta, ctx));
    } catch (error) {
      if (error instanceof Invalid) return []; // the run rejects that record
      throw error;
    }
  }
}
