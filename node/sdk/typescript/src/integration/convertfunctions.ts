/** The functions of computed values. Numbers and dates are text in plain notation. */
import type { Ctx } from "@signalbox/sdk";
import { cached } from "./cached";
import { shown } from "./confidential";
import { nodeFunction, variadic } from "./convertnative";
import { excerpt, isEmpty, text } from "./convertpaths";
import { Invalid } from "./errors";
import { pure } from "./formula";
import type { Data } from "./types";

type Plain = string | undefined;
type Arithmetic = (...values: Plain[]) => Plain;
type Shift = (value: Plain, amount: Plain) => Plain;

const isFilled = (value: Plain): value is string => value !== undefined;
const untrimmed = (value: unknown): string => (typeof value === "string" ? value : (text(value) ?? ""));

/** Like text, but retains the spaces around a value that is not blank. */
function spaced(value: unknown): Plain {
  const word = text(value);
  if (word === undefined) return undefined;
  const whole: unknown = typeof value === "string" ? value : (value as Data)["#text"];
  return typeof whole === "string" ? whole : word;
}

const signedNumber = /^[-+][\d.,]*\d$/;

function size(value: Plain, what: string): number {
  const number = Number(value);
  if (!(number >= 0 && number <= 1000)) throw new Invalid(`${what} is ${shown(String(value ?? "empty"))}; expected 0 to 1000`);
  return number;
}

/** The index of a position that counts from 1, or from the end if it is negative. */
function indexOf(position: Plain, name: string): number {
  const number = Number(position);
  if (!number) throw new Invalid(`${name}: the position is ${shown(String(position ?? "empty"))}; the first is 1, and the last is -1`);
  return number > 0 ? number - 1 : number;
}

/** A list can have more elements than a call has arguments, so they are combined in pairs. */
function aggregate<T extends Plain>(name: string, initial: T): (values: Plain[]) => T | string {
  const combine = nodeFunction(name, 2);
  return (values) => values.reduce<T | string>(combine, initial);
}

const formatDate: (zone: string, value: Plain, pattern: unknown) => Plain = nodeFunction("formatDate", 3);

/** Returns the functions that build a text from those that `read` returns. */
const textFunctions = (read: (value: unknown) => Plain) => ({
  join: (separator: unknown, ...values: unknown[]): Plain => values.map(read).filter(isFilled).join(untrimmed(separator)) || undefined,
  prefix: (prefix: unknown, value: unknown): Plain => read(value) && untrimmed(prefix) + read(value),
  upper: (value: unknown): Plain => read(value)?.toUpperCase(),
  lower: (value: unknown): Plain => read(value)?.toLowerCase(),
  length: (value: unknown): string => String(Array.from(read(value) ?? "").length),
  replace: (value: unknown, old: unknown, replacement?: unknown): Plain =>
    (untrimmed(old) ? read(value)?.split(untrimmed(old)).join(untrimmed(replacement)) : read(value)) || undefined,
  pad(value: unknown, length: Plain, filler?: unknown): Plain {
    const word = read(value);
    const [character = "0"] = untrimmed(filler);
    if (word === undefined) return undefined;
    const padding = character.repeat(Math.max(size(length, "pad: the length") - Array.from(word).length, 0));
    return character === "0" && word < "0" && signedNumber.test(word) ? word[0] + padding + word.slice(1) : padding + word;
  },
});

/** The text functions of {@link fn}, for arguments whose spaces count. */
export const verbatim = textFunctions(spaced);

/** An empty operand gives an empty result, except that join, first and the functions of lists ignore it. */
export const fn = {
  add: nodeFunction("add", variadic) as Arithmetic,
  subtract: nodeFunction("subtract", variadic) as Arithmetic,
  multiply: nodeFunction("multiply", variadic) as Arithmetic,
  divide: nodeFunction("divide", 3) as (a: Plain, b: Plain, places: Plain) => Plain,
  round: nodeFunction("round", 2) as (value: Plain, places: Plain) => Plain,
  abs: nodeFunction("abs", 1) as (value: Plain) => Plain,

  ...textFunctions(text),
  substring: (value: unknown, start: Plain, length?: Plain): Plain =>
    Array.from(spaced(value) ?? "").slice(indexOf(start, "substring")).slice(0, Number(length ?? Infinity)).join("") || undefined,
  split(value: unknown, separator: unknown, position: Plain): Plain {
    const whole = spaced(value);
    if (whole === undefined) return undefined;
    const mark = untrimmed(separator);
    // Spaces around words are no empty pieces.
    const pieces = mark === "" || mark === " " ? whole.trim().split(mark || /\s+/) : whole.split(mark);
    return text(pieces.at(indexOf(position, "split")));
  },
  first: (...values: unknown[]): Data => values.find((value) => !isEmpty(value)),

  addMonths: nodeFunction("addMonths", 2) as Shift,
  addDays: nodeFunction("addDays", 2) as Shift,
  addHours: nodeFunction("addHours", 2) as Shift,
  addMinutes: nodeFunction("addMinutes", 2) as Shift,
  daysBetween: nodeFunction("daysBetween", 2) as (from: Plain, to: Plain) => Plain,
  datePart: (zone: string, value: Plain): Plain => formatDate(zone, value, "yyyy-MM-dd"),
  formatDate,

  sum: aggregate("sum", "0"),
  min: aggregate("min", undefined),
  max: aggregate("max", undefined),
  count: (values: unknown[]): string => String(values.filter((value) => !isEmpty(value)).length),
};

for (const f of [...Object.values(fn), ...Object.values(verbatim)]) pure(f);

/** Like fn.join or verbatim.join, for the texts of all elements of a list. There can be more of them than a call has arguments. */
export const joinList = (separator: unknown, elements: unknown[][], isVerbatim = false): Plain =>
  elements.flat().map(isVerbatim ? spaced : text).filter(isFilled).join(untrimmed(separator)) || undefined;

type Dictionaries = Pick<Ctx, "dictionary">;

/** Returns a function that translates a code, and rejects an unknown one. Each call of the service has its own cache. */
export function dictionary(name: string, from: string, to: string): (ctx: Dictionaries, value: unknown) => Plain {
  let owner: Dictionaries | undefined;
  let translate: (code: string) => string | false;
  return (ctx, value) => {
    const word = text(value);
    if (word === undefined) return undefined;
    if (ctx !== owner) {
      owner = ctx;
      translate = cached((code: string) => ctx.dictionary(name).translate({ from, to, code, default: false as const }));
    }
    const found = translate(word);
    if (found === false) throw new Invalid(`the dictionary ${name} has no ${to} code for ${excerpt(word)} in ${from}`);
    return found;
  };
}
