// Acts on the node's verdict on a response, which the Go package payload/verdict reaches.
import { type HttpResponse, ServiceError } from "@signalbox/sdk";
import { shown } from "./confidential";
import { Invalid, Unconfirmed } from "./errors";
import { judgeResponse, reportRejectedLogin, reportThrottling } from "./node";
import { detailsOf } from "./refusal";
import type { Data, RunInfo } from "./types";

/** The delay before the next attempt after a throttled request whose response names none, in seconds. */
const defaultPause = 10;
/** Of the doubling pauses between the repetitions of a request, in seconds. */
const maxPause = 300;

/** What the pages so far have contained and announced. */
export interface Progress {
  records: number;
  pages: number;
  /** The pages have the total that the API states. */
  reached?: boolean;
  totals?: { value: number }[];
}

/** A response, with its body in one form. `omitted` is the number of records that were removed from `json`. */
export type Judged = { [Field in Exclude<keyof HttpResponse, "ok" | "xml">]?: HttpResponse[Field] | undefined } & { omitted?: number; unread?: "too_large" | "interrupted" };

/** See Expectation in Go. */
export interface Expectation {
  role: "source" | "lookup" | "download" | "target" | "input";
  records?: readonly string[] | undefined;
  mirror?: boolean | undefined;
  allowPartial?: boolean | undefined;
  page?: { numbered: boolean; knowsNext: boolean; skips: boolean; read: Progress };
  match?: { fields: readonly string[] | undefined; first: boolean };
  file?: { format: string; path: string; extensions: readonly string[] | undefined; unpacked: boolean; fixedLength: boolean };
  request?: {
    method?: string | undefined; sent?: Data; namesResource?: boolean; ownLogin?: boolean; acceptErrors: boolean; unmet?: boolean;
    hasCondition?: boolean; isReturned?: boolean;
  };
}

/** See Verdict in Go. */
export interface Verdict {
  state: "complete" | "partial" | "error";
  reason?: string;
  quote?: string;
  cause?: "rejected" | "unconfirmed" | "login" | "forbidden" | "throttled";
  repeatable?: boolean;
  pause?: number;
  document?: string;
  doubt?: string;
  empty?: boolean;
  more?: string;
  link?: string;
  read?: Progress;
  exhausted?: boolean;
}

/** Returns an error after which the channel or job retries. */
export const apiFailure = (connection: string, message: string, details: object = {}): ServiceError =>
  new ServiceError("outgoing_failed", `${connection}: ${message}`, 502, { connection, ...details });

/** The failures after which the request can be repeated at once. */
const repeatable = new WeakMap<object, Verdict>();

function errorOf(connection: string, { reason, quote, cause, pause = defaultPause }: Verdict): Error {
  const message = quote === undefined ? reason! : `${reason!}: ${shown(quote)}`;
  if (cause === "rejected") return new Invalid(`${connection}: ${message}`);
  if (cause === "unconfirmed") return new Unconfirmed(`${connection}: ${message}`);
  if (cause === "login") return apiFailure(connection, message, { status: 401 }); // a channel then uses no attempt
  return apiFailure(connection, message, cause === "throttled" ? { retry_after_ms: 1000 * pause } : {});
}

/** Returns the verdict on a response that may be used, and throws for any other. */
export function judge(connection: string, response: Judged, expected: Expectation): Verdict {
  const verdict = judgeResponse(response, expected);
  if (verdict.reason === undefined) return verdict;
  const error = errorOf(connection, verdict);
  if (verdict.repeatable) repeatable.set(error, verdict);
  throw error;
}

/** Returns if a target's request counts as delivered although it has failed with `error`, and throws otherwise. */
export function judgeUnread(connection: string, error: unknown, request: NonNullable<Expectation["request"]>): void {
  const { response_status: status } = detailsOf(error);
  if (status === undefined) throw error;
  const verdict = judgeResponse({ status, unread: ServiceError.is(error, "too_large") ? "too_large" : "interrupted" }, { role: "target", request });
  if (verdict.reason !== undefined) throw verdict.cause === undefined ? error : errorOf(connection, verdict);
}

/** Passes the doubt about the last response of a source to the run's mirrors. */
export function noteDoubt(run: RunInfo, doubt: string | undefined): void {
  if (doubt !== undefined) run.doubts?.push(doubt);
}

/** Repeats a request that `judge` fails after each pause that the connection waits for, and once with a new access token. */
export function repeating<T>(connection: string, request: () => T): T {
  let isRenewed = false;
  for (let backoff = 1; ; backoff = Math.min(2 * backoff, maxPause)) {
    try {
      return request();
    } catch (error: Data) {
      const verdict = repeatable.get(error);
      if (verdict === undefined) throw error;
      const isLogin = verdict.cause !== "throttled";
      const mayRepeat: boolean = isLogin ? reportRejectedLogin(connection, !isRenewed) : reportThrottling(connection, 1000 * (verdict.pause ?? backoff));
      if (!mayRepeat) throw error;
      isRenewed ||= isLogin;
    }
  }
}
