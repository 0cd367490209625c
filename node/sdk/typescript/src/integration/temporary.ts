// Treats a successful response that reports throttling or a rejected login like the status 429 or 401.
import { ServiceError } from "@signalbox/sdk";
import { reportRejectedLogin, reportThrottling } from "./node";
import type { Data } from "./types";

/** The delay before the next attempt after a throttled request whose response names none, in seconds. */
const defaultPause = 10;
/** Of the doubling pauses between the repetitions of a request, in seconds. */
const maxPause = 300;

// A word such as "token" or "limit" alone can describe a value of the record, which would then block all others.
const throttled = /rate.?limit|too.many.requests|throttl|(quota|request.limit).?(is.|was.)?(exceeded|reached)|over.query.limit|try.again.later|(temporarily|service).unavailable/i;
const loginRejected = new RegExp([
  "unauthori[sz]ed|unauthenticated|not.auth(ed|enticated|orized)|auth(entication)?.(failed|required)|token.(has.)?(expired|revoked)|session.(has.)?expired",
  "(invalid|expired|missing|bad).(auth\\b|authentication|credentials|api.?key|access.?token|session)|\"invalid.token\"|api.?key.(is.)?invalid",
].join("|"), "i");
const statusCode = /"(?:status|code|status_?code|error_?code)":"?(401|403|429|503)\b/i;

/** The failures after which the request can be repeated at once, with the pause that the response names in seconds, or 0. */
const repeatable = new WeakMap<object, { connection: string; isLogin: boolean; pause: number }>();

/** The circumstances of a response that reports a failure. */
export interface Report {
  connection: string;
  retryAfter?: string | undefined;
  /** The API may have processed a part of the request. */
  isPartial?: boolean;
}

/** Returns the error for a failure that is not the record's fault, if the text describes one. It omits the text, which can describe the credentials. */
export function temporaryFailure({ connection, retryAfter, isPartial }: Report, diagnosis: string): ServiceError | undefined {
  const status = statusCode.exec(diagnosis)?.[1];
  const isLogin = status === "401" || status === "403" || loginRejected.test(diagnosis);
  const isStated = isLogin || status !== undefined || throttled.test(diagnosis);
  // Retry-After alone can also announce the result of a request that was accepted.
  if (!isStated && retryAfter === undefined) return undefined;
  const pause = Math.min(Math.max(Number(retryAfter) || 0, 0), 86_400);
  const reason = isLogin
    ? "a rejected login; check the connection's credentials and their permissions"
    : "that it is throttled or unavailable; if that continues, set wait_throttled or rate_limit on the connection";
  const mayWait = !isPartial && status !== "403"; // a 403 can concern one record
  const details = isLogin ? { connection, ...(mayWait && { status: 401 }) } : { connection, retry_after_ms: 1000 * (pause || defaultPause) };
  const error = new ServiceError("outgoing_failed", `${connection}: the API reported ${reason}`, 502, details);
  if (isStated && !isPartial) repeatable.set(error, { connection, isLogin, pause });
  return error;
}

/** Repeats a request after each pause that the connection waits for, and once with a new access token. */
export function repeating<T>(request: () => T): T {
  let isRenewed = false;
  for (let backoff = 1; ; backoff = Math.min(2 * backoff, maxPause)) {
    try {
      return request();
    } catch (error: Data) {
      const failure = repeatable.get(error);
      if (failure === undefined) throw error;
      const { connection, isLogin, pause } = failure;
      const mayRepeat: boolean = isLogin ? reportRejectedLogin(connection, !isRenewed) : reportThrottling(connection, 1000 * (pause || backoff));
      if (!mayRepeat) throw error;
      isRenewed ||= isLogin;
    }
  }
}
