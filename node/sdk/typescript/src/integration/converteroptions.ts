// The options of the converters.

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

export interface JsonOptions extends Omit<TextOptions, "as"> {
  /** Returns the JSON text instead of the value. */
  as?: "text";
}
