// The step that skips unchanged records. The node computes their digests, and remembers those that were delivered.
import { Invalid, NotSingle } from "./errors";
import { evaluate } from "./formula";
import { currentRecords, type Item, problemOf } from "./item";
import type { Mirroring } from "./mirror";
import { memory } from "./node";
import { mayMark } from "./order";
import type { ChangedOptions, ChangedStep, Data, Integration, Meta, RunInfo, Target } from "./types";

/** The result of records.digest. */
export interface Digested {
  /** 16 bytes for each record with a key, in base64: the digests of its key and of its values. */
  digests: string;
  /** The indexes of the other records. */
  keyless?: number[];
}

/** The result of integration.compare: indexes of digests. Each record that passes gets the attempt's next claim. */
export interface Compared {
  passed?: number[];
  /** The passed ones with the values that their key had when it last passed. */
  again?: number[];
  /** New keys beyond the limit. */
  full?: number[];
  /** The passed ones that are unchanged. The targets in `withheld` must not receive them. */
  unconfirmed?: number[];
  withheld?: string[];
  /** If set, nothing was compared. The keys of these records have digests of other fields, which are one of `formerFields`. */
  former?: number[];
  formerFields?: string[];
}

/** The arguments of integration.compare. */
export interface CompareArgs {
  digests: string;
  /** The argument of records.digest, or "" if it has no compared fields. */
  fields: string;
  forgetAfter: string | undefined;
  /** integration.storeClaims follows. */
  postpone: boolean;
  /** After `Compared.former`: those indexes, and their digests for each of the former fields. */
  formerOf?: number[];
  former?: string[];
}

/** A field whose values the node normalizes before it compares them. */
export interface ComparedField {
  /** Within the record, or within the value of a field that `compare` lists. 0 stands for every element of a list. */
  path?: readonly (string | 0)[];
  /** Instead of `path`, a segment or field of an HL7 message, as PID or PID.5, and whether its position counts. */
  segment?: string;
  ordered?: boolean;
  /** Its text is not trimmed. */
  exact?: boolean;
  /** Gives the plain notation of its type. */
  converter?: { name: string; options: object };
  /** The fields of the record that decide whether an empty value is absent, null or empty text. */
  ifEmpty?: readonly ComparedField[];
}

/** Reports whether the rows for records.digest end with the record, in addition to the listed values. */
const needsRecord = (listed: readonly string[] = [], fields: readonly ComparedField[] = []): boolean => listed.length > 0 && fields.some(({ ifEmpty }) => ifEmpty);

/** The argument `fields` of records.digest, which each message would otherwise encode. */
const descriptions = new WeakMap<ChangedOptions, string>();

function describe(options: ChangedOptions): string {
  const { key, compare = [], fields } = options;
  if (!descriptions.has(options)) descriptions.set(options, JSON.stringify(fields ? [key, compare, fields] : [key, compare]));
  return descriptions.get(options)!;
}

/** The arguments of integration.remember. */
export interface Remembered {
  /** The claims of records that a target lacks. */
  undelivered: number[];
  /** The claims of records that an earlier attempt has delivered, at least in part. */
  resumed: number[];
  /** All other claims so far were delivered. */
  confirm: boolean;
  /** Stores that, and lets other runs continue. */
  end?: boolean;
  /** The mirrored tables equal the input, so it no longer matters which records have written their rows. */
  mirrored?: boolean;
}

const keyless = "the key for detecting changes is empty; fill it in, or filter the record in an earlier step";
const full = "the integration remembers the maximum number of keys; set or shorten forget_after, or run signalbox integrations forget, then resend the record";

/** Skips each record that equals the last delivered one with its key. */
export const changed = (comparison: ChangedOptions): ChangedStep => ({ comparison, start: () => (record) => record });

export const isChanged = (step: object): step is ChangedStep => "comparison" in step;

/** Reports whether an integration has the step. */
export const remembers = ({ steps = [] }: Integration): boolean => steps.some(isChanged);

/** The step during one attempt. */
export class Comparison {
  /** Its index among the steps. */
  readonly index: number;
  readonly precedesGroup: boolean;
  /** If set, `storeClaims` must precede each delivery. */
  postponesClaims = false;
  /** Is called if some of several records are skipped, with the indexes of the other digests. */
  onSkipped: ((others: number[]) => void) | undefined;

  private readonly run: RunInfo;
  private readonly options: ChangedOptions;
  private readonly metaOf: (item: Item) => Meta;
  private readonly fields: string;
  /** Delivery is complete only when the run is. */
  private confirmsAtEnd: boolean;
  private readonly marksRows: boolean;
  private readonly mirrors: Mirroring[];
  /** Replaces the node's memory in a preview, a trial or a test. */
  private readonly sample = new Map<string, string>();
  private claims = 0;
  private storedClaims = 0;
  /** The claims of the records in `Compared.again`. */
  private readonly repeatedClaims = new Set<number>();
  /** The items that have passed, and are not settled. */
  private open: Item[] = [];
  private anyPassedAgain = false;
  private readonly addsRecord: boolean;
  private readonly targets: readonly Target[];
  /** The items of the last batch that have passed although they are unchanged, and the targets that must not get them. */
  private unconfirmed: Item[] = [];
  private withheld: string[] = [];

  private constructor(run: RunInfo, integration: Integration, metaOf: Comparison["metaOf"]) {
    const { steps = [], targets } = integration;
    this.run = run;
    this.metaOf = metaOf;
    this.index = steps.findIndex(isChanged);
    if (this.index !== steps.findLastIndex(isChanged)) throw new Invalid("an integration can have only one changed step");
    this.options = (steps[this.index] as ChangedStep).comparison;
    this.fields = describe(this.options);
    this.addsRecord = needsRecord(this.options.compare, this.options.fields);
    this.targets = targets;
    this.precedesGroup = steps.slice(this.index).some((step) => "groupBy" in step);
    this.confirmsAtEnd = this.precedesGroup || run.transaction !== undefined || targets.some(({ writer }) => writer.kind === "run");
    this.marksRows = targets.some((target) => mayMark(integration, target, run));
    this.mirrors = targets.flatMap(({ writer }) => (writer.kind === "table" && writer.mirroring ? [writer.mirroring] : []));
  }

  /** Returns undefined if the integration lacks the step. */
  static of(run: RunInfo, integration: Integration, metaOf: Comparison["metaOf"]): Comparison | undefined {
    return remembers(integration) ? new Comparison(run, integration, metaOf) : undefined;
  }

  /** Returns the valid items that are new or changed. It sets the problem of those that it rejects. */
  select(items: Item[]): Item[] {
    const { valid, rows } = this.read(items);
    if (valid.length === 0) return [];
    const digested = this.run.records.digest(this.fields, this.options.key.length, rows);
    for (const i of digested.keyless ?? []) this.reject(valid[i]!, new Invalid(keyless));
    const keyed = digested.keyless ? valid.filter((item) => !item.problem) : valid;
    const keyedRows = digested.keyless ? rows.filter((_, i) => !valid[i]!.problem) : rows;
    const compared = this.run.remembers ? this.compare(digested.digests, keyed, keyedRows) : this.compareWithinSample(digested.digests);
    for (const i of compared.full ?? []) this.reject(keyed[i]!, new Invalid(full));
    const others = (compared.passed ?? []).concat(compared.full ?? []);
    if (keyed.length > Math.max(others.length, 1)) this.onSkipped?.(others);
    const passed = (compared.passed ?? []).map((i) => keyed[i]!);
    for (const i of compared.passed ?? []) {
      const item = keyed[i]!;
      item.changedKey = keyedRows[i].slice(0, this.options.key.length);
      item.unchanged = false;
      item.claims = [this.claims++];
    }
    for (const i of compared.again ?? []) this.repeatedClaims.add(keyed[i]!.claims![0]!);
    this.withheld = compared.withheld ?? [];
    this.unconfirmed = this.withheld.length > 0 ? compared.unconfirmed!.map((i) => keyed[i]!) : [];
    if (!this.confirmsAtEnd) this.open = this.open.concat(passed);
    return passed;
  }

  /** Removes the results of the unchanged items for the targets that must not repeat them. Call it after the mapping. */
  withhold(): void {
    for (const item of this.unconfirmed.splice(0)) {
      const results = item.results?.map((own, i) => (this.withheld.includes(this.targets[i]!.name) ? [] : own));
      item.results = results?.some((own) => own.length > 0) ? results : undefined;
    }
  }

  storeClaims(): void {
    if (this.postponesClaims && this.claims > this.storedClaims) memory.storeClaims();
    this.storedClaims = this.claims;
  }

  /** Lets an unchanged item pass. It needs no claim, because the targets receive the values that they have. */
  passAgain(item: Item): void {
    item.unchanged = false;
    item.claims = [];
    this.anyPassedAgain = true;
  }

  /** Remembers no further record before the run ends. Call it before `settle` if a record of that batch is delivered later. */
  confirmAtEnd(): void {
    this.confirmsAtEnd = true;
  }

  /** Notes the outcomes of a batch that has passed the targets that do not wait for a file. */
  settle(items: Item[]): void {
    const claimed = this.confirmsAtEnd ? items.filter((item) => item.claims) : this.open;
    // A mirror would count a remembered record as present, although a later step excludes it.
    const isDelivered = (item: Item): boolean => !item.problem && !item.listed && !item.incomplete && (item.results !== undefined || this.mirrors.length === 0);
    this.report(claimed, isDelivered);
    if (!this.anyPassedAgain) return;
    const lacking = items.filter((item) => item.claims?.length === 0 && !isDelivered(item));
    this.forget(lacking.map((item) => item.changedKey!));
  }

  /** After a failure, remembers the records of the last batch whose mails and requests are complete. */
  abandon(): void {
    this.report(this.open, (item) => item.sent === true && !item.problem && !this.marksRows);
  }

  /** Reports whether an item has passed with other values than its key had when it last passed, or with a forgotten key. */
  hasNewValues({ claims = [] }: Item): boolean {
    return claims.some((claim) => !this.repeatedClaims.has(claim));
  }

  /** Lets the next record of each key pass. */
  forget(keys: unknown[][]): void {
    if (this.run.remembers && keys.length > 0) memory.forget(this.run.records.digest(this.fields, this.options.key.length, keys).digests);
  }

  /** Call it before a mirror removes rows, so that their records are written again if they return. */
  forgetAbsent(): void {
    if (this.run.remembers) memory.forgetAbsent();
  }

  /** Call it once everything is delivered and committed. */
  finish(mirrored: boolean): void {
    if (this.run.remembers) memory.remember({ undelivered: [], resumed: [], confirm: true, end: true, mirrored });
  }

  private compare(digests: string, items: Item[], rows: Data[]): Compared {
    const args: CompareArgs = { digests, fields: this.options.fields ? this.fields : "", forgetAfter: this.options.forgetAfter, postpone: this.postponesClaims };
    const compared = memory.compare(args);
    const { former: formerOf, formerFields = [] } = compared;
    if (!formerOf) return compared;
    const { key, compare = [] } = this.options;
    const names = JSON.stringify([key, compare]);
    // The rows have no values for another key or another list.
    const applicable = formerFields.map((fields) => fields || names).filter((fields) => fields.startsWith(names.slice(0, -1)));
    const own = formerOf.map((i): Data[] => (this.addsRecord ? rows[i].slice(0, -1) : rows[i]));
    const digestsOf = (fields: string): string => {
      const withRecords = needsRecord(compare, JSON.parse(fields)[2]) ? own.map((row, i) => row.concat([items[formerOf[i]!]!.record])) : own;
      return this.run.records.digest(fields, key.length, withRecords).digests;
    };
    const former = applicable.map(digestsOf);
    // The node retains the keys of the last digests for `onSkipped`.
    if (own.length < rows.length) this.run.records.digest(names, key.length, rows.map((row) => row.slice(0, key.length)));
    return memory.compare({ ...args, formerOf, former });
  }

  /** It is one loop, because each call per record is measurable in QuickJS. */
  private read(items: Item[]): { valid: Item[]; rows: Data[] } {
    const { read } = this.options;
    const usesMeta = read.length !== 1;
    const hasMirrors = this.mirrors.length > 0;
    const marksUnchanged = hasMirrors || this.precedesGroup;
    const { meta } = this.run;
    const { addsRecord } = this;
    const evaluated = evaluate(read, currentRecords(items)) ?? [];
    const valid: Item[] = [];
    const rows: Data[] = [];
    for (let i = 0, count = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      if (item.problem !== undefined) continue;
      try {
        rows[count] = evaluated[i] ?? read(item.record, usesMeta ? this.metaOf(item) : meta);
        if (hasMirrors) this.addMirrorKeys(item, rows[count]);
        if (addsRecord) rows[count].push(this.mayHaveEmpty(rows[count]) ? item.record : null);
        if (marksUnchanged) item.unchanged = true;
        valid[count++] = item;
      } catch (error) {
        this.reject(item, this.namingKey(error));
      }
    }
    return { valid, rows };
  }

  private mayHaveEmpty(row: unknown[]): boolean {
    const { key, compare } = this.options;
    for (let i = key.length, end = i + compare!.length; i < end; i++) {
      const value = row[i];
      if (typeof value === "string" ? value.trim() === "" : typeof value === "object" || value === undefined) return true;
    }
    return false;
  }

  /** Adds the names of the key's fields to an error of `read`, which requires a single value only of those. */
  private namingKey(error: unknown): unknown {
    return error instanceof NotSingle ? new Invalid(`${this.options.key.join(" or ")}: ${error.message}`) : error;
  }

  /** Compares the keys of an item's rows too. If only they changed, a mirror would remove the old rows and lack the new ones. */
  private addMirrorKeys(item: Item, row: unknown[]): void {
    const { mirrors } = this;
    const all: (Data[] | null)[] = [];
    for (let i = 0; i < mirrors.length; i++) {
      try {
        all[i] = (mirrors[i]!.selectedKeys ?? mirrors[i]!.keys)(item.record, this.metaOf(item), this.run.ctx);
      } catch (error) {
        if (!(error instanceof Invalid)) throw error;
        all[i] = null; // its target rejects it
      }
    }
    item.changedKey = row.slice(0, this.options.key.length);
    item.mirrorKeys = all;
    row.push(all);
  }

  private reject(item: Item, error: unknown): void {
    item.problem = problemOf(error, `steps.${this.index}`, item.line);
    item.unchanged = false;
  }

  private compareWithinSample(digests: string): Compared {
    const bytes = atob(digests);
    const passed: number[] = [];
    for (let start = 0; start < bytes.length; start += 16) {
      const [key, values] = [bytes.slice(start, start + 8), bytes.slice(start + 8, start + 16)];
      if (this.sample.get(key) !== values) passed.push(start / 16);
      this.sample.set(key, values);
    }
    return { passed };
  }

  private report(items: Item[], isDelivered: (item: Item) => boolean): void {
    this.open = [];
    if (items.length === 0 || !this.run.remembers) return;
    const undelivered = items.filter((item) => !isDelivered(item)).flatMap((item) => item.claims!);
    const resumed = items.filter((item) => item.delivered?.length).flatMap((item) => item.claims!);
    memory.remember({ undelivered, resumed, confirm: !this.confirmsAtEnd });
  }
}
