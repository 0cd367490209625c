/** URL, as specified in https://url.spec.whatwg.org/#url-class. Parsing is done in Go. */
import { run } from "./native";
import { attach, URLSearchParams } from "./params";

const writable = ["href", "protocol", "username", "password", "host", "hostname", "port", "pathname", "search", "hash"] as const;

type Part = (typeof writable)[number];
type Parts = Record<Part | "origin", string>;

const invalid = (message: string): Error => Object.assign(new TypeError(message), { code: "ERR_INVALID_URL" });
const partsOf = (href: string, part = "", value = ""): Parts => JSON.parse(run(invalid, "url", href, part, value)) as Parts;

export class URL {
  #parts: Parts;
  #params: URLSearchParams | undefined;
  /** Whether #params has changes that #parts lacks. */
  #stale = false;

  static {
    for (const part of writable) {
      Object.defineProperty(this.prototype, part, {
        configurable: true, enumerable: true,
        get(this: URL): string { return this.#current()[part]; },
        set(this: URL, value: unknown) { this.#set(part, String(value)); },
      });
    }
  }

  constructor(url: unknown, base?: string | URL) {
    this.#parts = base === undefined ? partsOf(String(url)) : partsOf(String(base), "relative", String(url));
  }

  static parse(url: unknown, base?: string | URL): URL | null {
    try {
      return new URL(url, base);
    } catch (error) {
      if (error instanceof TypeError) return null;
      throw error;
    }
  }

  static canParse(url: unknown, base?: string | URL): boolean {
    return URL.parse(url, base) !== null;
  }

  get origin(): string { return this.#parts.origin; }

  get searchParams(): URLSearchParams {
    if (this.#params === undefined) this.#attach(this.#params = new URLSearchParams());
    return this.#params;
  }

  toString(): string { return this.#current().href; }
  toJSON(): string { return this.#current().href; }

  #attach(params: URLSearchParams): void {
    this.#stale = false;
    attach(params, this.#parts.search, () => { this.#stale = true; });
  }

  #current(): Parts {
    if (this.#stale) this.#parts = partsOf(this.#parts.href, "search", this.#params!.toString());
    this.#stale = false;
    return this.#parts;
  }

  #set(part: Part, value: string): void {
    this.#parts = part === "href" ? partsOf(value) : partsOf(this.#current().href, part, value);
    if (this.#params && (part === "href" || part === "search")) this.#attach(this.#params);
  }
}
