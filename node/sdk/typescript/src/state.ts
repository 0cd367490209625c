import type { Host } from "./host";
import { finished, idle, jobsPending, lastJob } from "./jobs";
import { nextRejection, throwUnhandled, unhandledSince } from "./rejections";
import { parseStored, storable, withResponses } from "./stored";

/** A length of time, such as "250ms", "10m" or "24h". */
export type Span = string;

/** How a value is stored. */
export interface SetOptions {
  /** It goes after so long; left out: never. */
  expires?: Span;
  /** Store it only if nothing is there. */
  absent?: boolean;
  /** Store it only if this value, which was read, is still there. */
  was?: unknown;
}

/** The values of a key in their order. A place counts from 0, a negative one from the end; both places are included. */
export interface KeyList<T = any> {
  /** Adds values at the end and returns how many there are then. */
  push(...values: T[]): number;
  /** Adds values at the beginning and returns how many there are then. */
  unshift(...values: T[]): number;
  /** Takes the last value away; undefined when there is none. */
  pop(): T | undefined;
  /** Takes the first value away; undefined when there is none. */
  shift(): T | undefined;
  /** The values of these places; without places all. */
  range(from?: number, to?: number): T[];
  length(): number;
  /** Removes all but the values of these places. */
  trim(from: number, to?: number): void;
}

/** The values of a key by their names. */
export interface KeyHash<T = any> {
  get(field: string): T | undefined;
  /** Stores fields and leaves the others as they are. */
  set(fields: { readonly [field: string]: T }): void;
  /** Removes a field and says whether it was there. */
  delete(field: string): boolean;
  all(): { [field: string]: T };
  /** Adds to a whole number, which begins with 0, and returns it. */
  increment(field: string, by?: number | bigint): number;
}

/**
 * The key/value store that all services of the cluster share. A key has a value, a list or a hash. Values are stored as
 * JSON; a Map, a Set, NaN, an invalid Date, binary data or a promise in one is rejected.
 * Its errors have the codes "kv.away" (nothing was done), "kv.unknown" (it may have been done) and others.
 */
export interface KeyValues {
  /** The value; undefined when there is none. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- callers say what they stored
  get<T = any>(key: string): T | undefined;
  /** Stores a value and says whether it did: always, unless `absent` or `was` say when to. */
  set(key: string, value: unknown, options?: SetOptions): boolean;
  /**
   * Changes a value atomically: after a concurrent write, `change` is called again with the new value. The key keeps its
   * expiry unless `expires` is set. With an async `change` the result is a promise.
   */
  update<T = any>(key: string, change: (value: T | undefined) => T, options?: { expires?: Span }): T;
  update<T = any>(key: string, change: (value: T | undefined) => Promise<T>, options?: { expires?: Span }): Promise<T>;
  /** Removes a key with all that it has, and says whether it was there. */
  delete(key: string): boolean;
  /** Adds to a whole number, which begins with 0, and returns it. `expires` counts from its beginning. */
  increment(key: string, by?: number | bigint, options?: { expires?: Span }): number;
  /** Has a key go after so long, or never without one, and says whether it is there. */
  expire(key: string, after?: Span): boolean;
  /** Keys that begin with a text, at most `limit` of them (100); `next` is `after` for more. */
  keys(prefix?: string, page?: { after?: string | undefined; limit?: number }): { keys: string[]; next?: string };
  list<T = any>(key: string): KeyList<T>;
  hash<T = any>(key: string): KeyHash<T>;
}

/** What was worked out, to have it faster the next time; its definition says how much and how long. */
export interface Cache {
  /** The item; undefined when it is not there. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- callers say what they stored
  get<T = any>(key: string): T | undefined;
  /** Keeps an item, and says whether it did: one that is too large is not kept. The other nodes forget theirs. */
  set(key: string, value: unknown, options?: { expires?: Span }): boolean;
  /** Has all nodes forget an item. */
  delete(key: string): void;
  /** Has all nodes forget all items. */
  clear(): void;
  /** The item, made when it is not there: on each node by one call at a time, for which the others wait. */
  fetch<T>(key: string, make: () => T, options?: { expires?: Span }): T;
}

/** Translates the codes of one system into those of another. */
export interface Dictionary {
  /**
   * The code that the system `to` has for what is `code` in the system `from`. Without a `default`, one that is not there
   * is an error with the code "dictionary.code".
   */
  translate(what: { from: string; to: string; code: string | number }): string;
  translate<D>(what: { from: string; to: string; code: string | number; default: D }): string | D;
}

/** A lock of the whole cluster. It is the call's until it is released or the call ends. */
export interface Lock {
  readonly name: string;
  /** Larger than that of any holder before: have what the lock protects refuse smaller ones. */
  readonly fence: number;
  /** Asks the ODB whether the lock is still the call's. */
  held(): boolean;
  /** Gives it back, and says whether it was held up to now. */
  release(): boolean;
}

/** How work is done once. */
export interface OnceOptions {
  /** How long the answer is kept; left out: a week. */
  keep?: Span;
  /** How long to wait for another call that is at it; left out: 10s. */
  wait?: Span;
  /** What to do when whoever began it was lost half-way: refuse (an error with the code "once.lost"), or do it again. */
  lost?: "refuse" | "again";
}

export interface Found {
  found: boolean;
  value?: unknown;
}

const valueOf = (answer: unknown): any => ((answer as Found).found ? (answer as Found).value : undefined);

export const isThenable = (value: unknown): value is PromiseLike<unknown> => typeof (value as PromiseLike<unknown> | null | undefined)?.then === "function";

export const isAsync = (body: () => unknown): boolean => Object.prototype.toString.call(body) === "[object AsyncFunction]";

/** Returns a stored result as `body` would: as a promise if that is an async function. */
export const asFrom = (body: () => unknown, value: unknown): any => (isAsync(body) ? Promise.resolve(value) : value);

/**
 * Runs a body that may be async and returns what `ended` makes of its result. A body that starts async work and leaves
 * its rejection unhandled has failed: its result must not be stored for later calls.
 */
export function settle(body: () => unknown, ended: (value: unknown) => unknown, failed: (error: unknown) => void): any {
  const fail = (error: unknown): never => {
    try {
      failed(error);
    } catch {
      // The body's error matters more, and the node cleans up when the call ends.
    }
    throw error;
  };
  const from = nextRejection();
  let value: unknown;
  try {
    value = body();
  } catch (error) {
    fail(error);
  }
  const to = nextRejection();
  const end = (result: unknown): unknown => {
    try {
      throwUnhandled(from, to);
    } catch (error) {
      fail(error);
    }
    return ended(result);
  };
  return isThenable(value) ? value.then(end, fail) : end(value);
}

function update(host: Host, key: string, change: (value: any) => unknown, options?: { expires?: Span }): any {
  for (;;) {
    const now = host("kv.get", { key }) as Found;
    // A copy, because `change` may modify its argument.
    const expected = now.found ? { was: parseStored(JSON.stringify(now.value)), keep_expiry: true } : { absent: true };
    const store = (value: unknown): boolean => host("kv.set", { ...options, ...expected, key, value: storable(value, key) }) as boolean;
    const value = change(valueOf(now));
    if (isThenable(value)) return value.then((v) => (store(v) ? v : update(host, key, change, options)));
    if (store(value)) return value;
  }
}

export const keyValues = (host: Host): KeyValues => ({
  get: (key) => valueOf(host("kv.get", { key })),
  set: (key, value, options) => host("kv.set", { ...options, key, value: storable(value, key) }) as boolean,
  update: (key: string, change: (value: any) => unknown, options?: { expires?: Span }) => update(host, key, change, options),
  delete: (key) => host("kv.delete", { key }) as boolean,
  increment: (key, by, options) => host("kv.increment", { ...options, key, by }) as number,
  expire: (key, after) => host("kv.expire", { key, after }) as boolean,
  keys: (prefix, page) => host("kv.keys", { ...page, prefix }) as { keys: string[]; next?: string },
  list: (key) => ({
    push: (...values) => host("kv.push", { key, values: storable(values, key) }) as number,
    unshift: (...values) => host("kv.push", { key, values: storable(values, key), first: true }) as number,
    pop: () => valueOf(host("kv.pop", { key })),
    shift: () => valueOf(host("kv.pop", { key, first: true })),
    range: (from, to) => host("kv.range", { key, from, to }) as any[],
    length: () => host("kv.length", { key }) as number,
    trim: (from, to) => { host("kv.trim", { key, from, to }); },
  }),
  hash: (key) => ({
    get: (field) => valueOf(host("kv.field", { key, field })),
    set: (fields) => { host("kv.setFields", { key, fields: storable(fields, key) }); },
    delete: (field) => host("kv.deleteField", { key, field }) as boolean,
    all: () => host("kv.fields", { key }) as { [field: string]: any },
    increment: (field, by) => host("kv.incrementField", { key, field, by }) as number,
  }),
});

/** The token of "cache.begin" if this tree of calls is already computing the item, and has not changed it since. */
const ownToken = -1;

/** The items, as JSON by cache and key, that are cached only at the end of the call. */
const postponed = new WeakMap<Host, Map<string, string>>();

/** Caches the result of `make` only if no async work that it may have started is rejected without a handler. */
function fetchItem(host: Host, name: string, key: string, make: () => unknown, options?: { expires?: Span }): any {
  const id = JSON.stringify([name, key]);
  const begun = host("cache.begin", { cache: name, key }) as Found & { token?: number };
  if (begun.found) return asFrom(make, begun.value);
  const text = postponed.get(host)?.get(id);
  if (text !== undefined && begun.token === ownToken) return asFrom(make, withResponses(parseStored(text)));
  const end = (value?: unknown): void => { host("cache.made", { ...options, cache: name, key, token: begun.token, value }); };
  const firstRejection = nextRejection();
  const postpone = (stored: string): void => {
    const items = postponed.get(host) ?? new Map<string, string>();
    postponed.set(host, items.set(id, stored));
    const store = (): void => {
      items.delete(id);
      try {
        end(unhandledSince(firstRejection) ? undefined : parseStored(stored));
      } catch {
        // The caller has its result already; the item is only not cached.
      }
    };
    void finished().then(store);
  };
  const before = lastJob();
  let awaited = false;
  const whole = (): unknown => {
    const result = make();
    if (!isThenable(result)) return result;
    awaited = true;
    return Promise.resolve(result).then((value) => (jobsPending() ? idle().then(() => value) : value));
  };
  const made = (value: unknown): unknown => {
    let stored: unknown;
    try {
      stored = storable(value, key);
    } catch (error) {
      end();
      throw error;
    }
    const inDoubt = unhandledSince(firstRejection) || (!awaited && lastJob() !== before);
    const json = inDoubt ? (JSON.stringify(stored) as string | undefined) : undefined;
    if (json === undefined) end(stored);
    else postpone(json);
    return value;
  };
  return settle(whole, made, () => { end(); });
}

export const cache = (host: Host, name: string): Cache => ({
  get: (key) => valueOf(host("cache.get", { cache: name, key })),
  set: (key, value, options) => host("cache.set", { ...options, cache: name, key, value: storable(value, key) }) as boolean,
  delete: (key) => { host("cache.delete", { cache: name, key }); },
  clear: () => { host("cache.clear", { cache: name }); },
  fetch: (key, make, options) => fetchItem(host, name, key, make, options),
});

export const dictionary = (host: Host, name: string): Dictionary => ({
  translate: (what: { from: string; to: string; code: string | number; default?: unknown }): any =>
    host("dictionary.translate", { ...what, dictionary: name, code: String(what.code) }),
});

export function lock(host: Host, name: string, options?: { wait?: Span }): Lock {
  const { id, fence } = host("lock.take", { ...options, name }) as { id: number; fence: number };
  return { name, fence, held: () => host("lock.held", { id }) as boolean, release: () => host("lock.release", { id }) as boolean };
}

/** What a variable can hold. */
export type VariableValue = string | number | boolean | (string | number | boolean)[];
