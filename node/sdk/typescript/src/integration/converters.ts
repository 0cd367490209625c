// Converters for the types of fields. Each retains a value or throws Invalid. Numbers and dates are text in plain notation.
import type { BooleanOptions, DateOptions, JsonOptions, NumberOptions, TextOptions } from "./converteroptions";
import type { Data } from "./types";
import { compute, configured } from "./values";

/** Converts a source's value to what the target stores. Create it once per field. */
export type Converter = (value: unknown) => Data;

/** Trims text, and checks the target's limits. */
export const toText = (label: string, options: TextOptions = {}): Converter => configured("converter", "toText", label, options);

/** Reads true, yes, y, t, on, 1 and their opposites. */
export const toBoolean = (label: string, options: BooleanOptions = {}): Converter => configured("converter", "toBoolean", label, options);

/** Reads a number, and rejects it if the target would change its value. */
export const toDecimal = (label: string, options: NumberOptions = {}): Converter => configured("converter", "toDecimal", label, options);

/** Like toDecimal, and rejects a fraction. */
export const toInteger = (label: string, options: NumberOptions = {}): Converter => configured("converter", "toInteger", label, options);

/** Reads a date. A time other than midnight is invalid. */
export const toDate = (label: string, options: DateOptions = {}): Converter => configured("converter", "toDate", label, options);

/** Reads a time of day without a UTC offset. */
export const toTime = (label: string, options: DateOptions = {}): Converter => configured("converter", "toTime", label, options);

/** Reads a date and time. The result is in RFC 3339, unless `localZone` or `write` is set. */
export const toDateTime = (label: string, options: DateOptions = {}): Converter => configured("converter", "toDateTime", label, options);

/** Accepts any value. Text that is a JSON object or array is parsed, and other text is a JSON string. */
export const toJson = (label: string, options: JsonOptions = {}): Converter => configured("converter", "toJson", label, options);

/** Writes a JSON number, or with `isPlain` also text in plain notation, with a decimal comma. Other values are unchanged. */
export const withComma = (value: unknown, isPlain = false): unknown => compute("withComma", value, isPlain);
