import type { TargetInput, TargetOutput } from "./context";
import { ServiceError } from "./error";
import type { Host } from "./host";
import type { Service } from "./service";

/** The outcome of one of several parallel calls. */
export type Settled<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: ServiceError };

/** The part of a context that runs calls concurrently. */
export interface Parallel {
  /**
   * Calls up to 64 services at once and waits for all. The results are in the
   * order of the calls; a failed one does not stop the others.
   */
  parallel<const S extends readonly (Service | string)[]>(
    calls: readonly [...{ [K in keyof S]: { readonly service: S[K]; readonly input?: TargetInput<S[K]> } }],
  ): { -readonly [K in keyof S]: Settled<TargetOutput<S[K]>> };
}

/** Implements `ctx.parallel`. */
export function parallel(host: Host, calls: readonly { readonly service: Service | string; readonly input?: unknown }[]): unknown[] {
  const asked = calls.map((c) => ({ service: typeof c.service === "string" ? c.service : c.service.name, input: c.input }));
  const results = host("parallel", { calls: asked }) as { ok: boolean; value?: unknown; error?: ServiceError }[];
  return results.map((r) => {
    if (r.ok) return { ok: true, value: r.value };
    const e = r.error as ServiceError;
    return { ok: false, error: new ServiceError(e.code, e.message, e.status !== undefined && e.status >= 400 && e.status <= 599 ? e.status : undefined, e.details) };
  });
}
