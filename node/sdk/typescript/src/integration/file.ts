import { base64, type Blob, blobs, type FileConnection, hash, hex } from "@signalbox/sdk";
import { shown } from "./confidential";
import { Invalid } from "./errors";
import { withSuffix } from "./filenames";
import { withIntent } from "./intent";
import { ledger } from "./node";
import { consume, formatSettings, type Output, outputWriter, runFileName } from "./output";
import { intentScope } from "./progress";
import { detailsOf } from "./refusal";
import type { RunInfo, Writer } from "./types";

/** The settings of a file target. */
export interface FileOptions extends Output {
  connection: string;
}

const scope = intentScope;

const markOf = (...parts: string[]): string =>
  base64.encode({ base64: hex.toBase64(hash("sha256", JSON.stringify(parts)).slice(0, 16)) }, { alphabet: "url", padding: false });

const mark = (...ids: string[]): void => { ledger.commit({ marks: [{ scope, ids }] }); };

const digest = (blob: Blob): string => blobs.hash("sha256", blob);

const renamed = (path: string, key: string): string => withSuffix(path, key.slice(0, 10));

const nameInUse = (path: string): Invalid => new Invalid(`another record of this run has the file name ${shown(path)}; make the name unique, or group the records`);

/** The files that one target writes in one attempt. */
class Destination {
  readonly #run: RunInfo;
  readonly #options: FileOptions;
  readonly #files: FileConnection;
  /** With PGP or a job's source, a retry can have other bytes. It then recognizes its file by a stored digest. */
  readonly #varies: boolean;
  readonly #replaced = new Set<string>();

  constructor(run: RunInfo, options: FileOptions) {
    this.#run = run;
    this.#options = options;
    this.#files = run.ctx.conn.file(options.connection);
    this.#varies = options.pgp !== undefined || (options.name !== undefined && run.ctx.job !== null);
  }

  write(file: Blob, key: string): void {
    const { connection, ifExists = "fail", name } = this.#options;
    // A resent record can be a part of the file that has its name.
    if (ifExists === "replace" && this.#run.resend === undefined) {
      if (name === undefined) this.#claim(file.name, key);
      this.#files.write({ path: file.name, blob: file, replace: true });
      return;
    }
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

  /** Reserves a name for one result of the run, also across attempts. Many servers ignore case. */
  #claim(path: string, key: string): void {
    const name = markOf(this.#options.connection, path.toLowerCase());
    const ids = [name, markOf(name, key)];
    if (this.#replaced.has(name) || ledger.marked({ scope, ids }).length === 1) throw nameInUse(path);
    mark(...ids);
    this.#replaced.add(name);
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
      if (contents.has(name) && (ifExists === "replace" || contents.get(name) !== text)) throw nameInUse(name);
      contents.set(name, text);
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
