import { replaceClock } from "../clock";
import { nodeHost } from "../host";
import { span } from "./state";

/** A clock that moves only when the test advances it. */
export interface FakeClock {
  /** Moves the time forward by a duration such as "90s" or "7d". */
  advance(duration: string): void;
}

const RealDate = Date;
let stoppedAt: number | undefined;

function stopAt(time: number): void {
  nodeHost("test.clock", { now: new RealDate(time).toISOString() });
  stoppedAt = time;
}

/**
 * Stops the time until the test ends, for `Date`, the library and the expiry of keys, cache entries and `ctx.once`
 * results. Call it in the test or in `beforeEach`.
 */
export function fakeClock(start: string | Date = new RealDate()): FakeClock {
  const time = new RealDate(start).getTime();
  if (Number.isNaN(time)) throw new TypeError(`fakeClock: ${String(start)} is not a time; expected a value such as 2027-01-04T08:00:00Z`);
  stopAt(time);
  return {
    advance(duration: string): void {
      if (stoppedAt === undefined) throw new Error("the clock is no longer active; call fakeClock in the test or in beforeEach");
      stopAt(stoppedAt + Math.round(span(duration)));
    },
  };
}

/** Returns to the real time. */
export function resetClock(): void {
  stoppedAt = undefined;
}

/** Makes `Date` follow the fake clock. It must run before the built-ins are frozen. */
export function installClock(): void {
  const realNow = RealDate.now.bind(RealDate);
  replaceClock(() => stoppedAt ?? realNow());
}
