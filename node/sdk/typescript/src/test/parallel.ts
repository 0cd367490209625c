import type { Host } from "../host";

/** Fakes the operation "parallel" by running the calls in order; `host` runs any other faked operation. */
export function parallelFake(invoke: (service: string, input: unknown) => unknown, _host: Host): (args: any) => unknown {
  return (a: { calls: { service: string; input?: unknown }[] }) => a.calls.map((c) => {
    try {
      return { ok: true, value: invoke(c.service, c.input ?? null) };
    } catch (error) {
      return { ok: false, error };
    }
  });
}
