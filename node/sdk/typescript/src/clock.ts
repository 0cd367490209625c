import { nodeHost } from "./host";

const RealDate = Date;

/** Makes `Date` follow another clock. It must run before the built-ins are frozen. */
export function replaceClock(now: () => number): void {
  RealDate.now = now;
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, args: unknown[], subclass): object => Reflect.construct(target, args.length === 0 ? [target.now()] : args, subclass) as object,
    apply: (): string => new RealDate(RealDate.now()).toString(),
  });
  RealDate.prototype.constructor = Date;
}

/** Lets the node supply the time and random numbers, so that a rehearsal can repeat them. It must run before the package loads. */
export function makeRepeatable(): void {
  replaceClock(() => nodeHost("call.now", {}) as number);
  Math.random = () => nodeHost("call.random", {}) as number;
}
