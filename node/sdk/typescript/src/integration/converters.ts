/** Converters for the types of fields. Each retains a value or throws Invalid. Numbers and dates are text in plain notation. */
import { json } from "@signalbox/sdk";
import { nodeFunction } from "./convertnative";
import { isLongNumber, isNil, text } from "./convertpaths";
import { hasPoint } from "./decimalpoint";
import { pure } from "./formula";
import type { Data } from "./types";

/** Converts a source's value to what the target stores. Create it once per field. */
export type Converter = (value: unknown) => Data;

/** The options of every converter. */
export interface FieldOptions {
  /** Replaces an empty value; in plain notation. */
  default?: string;
  required?: boolean;
  /** An empty value becomes null instead of undefined. */
  nullable?: boolean;
  /** Limits of the result's text, in characters and in bytes of UTF-8. */
  maxLength?: number;
  maxBytes?: number;
  /** A string is not trimmed, and "" is not an empty value. */
  exact?: boolean;
}

export interface TextOptions extends FieldOptions {
  /** The accepted values, which match in any case. */
  values?: readonly string[];
  /** set is a list of `values` with commas. affinity is a SQLite column that converts numeric text to a number. */
  kind?: "uuid" | "bits" | "set" | "affinity";
  /** A number that resembles text with a thousands separator, such as 1.125, stays a number. */
  as?: "number";
}

export interface BooleanOptions extends FieldOptions {
  /** Returns 1 and 0, or "true" and "false". */
  as?: "number" | "text";
}

export interface NumberOptions extends FieldOptions {
  /** The source's decimal mark; plain notation by default. unknown is plain notation in which 1.250 needs an input that confirms the point. */
  decimal?: "comma" | "point" | "unknown";
  /** The value may be an identifier, so a leading zero, a plus sign, a space and an exponent are invalid. */
  guessed?: boolean;
  round?: number;
  /** The maximum number of decimal places. */
  scale?: number;
  /** Whether the target adds trailing zeros up to `scale`, or removes them. reject is trim for text such as version 1.10. */
  zeros?: "pad" | "trim" | "reject";
  min?: string;
  max?: string;
  /** The significant digits of a floating-point target: up to 7 for 32 bits, and more for 64 bits. */
  digits?: number;
  /** 64-bit integers are exempt from `digits`. */
  int64?: boolean;
  /** Returns a JSON number, or text with a decimal comma. */
  as?: "number" | "comma";
}

export interface DateOptions extends FieldOptions {
  /** The source's date pattern, or hl7, unix or unix_ms. ISO 8601 is always accepted. */
  read?: string;
  /** The zone of source times without a UTC offset; UTC by default. */
  zone?: string;
  /** The target stores the local time in this zone, without an offset. */
  localZone?: string;
  /** The value is a key, so the second instant with the same local time is invalid. */
  unique?: boolean;
  /** The target's pattern. */
  write?: string;
  /** The maximum number of decimal places of a second. */
  scale?: number;
  /** Removes the decimal places beyond this number. */
  truncate?: number;
  /** The target's range, in RFC 3339. */
  min?: string;
  max?: string;
}

/** Trims text, and checks the target's limits. */
export const toText = (label: string, options: TextOptions = {}): Converter => nodeFunction("toText", 1, { label, options });

/** Reads true, yes, y, t, on, 1 and their opposites. */
export const toBoolean = (label: string, options: BooleanOptions = {}): Converter => nodeFunction("toBoolean", 1, { label, options, bits: true });

function numberConverter(name: string, label: string, options: NumberOptions): Converter {
  const settings = { label, options, bits: true };
  if (options.decimal !== "unknown") return nodeFunction(name, 1, settings);
  let plain: Converter | undefined;
  const withPoint = (): Converter => (plain ??= nodeFunction(name, 1, { ...settings, options: { ...options, decimal: undefined } }));
  return nodeFunction(name, 1, { ...settings, fallback: () => (hasPoint() ? withPoint() : undefined) });
}

/** Reads a number, and rejects it if the target would change its value. */
export const toDecimal = (label: string, options: NumberOptions = {}): Converter => numberConverter("toDecimal", label, options);

/** Like toDecimal, and rejects a fraction. */
export const toInteger = (label: string, options: NumberOptions = {}): Converter => numberConverter("toInteger", label, options);

/** Reads a date. A time other than midnight is invalid. */
export const toDate = (label: string, options: DateOptions = {}): Converter => nodeFunction("toDate", 1, { label, options });

/** Reads a time of day without a UTC offset. */
export const toTime = (label: string, options: DateOptions = {}): Converter => nodeFunction("toTime", 1, { label, options });

/** Reads a date and time. The result is in RFC 3339, unless `localZone` or `write` is set. */
export const toDateTime = (label: string, options: DateOptions = {}): Converter => nodeFunction("toDateTime", 1, { label, options });

/** Writes a JSON number, or with `isPlain` also text in plain notation, with a decimal comma. Other values are unchanged. */
export const withComma = pure((value: unknown, isPlain = false): unknown =>
  (isPlain || typeof value === "number" || isLongNumber(value) ? text(value)?.replace(".", ",") : value));

export interface JsonOptions extends Omit<TextOptions, "as"> {
  /** Returns the JSON text instead of the value. */
  as?: "text";
}

function embedded(word: string): unknown {
  try {
    return /^\s*[[{]/.test(word) ? json.parse(word) : word;
  } catch (error) {
    if (error instanceof SyntaxError) return word;
    throw error;
  }
}

/** Accepts any value. Text that is a JSON object or array is parsed, and other text is a JSON string. */
export function toJson(label: string, { default: fallback, ...options }: JsonOptions = {}): Converter {
  const { as, ...textOptions } = options;
  const asText = toText(label, textOptions);
  return pure((value: unknown) => {
    const given = (typeof value === "string" ? value.trim() || undefined : isNil(value) ? undefined : value) ?? fallback;
    if (given === undefined) return asText(given);
    const result = typeof given === "string" ? embedded(given) : given;
    return as ? asText(JSON.stringify(result)) : result;
  });
}
