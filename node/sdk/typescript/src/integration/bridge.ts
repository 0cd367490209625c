// Sends requests to the node, and runs the script's functions that the node needs for them. The VM is never re-entered.
import type { Ctx, SqlExecutor } from "@signalbox/sdk";
import { describeCall, executorOf, numberOf, operate, operateOn, originalOf, type SqlTarget, sqlTargets, withoutEffects } from "./contexts";
import type { LookupCall } from "./internals";
import { positioned } from "./segments";
import { describeError, forgetErrors, reviveError } from "./thrown";
import type { Data, Meta, RunInfo } from "./types";
import { engine, revive, type Revivers, send, valueRevivers } from "./wire";

/** The node passes at most four arguments. */
export type Callback = (...args: Data[]) => Data;

/** Names a function of the script by its definition and its index there, and the node's function to which it forwards, if any. */
export interface Reference {
  script: [number, number];
  node: number | undefined;
  arity: number;
}

const minSwept = 64;
const definitions = new Map<number, WeakRef<Definition>>();
let sweepAt = minSwept;
let definitionCount = 0;

/** Lets the node forget the definitions that the script can no longer use. */
function sweep(): void {
  const unused = [...definitions.keys()].filter((id) => definitions.get(id)!.deref() === undefined);
  for (const id of unused) definitions.delete(id);
  sweepAt = Math.max(minSwept, 2 * definitions.size);
  ask(["forget", unused]);
}

/** The numbers of the node's functions, by the functions that forward to them. */
const forwarded = new WeakMap<Callback, number>();

/** Something that the script has described to the node. Both retain its functions while the script can reach it. */
export class Definition {
  readonly id = ++definitionCount;
  readonly functions: Callback[] = [];

  constructor() {
    if (definitions.size >= sweepAt) sweep();
    definitions.set(this.id, new WeakRef(this));
  }

  /** The node calls `callback` instead of `f`, unless that is its own function. */
  refer(f: Callback, callback = f): Reference {
    return { script: [this.id, this.functions.push(callback) - 1], node: forwarded.get(f), arity: f.length };
  }
}

/** What a request of the script applies to. */
interface Scope {
  ctx: Ctx | undefined;
  /** Owns the functions that the node returns. */
  definition?: Definition | undefined;
}

const noScope: Scope = { ctx: undefined };
let scope = noScope;
let depth = 0;

/** What both sides retain until the outermost request ends, so that the node sends it only once. */
interface Retained {
  record?: Data;
  meta?: Meta & { line?: number };
  /** Of an HL7 message. */
  segments?: Data[];
  runs: Map<number, RunInfo>;
  definitions: Definition[];
}

let retained: Retained | undefined;
const retain = (): Retained => (retained ??= { runs: new Map(), definitions: [] });

/** Returns a definition that lasts until the outermost request ends. */
export function temporaryDefinition(): Definition {
  const definition = new Definition();
  retain().definitions.push(definition);
  return definition;
}

/** Sends a request about an HL7 message. It gets the segments only if the node lacks them. */
export function withSegments(segments: Data[], request: (unsent: Data[] | undefined) => Data): Data {
  const isSent = retained?.segments === segments;
  if (retained) delete retained.segments;
  const result = request(isSent ? undefined : segments);
  if (depth > 0) retain().segments = segments;
  return result;
}

/** The property of a RunInfo that has its number in the node. A copy retains it. */
const runNumber = Symbol("run");

/** Returns a list that reports its new elements. */
const reporting = (texts: string[], report: Callback): string[] => Object.defineProperty(texts, "push", {
  value(...added: string[]): number {
    for (const text of added) report(text);
    return Array.prototype.push.apply(texts, added);
  },
});

const contextOf = (isIsolated: boolean): Ctx | undefined => (isIsolated && scope.ctx ? withoutEffects(scope.ctx) : scope.ctx);

function reviveRun({ id, isolated, omit, doubt, transaction, ...fields }: Data): RunInfo {
  const run: RunInfo = {
    ...fields, [runNumber]: id, ctx: contextOf(isolated), omissions: reporting(fields.omissions, omit), doubts: reporting(fields.doubts, doubt),
    ...(transaction && { transaction: new Map(Object.entries(transaction)) }),
  };
  retain().runs.set(id, run);
  return run;
}

function describeExecutor(db: SqlExecutor, definition: () => Definition): object {
  return sqlTargets.get(db) ?? { operate: definition().refer((op, args) => operateOn(db, op, args)) };
}

function describeRun(run: RunInfo & { [runNumber]?: number }): object {
  const id = run[runNumber];
  if (id !== undefined && retained?.runs.get(id) === run) return { id };
  const { ctx, meta, preview, rehearsal, remembers, allowEmpty, resend, overwritesNewer, part, target, mirrors, consumes, markingConnections } = run;
  const transaction = run.transaction && Object.fromEntries(Array.from(run.transaction, ([name, db]) => [name, describeExecutor(db, temporaryDefinition)]));
  const copy = { meta, preview, rehearsal, remembers, allowEmpty, resend, overwritesNewer, part, target, mirrors, consumes, markingConnections };
  return { id, ctx: numberOf(originalOf(ctx)), copy, transaction };
}

function describeLookup(call: LookupCall, definition: Definition): object {
  return { field: call.field, params: call.params, isHeld: call.isHeld, find: definition.refer(call.find), accepts: definition.refer(call.accepts) };
}

/** Converts an argument of a built-in function by its letter in the signature. It completes the scope of the request. */
function describeArgument(kind: string, argument: Data, own: Scope): unknown {
  const definition = (): Definition => (own.definition ??= new Definition());
  switch (kind) {
    case "c":
      if (argument) own.ctx = originalOf(argument);
      return numberOf(own.ctx);
    case "r":
      own.ctx = originalOf(argument.ctx);
      return describeRun(argument);
    case "t": return describeExecutor(argument, definition);
    case "e": return describeError(argument);
    case "l": return { node: forwarded.get(argument?.save) };
    case "k": return describeLookup(argument, definition());
    default: return argument;
  }
}

/** A function of the node. One that a run has created stays bound to that run's context. */
interface NodeFunction {
  id: number;
  signature: string;
  isTemporary: boolean;
  isPure: boolean;
  members?: object;
}

const { evaluate } = engine;

/** Returns a helper that tries the short form first. QuickJS is slow with lists of arguments. */
function helper(id: number, signature: string): Callback {
  const general: Callback = (...args) => ask(["call", id, ...(signature === "*" ? args : args.slice(0, signature.length))]);
  const isBinary = signature !== "v";
  const short: Callback = (a, b) => {
    const result = evaluate(id, a, isBinary ? b : undefined);
    if (result === undefined) return general(a, b);
    return result === 0 ? undefined : result[0];
  };
  if (signature === "v" || signature === "vv") return short;
  return (...args) => (args.length === 2 ? short(args[0], args[1]) : general(...args));
}

function forwarding(id: number, signature: string, bound: Ctx | undefined): Callback {
  return (...args) => {
    const own: Scope = { ctx: bound ?? scope.ctx };
    const request: unknown[] = ["call", id];
    for (let i = 0; i < signature.length; i++) request.push(signature[i] === "v" ? args[i] : describeArgument(signature[i]!, args[i], own));
    return ask(request, own);
  };
}

function reviveFunction({ id, signature, isTemporary, isPure, members }: NodeFunction): Callback {
  const forward = isPure ? helper(id, signature) : forwarding(id, signature, isTemporary ? scope.ctx : undefined);
  forwarded.set(forward, id);
  // The node retains its function as long as the definition exists.
  return Object.assign(Object.defineProperty(forward, "definition", { value: scope.definition }), members);
}

function* reviveBatches({ next, close }: { next: Callback; close: Callback }): Iterable<unknown> {
  try {
    for (let batch = next(); batch !== undefined; batch = next()) yield batch;
  } finally {
    close();
  }
}

const revivers: Revivers = {
  ...valueRevivers,
  record: (record) => (retain().record = record),
  sameRecord: () => retain().record,
  meta: (fields) => (retain().meta = fields),
  line(line: number) {
    const meta = retained!.meta!;
    meta.line = line;
    return meta;
  },
  ctx: contextOf,
  run: reviveRun,
  sameRun: (id: number) => retain().runs.get(id),
  executor: (target: SqlTarget) => executorOf(scope.ctx, target),
  error: reviveError,
  function: reviveFunction,
  batches: reviveBatches,
  segment: ({ element, index, segments = retain().segments }) => positioned(element, (retain().segments = segments), index),
  changed: (step: object) => ({ ...step, start: () => (record: Data) => record }),
};

/** The definition 0, which the node calls for a test's context. */
const ofContext: Callback[] = [() => describeCall(scope.ctx), (op, args) => operate(scope.ctx, op, args)];

const ofExpression = 1;

/** Serves the calls of the node, starting with a message, and returns the one that follows them. */
function serve(message: Data[]): Data[] {
  const { ctx } = scope;
  let owner = 0;
  let functions = ofContext;
  for (let form = message[0]; form !== "return" && form !== "throw"; form = message[0]) {
    const ticket: number = message[1];
    try {
      if (message[5].length > 0) revive(message, revivers);
      if (message[2] !== owner) {
        functions = message[2] === 0 ? ofContext : definitions.get(message[2])!.deref()!.functions;
        owner = message[2];
      }
      const f = functions[message[3]]!;
      const args: Data[] = message[4];
      let result: unknown;
      if (form === "call") {
        result = f(args[0], args[1], args[2], args[3]);
      } else { // a short form has the line, and the record if it is new
        const known = retained!;
        const record: Data = args.length > 1 ? (known.record = args[1]) : known.record;
        const meta = known.meta!;
        meta.line = args[0];
        result = form === ofExpression ? f(record, record, meta) : f(record, meta, ctx, record);
      }
      message = send(["return", ticket, result]);
    } catch (error) {
      message = send(["throw", ticket, describeError(error)]);
    }
  }
  return message;
}

/** Serves the calls that precede the result of a request, starting with a message. */
function awaitResult(message: Data[], own: Scope): Data {
  const outer = scope;
  scope = own;
  depth++;
  try {
    message = serve(message);
    revive(message, revivers);
    if (message[0] === "throw") throw message[1];
    return message[1];
  } finally {
    scope = outer;
    if (--depth === 0) {
      retained = undefined;
      forgetErrors();
    }
  }
}

/** Sends a request, and returns its result. */
export function ask(request: unknown[], own = scope): Data {
  const message = send(request);
  const isPlainResult = depth > 0 && message[0] === "return" && message[2].length === 0;
  return isPlainResult ? message[1] : awaitResult(message, own);
}

/** Has the node build something from the description that `describe` returns. */
export function define(kind: string, describe: (definition: Definition) => unknown[], definition = new Definition()): Data {
  return ask(["define", definition.id, kind, ...describe(definition)], { ctx: scope.ctx, definition });
}
