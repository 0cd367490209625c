/** TextEncoder, TextDecoder, atob and btoa. Bytes cross into Go as base64. */
import { named, run } from "./native";

const fromBase64 = (text: string): Uint8Array<ArrayBuffer> =>
  (Uint8Array as unknown as { fromBase64(text: string): Uint8Array<ArrayBuffer> }).fromBase64(text);
const toBase64 = (bytes: Uint8Array): string => (bytes as unknown as { toBase64(): string }).toBase64();

const invalidCharacter = (message: string): Error => named("InvalidCharacterError", message);

export const atob = (data: unknown): string => run(invalidCharacter, "atob", String(data));
export const btoa = (data: unknown): string => run(invalidCharacter, "btoa", String(data));

const utf8 = (text: string): Uint8Array<ArrayBuffer> => fromBase64(run(TypeError, "encode", text));

export class TextEncoder {
  get encoding(): string { return "utf-8"; }

  encode(input: unknown = ""): Uint8Array {
    return utf8(String(input));
  }

  encodeInto(source: unknown, destination: Uint8Array): { read: number; written: number } {
    // Each code unit needs at least one byte. One more keeps a surrogate pair at the end intact.
    const bytes = utf8(String(source).slice(0, destination.length + 1));
    let written = Math.min(bytes.length, destination.length);
    while (written < bytes.length && (bytes[written]! & 0xc0) === 0x80) written--;
    let read = 0;
    for (let i = 0; i < written; i++) {
      if ((bytes[i]! & 0xc0) !== 0x80) read += bytes[i]! >= 0xf0 ? 2 : 1;
    }
    destination.set(bytes.subarray(0, written));
    return { read, written };
  }
}

function bytesOf(input: unknown): Uint8Array {
  if (input === undefined) return new Uint8Array(0);
  if (ArrayBuffer.isView(input)) return new Uint8Array(input.buffer, input.byteOffset, input.byteLength);
  if (input instanceof ArrayBuffer || input instanceof SharedArrayBuffer) return new Uint8Array(input);
  throw new TypeError("TextDecoder.decode requires an ArrayBuffer, a typed array or a DataView");
}

function concat(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}

export class TextDecoder {
  readonly #encoding: string;
  readonly #fatal: boolean;
  readonly #ignoreBOM: boolean;
  /** The incomplete character at the end of the previous chunk. */
  #pending: Uint8Array | undefined;
  #started = false;

  constructor(label: unknown = "utf-8", options?: { fatal?: unknown; ignoreBOM?: unknown } | null) {
    this.#encoding = run(RangeError, "encoding", String(label));
    this.#fatal = Boolean(options?.fatal);
    this.#ignoreBOM = Boolean(options?.ignoreBOM);
  }

  get encoding(): string { return this.#encoding; }
  get fatal(): boolean { return this.#fatal; }
  get ignoreBOM(): boolean { return this.#ignoreBOM; }

  decode(input?: unknown, options?: { stream?: unknown } | null): string {
    const bytes = this.#pending ? concat(this.#pending, bytesOf(input)) : bytesOf(input);
    const started = this.#started;
    this.#pending = undefined;
    this.#started = false;
    const stream = Boolean(options?.stream);
    const result = run(TypeError, "decode", toBase64(bytes), this.#encoding, (stream ? "stream " : "") + (this.#fatal ? "fatal" : ""));
    const colon = result.indexOf(":");
    const text = result.slice(colon + 1);
    if (stream) {
      this.#pending = bytes.slice(Number(result.slice(0, colon)));
      this.#started = started || text !== "";
    }
    return !started && !this.#ignoreBOM && this.#encoding.startsWith("utf-") && text.charCodeAt(0) === 0xfeff ? text.slice(1) : text;
  }
}

/** Decodes percent-encoded UTF-8. Malformed escapes are kept, and invalid bytes become U+FFFD. */
export function percentDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
    return text.replace(/(?:%[\da-f]{2})+/gi, (escapes) =>
      decoder.decode(Uint8Array.from(escapes.slice(1).split("%"), (hex) => parseInt(hex, 16))));
  }
}
