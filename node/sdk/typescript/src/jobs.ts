/** The engine's queue of promise jobs. Host operations are synchronous, so an empty queue means that no async code is left to run. */
interface Bridge {
  __signalbox_jobs_pending?: () => boolean;
}

const globals = globalThis as Bridge;
const { __signalbox_jobs_pending: pending } = globals;
delete globals.__signalbox_jobs_pending;

/** Whether a promise job other than the running one is queued. */
export const jobsPending = (): boolean => pending?.() ?? false;

const waiting: (() => void)[] = [];
let newest = 0;

/** Resolves when all other promise jobs have run. Of several callers, the last one continues first. */
export function idle(): Promise<void> {
  const poller = ++newest; // only the newest polls: two would wait for each other
  const poll = (): void => {
    if (poller !== newest) return;
    if (!jobsPending()) waiting.pop()?.();
    if (waiting.length > 0) void Promise.resolve().then(poll);
  };
  return new Promise((resolve) => {
    waiting.push(resolve);
    void Promise.resolve().then(poll);
  });
}
