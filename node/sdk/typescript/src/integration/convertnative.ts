/** Calls the node's conversions, comparisons and arithmetic, which are in the Go package runtime/pipeline/convert. */
import { shown } from "./confidential";
import { excerpt, isStructure, textOf } from "./convertpaths";
import { Invalid } from "./errors";
import type { Data } from "./types";

type NodeFunction = (...args: unknown[]) => Data;

interface Engine {
  __signalbox: {
    conversions: {
      bind: (spec: string, arity: number, general: NodeFunction) => NodeFunction;
      call: (spec: string, args: string) => Outcome;
    };
  };
}

/** How each part of a reason is shown. */
const roles = { wording: (part: string): string => part, content: shown, excerpt };

interface Outcome {
  value?: Data;
  rejection?: [role: keyof typeof roles, part: string][];
  syntax?: string;
}

interface Settings {
  /** The name of the field, for rejections. */
  label?: string;
  options?: object;
  /** Accepts a BIT column of MySQL. */
  bits?: boolean;
  /** The result if the first two arguments are the same object, which then need not be a single value. */
  ifSame?: boolean | undefined;
  /** Returns the function that gets rejected arguments instead, if any. */
  fallback?: () => NodeFunction | undefined;
}

/** The arity of a function that reads all its arguments. */
export const variadic = 0xffff;

const base64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Reads a BIT column of MySQL, which arrives as up to 8 bytes, as an unsigned integer. */
function bitsOf({ base64 }: Data): string | undefined {
  const digits = typeof base64 === "string" ? /^([\dA-Za-z+/]{2,11})=*$/.exec(base64)?.[1] : undefined;
  if (digits === undefined) return undefined;
  const bits = Array.from(digits).reduce((sum, digit) => sum * 64n + BigInt(base64Digits.indexOf(digit)), 0n);
  return String(bits >> BigInt((digits.length * 6) % 8));
}

/** Distinguishes text from the text of a number or a boolean. */
const encode = (value: Data): unknown => (typeof value === "string" || value === undefined || value === null ? value : [value.toString()]);

/** Returns a function of the node that reads its first `arity` arguments. Each must be a single value. */
export function nodeFunction(name: string, arity: number, { label, options, bits = false, ifSame, fallback }: Settings = {}): NodeFunction {
  const { bind, call } = (globalThis as unknown as Engine).__signalbox.conversions;
  const spec = JSON.stringify({ name, options });
  const single = (value: unknown): unknown => (isStructure(value) ? (bits ? bitsOf(value) : undefined) ?? textOf(value, label ?? "") : value);
  const bound: NodeFunction = bind(spec, arity, (...all) => {
    const args = all.slice(0, arity);
    if (ifSame !== undefined && args[0] === args[1]) return ifSame;
    if (args.some(isStructure)) return bound(...args.map(single));
    const { value, rejection, syntax } = call(spec, JSON.stringify(args.map(encode)));
    if (syntax !== undefined) throw new SyntaxError(syntax);
    if (rejection === undefined) return value;
    const other = fallback?.();
    if (other) return other(...args);
    const reason = rejection.map(([role, part]) => roles[role](part)).join("");
    throw new Invalid(label === undefined ? reason : `${label}: ${reason}`);
  });
  return bound;
}
