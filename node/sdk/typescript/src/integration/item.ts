// A record on its way through an integration.
import { Incomplete, Invalid, ShapeChanged } from "./errors";
import { evaluate } from "./formula";
import type { Data } from "./types";

/** Why a record is rejected. */
export interface Problem {
  stage: string;
  reason: string;
  line: number;
  missing?: readonly string[];
  /** The Message-ID of its incomplete mail. */
  mail?: string;
  /** The end of the record may be missing. It still passes the steps that find its group. */
  truncated?: boolean;
}

/** The response to a request. */
export interface StoredResponse {
  /** Of the request. */
  id: string;
  /** Its fields as JSON, or "" if it was too large. */
  text: string;
}

/** The addresses of tables without transactions, by the name of their target. */
export type Leftovers = { [target: string]: string };

/** The rows of the lookups with an effect, by the digest of the call. */
export type LookupResults = { [call: string]: Data[] };

/** A record of the source, or a group of them. */
export interface Item {
  id: string;
  line: number;
  file: string | undefined;
  /** As it was read; undefined for a group that is too large to retain. */
  source: Data;
  /** After the steps so far. */
  record: Data;
  /** By the index of the target; undefined if the record is skipped or invalid. */
  results: Data[][] | undefined;
  problem?: Problem;
  /** It is rejected as a totals row of its table, so it needs no key and belongs to no group. */
  isTotal?: boolean;
  /** The digest of its key, in the source and in a table, if it is rejected because another key has that row. */
  collision?: string;
  /** A target whose mail is incomplete. It becomes the problem once the later targets have the record. */
  incomplete?: { target: string; problem: Problem };
  /** Its problem is a conflict with other rows of a mirrored table, so it will be tried again from that stage. `delivered` is as before. */
  blocked?: { stage: number; delivered: string[] | undefined };
  /** The number and the records of a group's members. */
  count?: number;
  members?: Data[];
  /** The targets that received it in an earlier attempt, or before it was rejected. */
  delivered?: string[];
  /** The tables in which its rejected write may have left rows. */
  leftovers?: Leftovers;
  /** Its rejected request may have had its effect. */
  unconfirmed?: boolean;
  /** An earlier attempt has stored it as rejected. */
  listed?: boolean;
  /** It already counts as written, although its batch is not finished. */
  sent?: boolean;
  /** The idempotency keys for the target that rejected it, by the ID of the request. */
  requests?: { [id: string]: string };
  /** The step `changed` has skipped it. `record` is as it was at that step. Only a mirror and a later group need it set. */
  unchanged?: boolean;
  /** The numbers of the claims that the step `changed` has made for it, or for a group's members. */
  claims?: number[];
  /** The values of the key with which it has passed the step `changed`. With a mirror, a skipped item has them too. */
  changedKey?: unknown[];
  /** The keys of its rows at the step `changed`, for each mirrored table; null if they are invalid. */
  mirrorKeys?: (Data[] | null)[];
  /** By the index of the target, and then of its result. */
  responses?: { [target: number]: (StoredResponse | null)[] };
  lookups?: LookupResults;
  /** Its index in the batch that is being delivered. */
  position?: number;
}

/** Returns an item for each record. The caller sets its ID and line. */
export function newItems(records: Data[], path: string | undefined): Item[] {
  const itemOf = (one: Data): Item => ({ id: "", line: undefined!, file: path, source: one, record: one, results: undefined });
  const items = evaluate(itemOf, records);
  return items === undefined || items.includes(undefined) ? Array.from(records, itemOf) : items;
}

const recordOf = (item: Item): Data => item.record;

/** Returns the records after the steps so far. */
export const currentRecords = (items: Item[]): Data[] => evaluate(recordOf, items) ?? items.map(recordOf);

/** Describes an Invalid, and throws any other error. */
export function problemOf(error: unknown, stage: string, line: number): Problem {
  if (!(error instanceof Invalid)) throw error;
  const problem: Problem = { stage, line, reason: error.message.slice(0, 1000) };
  if (error instanceof ShapeChanged) problem.missing = error.fields;
  if (error instanceof Incomplete) problem.mail = error.messageID;
  return problem;
}
