// The step that skips unchanged records. The node computes their digests, and remembers those that were delivered.
import { Invalid, NotSingle } from "./errors";
import { evaluate } from "./formula";
import { currentRecords, type Item, problemOf } from "./item";
import type { Mirroring } from "./mirror";
import { memory } from "./node";
import { mayMark } from "./order";
import type { ChangedOptions, ChangedStep, Data, Integration, Meta, RunInfo } from "./types";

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

  private constructor(run: RunInfo, integration: Integration, metaOf: Comparison["metaOf"]) {
    const { steps = [], targets } = integration;
    this.run = run;
    this.metaOf = metaOf;
    this.index = steps.findIndex(isChanged);
    if (this.index !== steps.findLastIndex(isChanged)) throw new Invalid("an integration can have only one changed step");
    this.options = (steps[this.index] as ChangedStep).comparison;
    this.fields = JSON.stringify([this.options.key, this.options.compare ?? []]);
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
    const compared = this.run.remembers ? memory.compare(digested.digests, this.options.forgetAfter, this.postponesClaims) : this.compareWithinSample(digested.digests);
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
    if (!this.confirmsAtEnd) this.open = this.open.concat(passed);
    return passed;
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

  /** It is one loop, because each call per record is measurable in QuickJS. */
  private read(items: Item[]): { valid: Item[]; rows: Data[] } {
    const { read } = this.options;
    const usesMeta = read.length !== 1;
    const hasMirrors = this.mirrors.length > 0;
    const marksUnchanged = hasMirrors || this.precedesGroup;
    const { meta } = this.run;
    const evaluated = evaluate(read, currentRecords(items)) ?? [];
    const valid: Item[] = [];
    const rows: Data[] = [];
    for (let i = 0, count = 0, n = items.length; i < n; i++) {
      const item = items[i]!;
      if (item.problem !== undefined) continue;
      try {
        rows[count] = evaluated[i] ?? read(item.record, usesMeta ? this.metaOf(item) : meta);
        if (hasMirrors) this.addMirrorKeys(item, rows[count]);
        if (marksUnchanged) item.unchanged = true;
        valid[count++] = item;
      } catch (error) {
        this.reject(item, this.namingKey(error));
      }
    }
    return { valid, rows };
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
