import { causeOf, ServiceError } from "./error";
import { finite } from "./finite";
import { parseExact, read } from "./number";

/**
 * The entries into the node. Making JSON costs a script more than a calculation does, so queries and calculations hand
 * over texts.
 */
interface Bridge {
  /** Runs an operation on its arguments as JSON; the result is JSON (see `read`), or a fault. */
  __signalbox_host?: (op: string, args: string) => string;
  /** Runs an operation on its arguments as a value. Returns undefined, without running it, if they are not plain data. */
  __signalbox_direct?: (op: string, args: unknown) => Answer | undefined;
  /** Hands the result of the running call to the node. Returns false if it is not plain data. */
  __signalbox_result?: (result: unknown) => boolean;
  /** Runs sql.one, or sql.query and gives its rows only, with the parameters as a value or else as JSON. Returns undefined, without running it, if the value is not plain data. */
  __signalbox_query?: (one: boolean, connection: string, sql: string, params: object | undefined, json: string) => Answer | undefined;
  /** Calculates with two decimal numbers; "" means that the operation must be run in the usual way, which also tells what is wrong. */
  __signalbox_calculate?: (op: string, a: string, b: string, scale: number) => string;
  /** Passes a message of an integration as a value, or else as text, and returns the node's next one. Returns undefined if the value is not plain data. */
  __signalbox_pipeline?: (message: unknown[] | undefined, text: string) => Answer | undefined;
  /** Calls a helper of integrations directly. Returns its result in a list, 0 if that is undefined, or undefined if it declines. */
  __signalbox_evaluate?: (handle: number, a: unknown, b: unknown) => readonly [unknown] | 0 | undefined;
}

/** What the node passes to a script: a value that it has built, or else JSON (see `read`) or a fault. A number means that there was no memory for it. */
export type Answer = readonly [unknown] | string | number;

/**
 * How an operation is run: by the node, or by a fake in a test. `check` is called first, unless the arguments are known
 * to be plain data with finite numbers. It may get their JSON.
 */
export type Host = (op: string, args: object, check?: (json?: string) => void) => unknown;

interface Fault {
  code: string;
  message: string;
  status?: number;
  details?: unknown;
  cause?: number;
}

/** The first character of a fault; JSON never starts with it. */
export const faultMark = "\u0001";

const globals = globalThis as Bridge;
const { __signalbox_host: bridge, __signalbox_query: ask, __signalbox_calculate: reckon, __signalbox_direct: direct } = globals;

/** See `Bridge.__signalbox_result`. */
export const holdResult = globals.__signalbox_result;

/** See `Bridge.__signalbox_pipeline`. */
export const exchange = globals.__signalbox_pipeline!;
/** See `Bridge.__signalbox_evaluate`. */
export const evaluate = globals.__signalbox_evaluate!;
delete globals.__signalbox_evaluate;
delete globals.__signalbox_pipeline;
delete globals.__signalbox_direct;
delete globals.__signalbox_result;
delete globals.__signalbox_host;
delete globals.__signalbox_query;
delete globals.__signalbox_calculate;

/** Makes an error of the node an error of the service. */
function raise(text: string): never {
  const f = parseExact(text) as Fault;
  const status = f.status !== undefined && f.status >= 400 && f.status <= 599 ? f.status : undefined;
  const error = new ServiceError(f.code || "internal", f.message, status, f.details);
  if (f.cause !== undefined) Object.defineProperty(error, causeOf, { value: f.cause });
  throw error;
}

/** Reads what the node answers. */
export const open = (answer: Answer): unknown => {
  if (typeof answer === "object") return answer[0];
  if (typeof answer === "number") throw Object.assign(new Error("out of memory"), { name: "InternalError" });
  return answer.startsWith(faultMark) ? raise(answer.slice(1)) : read(answer);
};

/** Runs an operation in the node and returns the text for `open`. */
export const nodeText = (op: string, args: unknown, check?: (json: string) => void): string => {
  if (bridge === undefined) throw new Error("this code is running outside Signalbox: use `signalbox test`, or a fake for " + op);
  const json = JSON.stringify(args) ?? "null";
  check?.(json);
  return bridge(op, json);
};

/** Runs an operation in the node. */
export const nodeHost = (op: string, args: unknown, check?: (json: string) => void): unknown => open(direct?.(op, args) ?? nodeText(op, args, check));

let current: Host = nodeHost;

/** Runs sql.one in the node and gives its row or null, or sql.query and gives its rows. */
export const nodeQuery = (one: boolean, connection: string, sql: string, params: object | undefined): unknown =>
  open(ask!(one, connection, sql, params, "") ?? ask!(one, connection, sql, undefined, JSON.stringify(params) ?? "")!);

/** Calculates in the node; undefined while another host is behind the library. */
export let calculate = reckon;

/** Puts another host behind the library, for tests; undefined goes back to the node. */
export function useHost(host: Host | undefined): void {
  current = host ?? nodeHost;
  calculate = host === undefined ? reckon : undefined;
}

/** Runs an operation of the library. */
export function host<T>(op: string, args: object): T {
  return current(op, args) as T;
}

/** Runs an operation of the library that writes data as a document, in which NaN would become an empty value. */
export function hostFormat<T>(op: string, args: object): T {
  return current(op, args, finite(args, op)) as T;
}
