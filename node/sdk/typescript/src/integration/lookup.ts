import type { Ctx, ServiceError } from "@signalbox/sdk";
import { Invalid } from "./errors";
import { BatchQuery } from "./lookupbatch";
import { type Find, LookupCache } from "./lookupcache";
import { effectOf } from "./lookupeffect";
import type { LookupLog } from "./lookuplog";
import { columnsOf, type LookupTable, mysqlValue } from "./lookupsql";
import type { Effect } from "./node";
import { type ColumnNotation, LookupNotation } from "./notation";
import { select } from "./query";
import { describeValues, invalidValue, isUnrepresentable, rejecting, unsendable } from "./refusal";
import { bodyOf, type GetOptions, readRecords, splitParams } from "./requests";
import { quoteName, quoteTable } from "./statements";
import { addField, compute } from "./steps";
import { inQueryTransaction, recoverably } from "./transaction";
import type { Data, Meta, RunInfo, Statement, Step, Transform } from "./types";
import { repeating } from "./verdict";

/** The settings of a lookup, with one of table, query and request. */
export interface LookupOptions {
  table?: LookupTable;
  query?: Statement;
  request?: GetOptions;
  /** For a table, the values to match by column name. */
  params: (record: Data, meta: Meta, ctx: Ctx, item: Data) => Data;
  /** The fields that are used. Except in a preview, the others are dropped to save memory. */
  fields?: readonly string[];
  onMissing?: "reject" | "skip" | "empty";
  onSeveral?: "reject" | "first";
  each?: readonly (string | 0)[];
  /** The fields of the row that are read in a notation of their own. */
  notations?: readonly ColumnNotation[];
}

/** An API would ignore an empty filter and return every record. */
const anyEmpty = (params: Data): boolean => Object.values(params).some((value) => (value ?? "") === "");

/** Every character set has ASCII, so with such values the statement itself mixes collations. */
const isASCII = (params: Data): boolean => !/[\u0080-\uffff]/.test(JSON.stringify(params));

/** With `onlyCompares`, a parameter that its column cannot represent equals no row. Another query may still have a match. */
const byQuery = (run: RunInfo, connection: string, sql: string, onlyCompares = false): Find => (params) => {
  const isCausedByValue = (error: ServiceError): boolean => (isUnrepresentable(error) ? !isASCII(params) : invalidValue(error));
  return rejecting(isCausedByValue, () => {
    try {
      return recoverably(run, connection, (db) => {
        const rows: Data[] = [];
        for (const batch of select(db, sql, params, 2)) if (rows.push(...batch) > 1) break;
        return rows;
      });
    } catch (error) {
      if (onlyCompares && isUnrepresentable(error) && !isASCII(params)) return [];
      throw error;
    }
  });
};

function inTable(run: RunInfo, table: LookupTable): Find {
  const { connection, driver } = table;
  const head = `SELECT ${columnsOf(table)} FROM ${quoteTable(table)}`;
  let find: Find | undefined;
  return (params) => {
    if (anyEmpty(params)) return [];
    find ??= byQuery(run, connection, `${head} WHERE ${Object.keys(params).map((name, i) => `${quoteName(name, driver)} = :c${i}`).join(" AND ")} LIMIT 2`, true);
    const values = Object.values(params).map((value, i) => [`c${i}`, driver === "mysql" ? mysqlValue(value) : value]);
    return find(Object.fromEntries(values));
  };
}

const byRequest = (ctx: Ctx, request: GetOptions, { fields, onSeveral }: LookupOptions): Find => (params) => {
  if (anyEmpty(params)) return [];
  const { connection, path = "" } = request;
  return repeating(connection, () => {
    const response = rejecting(unsendable, () => ctx.conn.http(connection).get(path, splitParams(path, params)));
    return readRecords(request, response, bodyOf(request, response), { role: "lookup", match: { fields, first: onSeveral === "first" } }).records.slice(0, 2);
  });
};

function finder(run: RunInfo, options: LookupOptions): Find {
  const { table, query, request } = options;
  if (table !== undefined) return inTable(run, table);
  return query === undefined ? byRequest(run.ctx, request!, options) : byQuery(run, query.connection, query.sql);
}

/** Uses the cache only for a statement that is repeatable. Any other runs once for each record, also across attempts. */
function byEffect(run: RunInfo, field: string, options: LookupOptions, cache: LookupCache, log: LookupLog | undefined): Find {
  const { query, onMissing = "reject", onSeveral = "reject" } = options;
  const find = finder(run, options);
  const accepts = (rows: Data[]): boolean => rows.length === 1 || (rows.length === 0 ? onMissing : onSeveral) !== "reject";
  let effect: Effect | undefined;
  return (params) => {
    effect ??= effectOf(run, query!);
    if (effect === "none") return cache.find(params);
    if (log === undefined) return find(params);
    const isHeld = effect === "writes" && inQueryTransaction(run, query!.connection);
    // All fields are stored, because the usual repair is to map another one.
    const rows = log.once({ field, params, find: () => find(params), isHeld, accepts });
    if (effect === "writes") log.save();
    return rows;
  };
}

/** Returns the value of the field for a key. `rows` are its matches, if they are already known. */
type Match = (params: Data, rows?: Data[]) => Data;

/** Computes the keys of a batch when it is announced, and finds them all before its first record is transformed. */
function inBatches(run: RunInfo, field: string, { params, each }: LookupOptions, findAll: (keys: Data[]) => (Data[] | undefined)[], match: Match): Transform {
  const { ctx } = run;
  let keys: Data[] = [];
  let results: (Data[] | undefined)[] | undefined;
  /** For each record, the index after its last key, and the error that has prevented further keys. */
  let ends: number[] = [];
  let errors: (Invalid | undefined)[] = [];
  let current = -1;
  let next = 0;

  const add = compute(field, () => {
    if (next === ends[current]) throw errors[current]!;
    return match(keys[next], results![next++]);
  }, each).start(run);
  const transform: Transform = (record, meta) => {
    results ??= findAll(keys);
    next = ends[current++] ?? 0;
    return add(record, meta);
  };
  transform.announce = (record, meta) => {
    if (results !== undefined) [keys, results, ends, errors, current] = [[], undefined, [], [], -1];
    try {
      if (each === undefined) keys.push(params(record, meta, ctx, record));
      else addField(record, each, field, (item) => keys.push(params(record, meta, ctx, item)));
    } catch (error) {
      if (!(error instanceof Invalid)) throw error;
      errors[ends.length] = error;
    }
    ends.push(keys.length);
  };
  return transform;
}

/** Adds the matching row as `field`. With `each` and `onMissing: "skip"`, one element without a match skips the record. */
export const lookup = (field: string, options: LookupOptions): Step => ({
  query: options.query,
  replay: options.table && "reads",
  skips: options.onMissing === "skip",
  start(run, log) {
    const { table, params, each, onMissing = "reject", onSeveral = "reject" } = options;
    const fields = run.preview ? undefined : options.fields;
    const cache = new LookupCache(run, finder(run, options), fields);
    const find: Find = options.query ? byEffect(run, field, options, cache, log) : (values) => cache.find(values);
    const notation = options.notations && new LookupNotation(run, field, options.notations);
    let missing = false;
    const match: Match = (values, rows = find(values)) => {
      notation?.add(rows[0]);
      if (rows.length === 1) return rows[0];
      if ((rows.length === 0 ? onMissing : onSeveral) === "reject") {
        throw new Invalid(`the lookup "${field.slice(1)}"${table === undefined ? "" : ` in ${table.table}`} has ${rows.length === 0 ? "no match" : "several matches"} for ${describeValues(values)}`);
      }
      missing ||= rows.length === 0;
      return rows[0] ?? null;
    };
    const query = table && new BatchQuery(run, table, fields, onSeveral === "first");
    const add = query === undefined
      ? compute(field, (record, meta, ctx, item) => match(params(record, meta, ctx, item)), each).start(run)
      : inBatches(run, field, options, (keys) => cache.findAll(keys, query), match);
    if (notation) add.verify = () => { notation.verify(); };
    if (onMissing !== "skip") return add;
    const addOrSkip: Transform = (record, meta) => {
      missing = false;
      const result = add(record, meta);
      return missing ? undefined : result;
    };
    if (add.announce) addOrSkip.announce = add.announce;
    if (add.verify) addOrSkip.verify = add.verify;
    return addOrSkip;
  },
});
