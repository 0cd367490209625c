import { ServiceError } from "../error";
import type { Host } from "../host";
import type { ParallelEntry } from "../parallel";

/** The node's limit. */
const maxCalls = 64;

/**
 * Fakes the operation "parallel" by running the calls in order; `host` runs any other faked operation. An error that is
 * not a ServiceError, such as a missing fake or a failed expectation, fails the test instead of being settled.
 */
export function parallelFake(invoke: (service: string, input: unknown) => unknown, host: Host): (args: any) => unknown {
  return ({ calls }: { calls: ParallelEntry[] }) => {
    if (calls.length > maxCalls) throw new ServiceError("too_large", `parallel has ${calls.length} calls; at most ${maxCalls} are allowed`, 500);
    return calls.map((c) => {
      try {
        return { ok: true, value: "op" in c ? host(c.op, c.args) : invoke(c.service, c.input ?? null) };
      } catch (error) {
        if (typeof (error as Partial<ServiceError> | null)?.code !== "string") throw error;
        return { ok: false, error };
      }
    });
  };
}
