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
