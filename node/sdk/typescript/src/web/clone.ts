/** structuredClone, as specified in https://html.spec.whatwg.org/#structured-cloning. */
import { named } from "./native";

type Copies = Map<object, unknown>;
type Fields = Record<string, unknown>;

const errors = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];
const uncloneable = [Promise, WeakMap, WeakSet, Symbol];

const reject = (what: string): Error => named("DataCloneError", `${what} cannot be cloned`);
const tagOf = (value: object): string => Object.prototype.toString.call(value).slice(8, -1);

export function structuredClone(value: unknown, options?: { transfer?: Iterable<unknown> } | null): unknown {
  const transfer = [...(options?.transfer ?? [])];
  if (!transfer.every((one) => one instanceof ArrayBuffer)) throw named("DataCloneError", "only an ArrayBuffer can be transferred");
  const result = clone(value, new Map());
  for (const buffer of transfer) (buffer as unknown as { transfer(length: number): unknown }).transfer(0);
  return result;
}

function clone(value: unknown, copies: Copies): unknown {
  if (typeof value === "function" || typeof value === "symbol") throw reject("a " + typeof value);
  if (typeof value !== "object" || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  const plain = Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
  const builtIn = plain ? undefined : cloneBuiltIn(value, copies);
  const copy = builtIn ?? (Array.isArray(value) ? Object.assign([], { length: value.length }) : {});
  copies.set(value, copy);
  if (builtIn === undefined) {
    for (const key of Object.keys(value)) define(copy, key, clone((value as Fields)[key], copies), true);
  } else if (value instanceof Map) {
    for (const [key, one] of Array.from(value)) (copy as Map<unknown, unknown>).set(clone(key, copies), clone(one, copies));
  } else if (value instanceof Set) {
    for (const one of Array.from(value)) (copy as Set<unknown>).add(clone(one, copies));
  } else if (value instanceof Error) {
    define(copy, "stack", value.stack, false);
    if (Object.hasOwn(value, "cause")) define(copy, "cause", clone(value.cause, copies), false);
  }
  return copy;
}

/** Adds a property without running an inherited setter, such as that of `__proto__`. */
function define(object: object, key: string, value: unknown, enumerable: boolean): void {
  if (enumerable && !(key in object)) (object as Fields)[key] = value;
  else Object.defineProperty(object, key, { value, enumerable, writable: true, configurable: true });
}

/** Copies a built-in object without the values that it contains. Returns undefined for other objects. */
function cloneBuiltIn(value: object, copies: Copies): object | undefined {
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof RegExp) return new RegExp(value.source, value.flags);
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (value instanceof Error) return new (errors.find((one) => one.name === value.name) ?? Error)(value.message);
  const tag = tagOf(value);
  // The SDK's LongNumber is immutable, and a copy as a Number would lose digits.
  if (tag === "Number" && "toJSON" in value) return value;
  if (["Number", "String", "Boolean", "BigInt"].includes(tag)) return Object(value.valueOf()) as object;
  if (ArrayBuffer.isView(value)) {
    const View = (globalThis as Fields)[tag] as new (buffer: unknown, offset: number, length: number) => object;
    return new View(clone(value.buffer, copies), value.byteOffset, value instanceof DataView ? value.byteLength : (value as Uint8Array).length);
  }
  if (uncloneable.some((one) => value instanceof one) || /^(URL|Text(En|De)coder|WeakRef)|(Generator|Iterator)$/.test(tag)) throw reject(`a ${tag} object`);
  return undefined;
}
