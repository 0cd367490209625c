/** Rejects the clock and random numbers during a replay. Only packages that declare a workflow install the guards. */

let reject: ((message: string) => never) | undefined;
let installed = false;

/** Sets the function that reports a violation; undefined ends the replay. */
export function guard(report: typeof reject): void {
  reject = report;
}

const check = (what: string, instead: string): undefined => reject?.(`${what} is not deterministic, so a workflow cannot call it; use ${instead}`);

/** Installs the guards once. It must run before the built-ins are frozen. */
export function installGuards(): void {
  if (installed) return;
  installed = true;
  const RealDate = Date;
  const { now } = Date;
  const { random } = Math;
  Date.now = () => check("Date.now()", "w.now()") ?? now();
  Math.random = () => check("Math.random()", "w.uuid() or a step") ?? random();
  const GuardedDate: DateConstructor = new Proxy(RealDate, {
    construct(target, args: unknown[], subclass): object {
      if (args.length === 0) check("new Date()", "new Date(w.now())");
      return Reflect.construct(target, args, subclass) as object;
    },
    apply: () => check("Date()", "w.now()") ?? RealDate(),
  });
  // The package's other services still get the native constructor.
  Object.defineProperty(globalThis, "Date", { configurable: false, get: () => (reject === undefined ? RealDate : GuardedDate) });
}
