import { host } from "./host";
import { type Data, dataArgs, type Encoding } from "./library/data";
import type { HashAlgorithm } from "./library/hash";

/**
 * A handle to bytes that the node holds outside the script. It is valid until the root call ends, also in the services
 * that the call invokes. To change the type or the name, copy it: `{ ...blob, name: "report.pdf" }`.
 */
export interface Blob {
  /** Identifies the bytes within this call. */
  readonly $blob: string;
  /** The size in bytes. */
  readonly size: number;
  /** The media type; empty if unknown. */
  readonly type: string;
  /** The file name; empty if unknown. */
  readonly name: string;
}

/** Reports whether a value is a blob handle. */
export const isBlob = (value: unknown): value is Blob => typeof (value as Partial<Blob> | null | undefined)?.$blob === "string";

/** Describes a new blob. */
export interface BlobOptions {
  /** The media type. */
  type?: string;
  /** The file name. */
  name?: string;
  /** The character set in which text is encoded. Defaults to the charset in `type`, or UTF-8. */
  charset?: string;
}

/** A range of bytes. It ends at the end of the blob at the latest. */
export interface BlobRange {
  /** Defaults to 0. */
  offset?: number;
  /** Defaults to the rest of the blob. */
  length?: number;
}

/** Builds a blob in parts. If a write fails, the whole blob is discarded. */
export interface BlobWriter {
  /** Appends text, bytes or another blob. Short texts are buffered, so an error can surface in a later call. */
  write(part: Data | Blob): void;
  /** Ends the blob and returns it. */
  finish(): Blob;
}

/** A value in a multipart body. A blob is sent with its type and name; null and undefined are omitted. */
export type MultipartValue = string | number | bigint | boolean | Blob | null | undefined;

/** The fields of a multipart body, in order. A list repeats the field. */
export type Multipart = { readonly [name: string]: MultipartValue | readonly MultipartValue[] };

const content = (part: Data | Blob): object => (isBlob(part) ? { blob: part } : dataArgs(part));

/** The number of characters that a writer collects before it calls the node. */
const bufferSize = 32_768;

function writer({ charset, ...label }: BlobOptions = {}): BlobWriter {
  const id = host<string>("blob.begin", label);
  let buffer: string | undefined = "";
  const append = (part: Data | Blob): void => {
    host("blob.append", { writer: id, ...content(part), charset });
  };
  const flush = (): void => {
    const text = buffer;
    if (text === undefined || text === "") return;
    buffer = "";
    append(text);
  };
  return {
    write(part) {
      if (typeof part === "string" && buffer !== undefined) {
        buffer += part;
        if (buffer.length >= bufferSize) flush();
        return;
      }
      flush();
      append(part);
    },
    finish() {
      flush();
      buffer = undefined; // later writes reach the node, which rejects them
      return host<Blob>("blob.finish", { writer: id });
    },
  };
}

/** Creates, reads and transforms blobs. Only `text` and `base64` bring their bytes into the script. */
export const blobs = {
  /** Reports whether a value is a blob. */
  is: isBlob,

  /** Creates a blob from text or bytes. */
  from: (data: Data, options?: BlobOptions): Blob => host<Blob>("blob.from", { ...options, ...content(data) }),

  /** Starts a blob that is written in parts. */
  writer,

  /**
   * Reads at most 8 MiB as text. The texts of consecutive ranges join to the whole text, even where a range ends inside a
   * character. The charset defaults to the one in the blob's type, or UTF-8; a byte order mark overrides it.
   */
  text: (blob: Blob, options?: BlobRange & { charset?: string }): string => host<string>("blob.text", { ...options, blob }),

  /** Reads at most 8 MiB as base64. */
  base64: (blob: Blob, range?: BlobRange): string => host<string>("blob.base64", { ...range, blob }),

  /** Returns a range as a blob, without copying it. */
  slice: (blob: Blob, range: BlobRange): Blob => host<Blob>("blob.slice", { ...range, blob }),

  /** Returns the digest of a blob. */
  hash: (algorithm: HashAlgorithm, blob: Blob, as: Encoding = "hex"): string => host<string>("blob.hash", { algorithm, blob, as }),

  /** Compresses a blob and adds .gz to its name. */
  gzip: (blob: Blob): Blob => host<Blob>("blob.gzip", { blob }),

  /** Decompresses a blob and removes .gz from its name. It fails beyond `maxSize` bytes (1 GiB by default). */
  gunzip: (blob: Blob, options?: { maxSize?: number }): Blob => host<Blob>("blob.gunzip", { blob, max_size: options?.maxSize }),

  /** Combines fields into a multipart body, without copying their blobs. The type defaults to multipart/form-data. */
  multipart: (parts: Multipart, options?: { type?: string }): Blob => host<Blob>("blob.multipart", { ...options, parts }),

  /** Frees a blob before the call ends. Slices and multipart bodies that use it become unreadable. */
  release(blob: Blob): void {
    host("blob.release", { blob });
  },
};
