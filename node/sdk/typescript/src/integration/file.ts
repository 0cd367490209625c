import { base64, type Blob, blobs, type FileConnection, hash, hex } from "@signalbox/sdk";
import { shown } from "./confidential";
import { Invalid } from "./errors";
import { withSuffix } from "./filenames";
import { withIntent } from "./intent";
import { ledger, locationOf } from "./node";
import { consume, formatSettings, type Output, outputWriter, runFileName } from "./output";
import { intentScope } from "./progress";
import { detailsOf } from "./refusal";
import type { RunInfo, Writer } from "./types";

/** The settings of a file target. */
export interface FileOptions extends Output {
  connection: string;
  /** Another target replaces files, possibly in the same folder, so this one must reserve its names. */
  reserve?: boolean;
}

const scope = intentScope;

const markOf = (...parts: string[]): string =>
  base64.encode({ base64: hex.toBase64(hash("sha256", JSON.stringify(parts)).slice(0, 16)) }, { alphabet: "url", padding: false });

const mark = (...ids: string[]): void => { ledger.commit({ marks: [{ scope, ids }] }); };

const digest = (blob: Blob): string => blobs.hash("sha256", blob);

const renamed = (path: string, key: string): string => withSuffix(path, key.slice(0, 10));

const nameInUse = (path: string): Invalid => new Invalid(`another record or target of this run has the file name ${shown(path)}; make the name unique, or group the records`);

/** The names that the targets of an attempt have reserved. */
const reserved = new WeakMap<RunInfo["records"], Set<string>>();

/** The files that one target writes in one attempt. */
class Destination {
  readonly #run: RunInfo;
  readonly #options: FileOptions;
  readonly #files: FileConnection;
  /** With PGP or a job's source, a retry can have other bytes. It then recognizes its file by a stored digest. */
  readonly #varies: boolean;
  #location: string | undefined;

  constructor(run: RunInfo, options: FileOptions) {
    this.#run = run;
    this.#options = options;
    this.#files = run.ctx.conn.file(options.connection);
    this.#varies = options.pgp !== undefined || (options.name !== undefined && run.ctx.job !== null);
  }

  write(file: Blob, key: string): void {
    const { connection, ifExists = "fail", reserve } = this.#options;
    // A resent record can be a part of the file that has its name.
    if (ifExists === "replace" && this.#run.resend === undefined) {
      if (!this.#reserve(file.name, key)) throw nameInUse(file.name);
      this.#files.write({ path: file.name, blob: file, replace: true });
      return;
    }
    if (reserve) this.#reserve(file.name, key);
    if (this.#varies) mark(markOf(key, digest(file)));
    if (this.#create(file.name, file, key)) return;
    if (ifExists !== "fail" && this.#create(renamed(file.name, key), file, key)) return;
    throw new Invalid(`${connection}: another file named ${shown(file.name)} already exists; move it, make the name unique, or set if_exists to replace or rename`);
  }

  /** Reports whether an earlier attempt has written the file with this key. One that replaces its file can repeat that instead. */
  arrived(path: string, key: string): boolean {
    const isOwn = (name: string): boolean => this.#files.stat({ path: name })?.folder === false && this.#isMarked(key, this.#digestOf(name));
    try {
      return this.#varies && (isOwn(path) || (this.#options.ifExists === "rename" && isOwn(renamed(path, key))));
    } catch (error) {
      if (detailsOf(error).reason === "not_allowed") return false; // the server permits only uploads
      throw error;
    }
  }

  /**
   * Reserves a name for one result, or for the target of a file of the whole run, also across attempts. It returns false
   * if another has the name. Many servers ignore case.
   */
  #reserve(path: string, key: string): boolean {
    const { records, target = key } = this.#run;
    const names = reserved.get(records) ?? new Set<string>();
    this.#location ??= locationOf(this.#options.connection);
    const name = markOf(`${this.#location}/${path}`.toLowerCase());
    const ids = [name, markOf(name, target)];
    if (names.has(name) || ledger.marked({ scope, ids }).length === 1) return false;
    mark(...ids);
    reserved.set(records, names.add(name));
    return true;
  }

  /** Reports whether the path now has the file. */
  #create(path: string, file: Blob, key: string): boolean {
    try {
      this.#files.write({ path, blob: file });
      return true;
    } catch (error) {
      if (detailsOf(error).reason !== "exists") throw error;
    }
    try {
      return this.#has(path, file, key);
    } catch (error) {
      if (detailsOf(error).reason === "not_allowed") return false; // the server permits only uploads
      throw error;
    }
  }

  #has(path: string, file: Blob, key: string): boolean {
    const { folder = false, size = file.size } = this.#files.stat({ path }) ?? {};
    if (folder || (!this.#varies && size !== file.size)) return false;
    const existing = this.#digestOf(path);
    return existing === digest(file) || this.#isMarked(key, existing);
  }

  #digestOf(path: string): string {
    return consume(this.#files.read({ path, as: "blob" }).blob!, digest);
  }

  #isMarked(key: string, content: string): boolean {
    return ledger.marked({ scope, ids: [markOf(key, content)] }).length > 0;
  }
}

/** Returns the preview's check for files that would collide in a run. */
function distinctNames({ ifExists }: FileOptions): NonNullable<Writer["checkPreview"]> {
  const runs = new WeakMap<RunInfo, Map<string, string>>();
  return (results, run) => {
    const contents = runs.get(run) ?? new Map<string, string>();
    runs.set(run, contents);
    for (const { name, content } of results) {
      const text = JSON.stringify(content);
      const id = ifExists === "replace" ? name.toLowerCase() : name;
      if (contents.has(id) && (ifExists === "replace" || contents.get(id) !== text)) throw nameInUse(name);
      contents.set(id, text);
    }
  };
}

/** Writes files atomically. An existing file with the same content counts as written. */
export function toFile(options: FileOptions): Writer {
  const writer = outputWriter(options, (run) => {
    const destination = new Destination(run, options);
    return (file, key) => { destination.write(file, key); };
  });
  const { connection, name, ifExists = "fail" } = options;
  withIntent(writer, {
    kind: "file",
    settings: { connection, if_exists: ifExists, ...formatSettings(options) },
    ofRun: name && ((run) => ({ name: runFileName(name, run) })),
  });
  if (writer.kind === "run") return { ...writer, arrived: (run, key) => new Destination(run, options).arrived(runFileName(name!, run), key) };
  return options.ifExists === "rename" ? writer : { ...writer, checkPreview: distinctNames(options) };
}
