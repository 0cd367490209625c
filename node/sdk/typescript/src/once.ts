/** ctx.once. Work counts as done only if the async work that it started has succeeded too. */
import type { ServiceError } from "./error";
import type { Host } from "./host";
import { finished, idle, jobsPending, lastJob } from "./jobs";
import { nextRejection, throwUnhandled, unhandledSince } from "./rejections";
import { pendingTransactions } from "./sql";
import { asFrom, type Found, isAsync, isThenable, type OnceOptions, settle } from "./state";
import { parseStored, storable, withResponses } from "./stored";

/** Most causes of an error that are inspected; they may form a cycle. */
const maxCauses = 16;

/** Whether the details of an error say that a SOAP server has definitely rejected the request. */
function soapRejection(details: unknown): boolean {
  const { rejected, fault } = details as { rejected?: unknown; fault?: { code?: string } | null };
  return rejected === true || /^(Client|Sender)\b/.test(fault?.code ?? "");
}

/**
 * Whether an error or one of its causes declares an unknown outcome. This is for errors that the service creates: the
 * node tracks its own operations, whatever becomes of their errors.
 */
function outcomeUnknown(error: unknown, depth = 0): boolean {
  if (typeof error !== "object" || error === null || depth > maxCauses) return false;
  const { code, status, details, cause } = error as Partial<ServiceError>;
  const { outcome, sent } = (details ?? {}) as { outcome?: unknown; sent?: unknown };
  if (outcome === "unknown" || (sent === true && !soapRejection(details))) return true;
  return sent !== false && (status === 504 || code === "timeout" || code === "canceled" || outcomeUnknown(cause, depth + 1));
}

/** The results, as JSON by key, that are stored only at the end of the call. */
const postponed = new WeakMap<Host, Map<string, string>>();

/** A key that this call has claimed. */
class Claim {
  readonly firstRejection = nextRejection();
  readonly #transactions = pendingTransactions();
  readonly #host: Host;
  readonly #key: string;
  readonly #args: object;

  constructor(host: Host, key: string, args: object) {
    this.#host = host;
    this.#key = key;
    this.#args = args;
  }

  end(outcome: object): void {
    this.#host("once.end", { ...this.#args, ...outcome });
  }

  /** Whether the work may have left an unhandled rejection or an open transaction. */
  inDoubt(): boolean {
    return unhandledSince(this.firstRejection) || pendingTransactions() > this.#transactions;
  }

  /** Stores the result now or, with `postpone`, when the call has run all its code without leaving the work in doubt. */
  complete(result: unknown, postpone: boolean): unknown {
    try {
      const value = storable(result, `the result of the completed operation ${this.#key}`) ?? null;
      if (postpone) this.#postpone(JSON.stringify(value) ?? "null");
      else this.end({ value });
      return result;
    } catch (error) {
      try {
        this.end({}); // the result was rejected: the work is done without one
      } catch {
        // The node has ended the work already, or counts it as lost when the call ends.
      }
      throw error;
    }
  }

  #postpone(text: string): void {
    const results = postponed.get(this.#host) ?? new Map<string, string>();
    postponed.set(this.#host, results.set(this.#key, text));
    const store = (): void => {
      results.delete(this.#key);
      if (this.inDoubt()) this.end({ unknown: true }); // the engine fails the call
      else this.complete(parseStored(text), false);
    };
    void finished().then(store);
  }
}

export function once(host: Host, key: string, work: () => unknown, options?: OnceOptions): any {
  const text = postponed.get(host)?.get(key);
  if (text !== undefined) return asFrom(work, withResponses(parseStored(text)));
  const begun = host("once.begin", { ...options, key }) as Found & { id?: number };
  if (begun.found) return asFrom(work, begun.value);
  const claim = new Claim(host, key, { id: begun.id, keep: options?.keep });

  // A rejection is certainly the work's own if no other code runs meanwhile. This job runs first,
  // and sees whether the caller has started anything else.
  let alone = false;
  let left = { job: 0, rejection: 0 };
  if (isAsync(work) && !jobsPending()) void Promise.resolve().then(() => (alone = left.job === lastJob() && left.rejection === nextRejection()));

  // Branches of the work, as in Promise.all or forEach, keep running after it has returned or thrown.
  const before = lastJob();
  let awaited = false;
  const branchesRun = (): boolean => !awaited && lastJob() !== before;
  const fulfilled = async (result: unknown): Promise<unknown> => {
    if (jobsPending()) await idle();
    if (alone) throwUnhandled(claim.firstRejection, nextRejection());
    return result;
  };
  const rejected = async (error: unknown): Promise<never> => {
    await idle();
    throw error;
  };
  const whole = (): unknown => {
    const result = work();
    if (!isThenable(result)) return result;
    awaited = true;
    return Promise.resolve(result).then(fulfilled, rejected);
  };
  const outcome: unknown = settle(
    whole,
    (result) => claim.complete(result, branchesRun() || claim.inDoubt()),
    (error) => { claim.end(outcomeUnknown(error) || branchesRun() ? { unknown: true } : { failed: true }); },
  );
  left = { job: lastJob(), rejection: nextRejection() };
  return outcome;
}
