import { type Blob, isBlob } from "../blob";
import { host } from "../host";
import { type Data, dataArgs } from "./data";

/** The content of a binary file. */
export type Bytes = Blob | { readonly base64: string };

/** Converts text, bytes or a blob to the arguments of an operation. */
export function contentArgs(data: Data | Blob): object {
  if (data === undefined || data === null) return {};
  return isBlob(data) ? { blob: data } : dataArgs(data);
}

/** A file in a zip archive. */
export interface ZipEntry {
  /** A relative path with "/" as its separator. It never contains "..". */
  name: string;
  /** The uncompressed size in bytes. */
  size: number;
  /** The modification time in RFC 3339 form. A time that was stored without a zone is reported as UTC. */
  modified: string;
}

/** A file to add to a zip archive. */
export interface ZipFile {
  /** A unique relative path, such as "reports/orders.csv". */
  name: string;
  /** The content. Text is encoded as UTF-8. */
  data: Data | Blob;
  /** The modification time in RFC 3339 form. Defaults to the current time. */
  modified?: string;
}

/** Reads and creates zip archives. Folders, symbolic links and metadata files such as .DS_Store are skipped. */
export const zip = {
  /** Lists the files without decompressing them. */
  list: (archive: Bytes): ZipEntry[] => host<ZipEntry[]>("zip.list", contentArgs(archive)),

  /** Decompresses one file. The name is optional if the archive has only one. */
  read: (archive: Bytes, name?: string): Blob => host<Blob>("zip.read", { ...contentArgs(archive), name }),

  /** Decompresses all files. The name of each blob is its path in the archive. */
  extract: (archive: Bytes): Blob[] => host<Blob[]>("zip.extract", contentArgs(archive)),

  /** Creates an archive. A blob is added under its own name. `name` is the file name of the archive. */
  create(files: readonly (ZipFile | Blob)[], options: { name?: string } = {}): Blob {
    const entries = files.map((file) => {
      if (isBlob(file)) return { name: file.name, blob: file };
      const { data, ...rest } = file;
      return { ...rest, ...contentArgs(data) };
    });
    return host<Blob>("zip.create", { ...options, files: entries });
  },
};
