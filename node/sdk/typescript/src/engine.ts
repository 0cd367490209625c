/**
 * The side of the engine that runs inside of each virtual machine. Services
 * never see it: the engine calls what is exported here, and the package's bundle
 * calls `collect`.
 */
import * as sdk from "../index";
import { CallContext, classes, connections } from "./call";
import { makeRepeatable } from "./clock";
import { installConsole } from "./console";
import { describeFault } from "./fault";
import { type Answer, faultMark, holdResult, type Host, host, nodeHost, nodeQuery, nodeText, open } from "./host";
import { LongNumber } from "./number";
import { pipeline } from "./pipeline";
import { nextRejection, throwUnhandled } from "./rejections";
import { harden, sealBuiltIns } from "./seal";
import { declarations, isService, placeOf, type Service } from "./service";
import { type Ask, askOf, pendingTransactions, resetTransactions, unsettledTransaction } from "./sql";
import { readsStored, resultText, withResponses } from "./stored";
import { signalSchemas, workflows } from "./workflow/declare";

export { host, makeRepeatable, pipeline, sdk };

const services = new Map<string, Service>();
const files = new Map<string, string>();

interface Mistake {
  message: string;
  stack: string;
}

const mistakes: Mistake[] = [];

/** Takes the exports of the package's files, by file name. */
export function collect(modules: { [file: string]: { [name: string]: unknown } }): void {
  const exported = new Set<Service>();
  for (const [file, exports] of Object.entries(modules)) {
    for (const value of Object.values(exports)) {
      if (!isService(value) || exported.has(value)) continue;
      exported.add(value);
      const other = files.get(value.name);
      if (other !== undefined) {
        mistakes.push({ message: `the service ${value.name} is declared twice, also in ${other}`, stack: placeOf(value) });
        continue;
      }
      services.set(value.name, value);
      files.set(value.name, file);
    }
  }
  for (const s of declarations()) {
    if (!exported.has(s)) {
      mistakes.push({ message: `the service ${s.name} is not exported by a file at the root or in src`, stack: placeOf(s) });
    }
  }
}

const retained: object[] = [];

/** Keeps objects alive, so that others can share their shapes. */
export function retain(objects: object[]): void {
  retained.push(objects);
}

/** Everything that the package declares, as JSON. */
export function describe(): string {
  return JSON.stringify({
    mistakes,
    services: [...services.values()].map((s) => ({
      name: s.name, doc: s.def.doc, timeout: s.def.timeout, input: s.def.input?.json, output: s.def.output?.json, stack: placeOf(s),
      workflow: workflows.has(s) ? { concurrency: workflows.get(s)!.concurrency, signals: signalSchemas(workflows.get(s)!) } : undefined,
    })),
  });
}

let settings: sdk.Settings | undefined;

function frozen<T>(value: T): T {
  if (typeof value === "object" && value !== null) Object.values(Object.freeze(value)).forEach(frozen);
  return value;
}

/** The host of every call: the node, but what never changes is asked for once. */
const callHost: Host = (op, args, check) => {
  switch (op) {
    case "call.settings":
      return (settings ??= frozen(nodeHost(op, args) as sdk.Settings));
    case "invoke": {
      // The commonest operation goes the short way: its input is not wrapped and unwrapped again.
      const { service, input } = args as { service: string; input?: object };
      return nodeHost("invoke:" + service, input, check);
    }
  }
  if (!readsStored(op)) return nodeHost(op, args, check);
  const text = nodeText(op, args);
  return text.includes('"headers":') ? withResponses(open(text)) : open(text);
};

const askHost = askOf(callHost);

/** Queries go the short way, but for those that have more to say, or whose mistakes the node is to tell. */
const ask: Ask = (one, connection, sql, params, most) =>
  most === undefined && typeof connection === "string" && typeof sql === "string"
    ? nodeQuery(one, connection, sql, params)
    : askHost(one, connection, sql, params, most);

const conn = connections(callHost, ask);

/** Freezes all that calls share, once the package is loaded. */
export function seal(): void {
  [sdk, ...Object.values(sdk), conn, ...Object.values(conn), ...classes, LongNumber].forEach(harden);
  sealBuiltIns();
}

let settledAs = "";

/** Runs a body and makes text of its outcome; "" when that is still to come: see `settled`. */
export function perform(body: () => unknown): string {
  settledAs = "";
  resetTransactions();
  try {
    const result = body();
    if (typeof (result as PromiseLike<unknown> | null | undefined)?.then !== "function") return resultText(result);
    later(result as PromiseLike<unknown>, resultText);
    return "";
  } catch (error) {
    return describeFault(error);
  }
}

/** Keeps the outcome of a promise for `settled`. */
function later(result: PromiseLike<unknown>, encode: (value: unknown) => string): void {
  Promise.resolve(result).then(encode).then(
    (text) => { settledAs = text; },
    (error: unknown) => { settledAs = describeFault(error); },
  );
}

/** Stands for a result that the node already has; JSON never starts with it. */
const heldMark = "\u0003";

const callResult = (value: unknown): string => (holdResult!(value) ? heldMark : resultText(value));

/** Runs a handler on its input, JSON to JSON, as `perform` does; written out, since every call comes through here. */
export function run(name: string, cid: string, channel: string, input: Answer): string {
  settledAs = "";
  resetTransactions();
  try {
    const result = (services.get(name) as Service).def.handle(new CallContext(cid, name, channel, callHost, conn), open(input));
    if (typeof (result as PromiseLike<unknown> | null | undefined)?.then !== "function" && pendingTransactions() === 0) return callResult(result);
    later(result as PromiseLike<unknown>, callResult);
    return "";
  } catch (error) {
    return describeFault(error);
  }
}

/** The outcome of an async handler; "" while its promise is not settled. */
export function settled(): string {
  if (pendingTransactions() === 0 || settledAs === "" || settledAs.startsWith(faultMark)) return settledAs;
  return describeFault(unsettledTransaction());
}

/** The fault of the first promise rejection without a handler; "" when there is none. */
export function unhandled(): string {
  try {
    throwUnhandled(0, nextRejection());
    return "";
  } catch (reason) {
    return describeFault(reason, true);
  }
}

installConsole((level, message) => { host("log", { level, message }); });
