/** URLSearchParams, as specified in https://url.spec.whatwg.org/#interface-urlsearchparams. */
import { wellFormed } from "./native";
import { percentDecode } from "./text";

type Pair = [name: string, value: string];

function parse(query: string): Pair[] {
  return query.replace(/^\?/, "").replaceAll("+", " ").split("&").filter((part) => part !== "").map((part) => {
    const at = part.indexOf("=");
    return at < 0 ? [percentDecode(part), ""] : [percentDecode(part.slice(0, at)), percentDecode(part.slice(at + 1))];
  });
}

const encode = (text: string): string =>
  encodeURIComponent(text).replace(/%20|[!'()~]/g, (found) => (found === "%20" ? "+" : "%" + found.charCodeAt(0).toString(16).toUpperCase()));

function pairsOf(init: unknown): Pair[] {
  if (typeof init !== "object" || init === null) return parse(wellFormed(init ?? ""));
  const entries = Symbol.iterator in init ? [...(init as Iterable<Iterable<unknown>>)] : Object.entries(init);
  return entries.map((entry) => {
    const pair = typeof entry === "object" ? [...entry] : [];
    if (pair.length !== 2) throw new TypeError("URLSearchParams requires pairs of a name and a value");
    return [wellFormed(pair[0]), wellFormed(pair[1])];
  });
}

/** Replaces the parameters with a URL's query, and calls `changed` after each later change. */
export let attach: (params: URLSearchParams, search: string, changed: () => void) => void;

export class URLSearchParams {
  #pairs: Pair[];
  #changed: (() => void) | undefined;

  static {
    attach = (params, search, changed) => {
      params.#pairs = parse(search);
      params.#changed = changed;
    };
  }

  constructor(init?: unknown) {
    this.#pairs = pairsOf(init);
  }

  get size(): number { return this.#pairs.length; }

  append(name: unknown, value: unknown): void {
    this.#pairs.push([wellFormed(name), wellFormed(value)]);
    this.#changed?.();
  }

  delete(name: unknown, value?: unknown): void {
    const matches = matcher(name, value);
    this.#pairs = this.#pairs.filter((pair) => !matches(pair));
    this.#changed?.();
  }

  get(name: unknown): string | null {
    return this.#pairs.find(matcher(name))?.[1] ?? null;
  }

  getAll(name: unknown): string[] {
    return this.#pairs.filter(matcher(name)).map((pair) => pair[1]);
  }

  has(name: unknown, value?: unknown): boolean {
    return this.#pairs.some(matcher(name, value));
  }

  set(name: unknown, value: unknown): void {
    const matches = matcher(name);
    const first = this.#pairs.find(matches);
    if (first === undefined) {
      this.append(name, value);
      return;
    }
    first[1] = wellFormed(value);
    this.#pairs = this.#pairs.filter((pair) => pair === first || !matches(pair));
    this.#changed?.();
  }

  sort(): void {
    this.#pairs.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
    this.#changed?.();
  }

  forEach(callback: (value: string, name: string, params: this) => void, thisArg?: unknown): void {
    for (const [name, value] of this) callback.call(thisArg, value, name, this);
  }

  *entries(): Generator<Pair> {
    // The list can be replaced during the iteration, so it is indexed on each step.
    for (let i = 0; i < this.#pairs.length; i++) yield [...this.#pairs[i]!];
  }

  *keys(): Generator<string> {
    for (const [name] of this) yield name;
  }

  *values(): Generator<string> {
    for (const [, value] of this) yield value;
  }

  [Symbol.iterator](): Generator<Pair> {
    return this.entries();
  }

  toString(): string {
    return this.#pairs.map(([name, value]) => encode(name) + "=" + encode(value)).join("&");
  }
}

function matcher(name: unknown, value?: unknown): (pair: Pair) => boolean {
  const wantedName = wellFormed(name);
  const wantedValue = value === undefined ? undefined : wellFormed(value);
  return (pair) => pair[0] === wantedName && (wantedValue === undefined || pair[1] === wantedValue);
}
