/** Converters for dates and times. */
import { csv, date, ServiceError } from "@signalbox/sdk";
import { cached, type Converter, converter, type FieldOptions, Unconvertible } from "./convertfield";
import { millisOf, type Timestamp, timestampAt, zoneOf } from "./convertzone";
import { Invalid } from "./errors";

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

type Reader = (word: string) => Timestamp | undefined;

const midnight = "00:00:00";
const withoutZeros = (fraction?: string): string => (fraction ? fraction.replace(/0+$/, "") : "");

function unlessMalformed<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (ServiceError.is(error, "csv.value", "date.text", "date.range")) return undefined;
    throw error;
  }
}

/** Reads a day by the rules of a CSV channel. */
const dayReader = cached((dateFormat: string) => cached((word: string): string | undefined => {
  if (word.includes('"') || word.includes(":")) return undefined;
  const day = unlessMalformed(() => csv.rows(`"${word}"`, { delimiter: ",", quote: '"', types: ["date"], ...(dateFormat && { dateFormat }) })[0]?.[0]);
  return typeof day === "string" && day >= "0001" ? day : undefined;
}));

const clockPattern = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:[.,](\d{1,9}))?)?(?:\s?([AP])M)? ?(?:(Z|UTC|GMT)|([-+](?:0\d|1[0-5]))(?::?([0-5]\d))?)?$/i;

function withClock(day: string | undefined, word: string): Timestamp | undefined {
  if (day === undefined) return undefined;
  const parts = clockPattern.exec(word);
  if (!parts) return undefined;
  let hour = parts[1]!;
  if (parts[5]) {
    if (+hour < 1 || +hour > 12) return undefined;
    hour = String((+hour % 12) + (parts[5].toUpperCase() === "P" ? 12 : 0));
  }
  return {
    day, clock: (hour.length < 2 ? "0" : "") + hour + ":" + parts[2] + ":" + (parts[3] ?? "00"),
    fraction: withoutZeros(parts[4]), offset: parts[6] ? "Z" : parts[7] ? `${parts[7]}:${parts[8] ?? "00"}` : "",
  };
}

/** Reads a day in the given format, and an optional time in any common notation. */
function dayAndClock(dateFormat: string): Reader {
  const dayOf = dayReader(dateFormat);
  return (word) => {
    if (word[13] === ":" && word[11] !== " " && (word[10] === "T" || (word[10] === " " && word[9]! >= "0"))) return withClock(dayOf(word.slice(0, 10)), word.slice(11));
    const parts = word.length > 10 && word.length < 80 ? /^(.+?)(?:(?:T|,? +)(\d\d?:.*)|(Z|[-+]\d\d:\d\d))$/i.exec(word) : null;
    return parts ? withClock(dayOf(parts[1]!), parts[2] ?? midnight + parts[3]) : withClock(dayOf(word), midnight);
  };
}

/** Reads ISO 8601. */
export const readPlain = dayAndClock("");

function readHl7(word: string): Timestamp | undefined {
  const parts = /^(\d{4})(\d\d)(\d\d)(?:(\d\d)(?:(\d\d)(\d\d(?:\.\d+)?)?)?)?([-+]\d{4})?$/.exec(word);
  if (!parts) return undefined;
  return readPlain(`${parts[1]}-${parts[2]}-${parts[3]}T${parts[4] ?? "00"}:${parts[5] ?? "00"}:${parts[6] ?? "00"}${parts[7] ?? ""}`);
}

const unixTime = (pattern: RegExp): Reader => (word) => {
  const parts = pattern.exec(word);
  return parts ? timestampAt(Number(parts[1]) * 1000, withoutZeros(parts[2]), "Z") : undefined;
};

const lettersOf = (pattern: string): string => pattern.replace(/'[^']*'/g, "");
const hasOffset = (pattern: string): boolean => /^rfc|[XxV]/.test(lettersOf(pattern));

const byPattern = (pattern: string): Reader => (word) => {
  const parsed = unlessMalformed(() => date.parse(word, pattern));
  return parsed === undefined ? undefined : readPlain(hasOffset(pattern) ? parsed : parsed.slice(0, -1));
};

function readerOf(pattern: string): Reader {
  if (pattern === "" || pattern === "auto") return readPlain;
  if (pattern === "hl7") return readHl7;
  if (pattern === "unix") return unixTime(/^(\d{1,11})(?:\.(\d{1,9}))?$/);
  if (pattern === "unix_ms") return unixTime(/^(\d{1,11})(\d{3})$/);
  const day = pattern.replace(/ HH?:mm(:ss)?$/, "");
  return /^(?=.*d)(?=.*m)(?=.*y)[dmy .,/-]+$/i.test(day) ? dayAndClock(day) : byPattern(pattern);
}

const readMailDate = byPattern("rfc1123");

function timestampConverter(label: string, options: DateOptions, expected: string, write: (time: Timestamp) => string): Converter {
  const read = readerOf(options.read ?? "");
  return converter(label, options, (word, original) => {
    const time = (original === undefined ? undefined : read(word)) ?? readPlain(word) ?? (word[3] === "," ? readMailDate(word) : undefined);
    if (!time) throw new Unconvertible(`is not ${expected} in the format ${options.read ?? "ISO 8601"}`);
    return write(time);
  });
}

function clockText({ clock, fraction }: Timestamp, options: DateOptions): string {
  if (!fraction) return clock;
  const digits = withoutZeros(fraction.slice(0, options.truncate));
  if (digits.length > (options.scale ?? 9)) throw new Unconvertible(`has more than ${options.scale} decimal places of a second; set the field's option round to ${options.scale}`);
  return digits ? `${clock}.${digits}` : clock;
}

/** Reads a date. A time other than midnight is invalid. */
export function toDate(label: string, options: DateOptions = {}): Converter {
  return cached(timestampConverter(label, options, "a date", ({ day, clock, fraction }) => {
    if (clock !== midnight || fraction) throw new Unconvertible("has a time, which a date cannot store; remove it with the function date_part");
    return options.write ? date.format(day, options.write) : day;
  }));
}

/** Reads a time of day without a UTC offset. */
export function toTime(label: string, options: DateOptions = {}): Converter {
  const isCompact = /^(hl7|HHmm(ss)?)$/.test(options.read ?? "");
  return converter(label, options, (word) => {
    const time = withClock("2000-01-01", isCompact ? word.replace(/^(\d\d)(\d\d)/, "$1:$2:").replace(/:$/, "") : word);
    if (!time || time.offset) throw new Unconvertible("is not a time such as 14:30:00");
    const clock = clockText(time, options);
    return options.write ? date.format(`${time.day}T${clock}Z`, options.write) : clock;
  });
}

const ordinaryTimestamp = /^[\d./-]{10}[T ](?:[01]\d|2[0-3]):[0-5]\d(?::[0-5]\d(?:Z|[-+]\d\d:\d\d)?)?$/;

/** Converts the first and last second of a day. If both retain their time and offset, its other times are only copied. */
function oncePerDay(general: Converter): Converter {
  const surroundings = cached((dayAndOffset: string): [string, string] | null => {
    try {
      const [first, last] = [midnight, "23:59:59"].map((clock) => general(dayAndOffset.slice(0, 11) + clock + dayAndOffset.slice(11)));
      const around: [string, string] = [first.slice(0, 11), first.slice(19)];
      return first === around.join(midnight) && last === around.join("23:59:59") ? around : null;
    } catch (error) {
      if (error instanceof Invalid) return null;
      throw error;
    }
  });
  return (value) => {
    if (typeof value !== "string" || !ordinaryTimestamp.test(value)) return general(value);
    const around = surroundings(value.length > 19 ? value.slice(0, 11) + value.slice(19) : value.slice(0, 11));
    return around ? around[0] + (value.length < 19 ? value.slice(11) + ":00" : value.slice(11, 19)) + around[1] : general(value);
  };
}

/** Reads a date and time. The result is in RFC 3339, unless `localZone` or `write` is set. */
export function toDateTime(label: string, options: DateOptions = {}): Converter {
  const { localZone, write, min, max } = options;
  const source = zoneOf(options.zone ?? "UTC");
  const target = localZone && !hasOffset(write ?? "") ? zoneOf(localZone) : undefined;
  const general = timestampConverter(label, options, "a date and time", (given) => {
    if (target) {
      const time = !given.offset && target === source ? given : target.local(source.instant(given));
      if (options.unique && time !== given && millisOf(target.instant(time)) !== millisOf(source.instant(given))) {
        throw new Unconvertible(`has the same local time as an earlier instant, because the clocks in ${localZone} go back; a key needs a column with a UTC offset, or the zone UTC`);
      }
      const local = time.day + " " + clockText(time, options);
      return write ? date.format(local, write) : local;
    }
    const time = source.instant(given);
    if (min && max && (millisOf(time) < Date.parse(min) || millisOf(time) > Date.parse(max))) throw new Unconvertible(`is not between ${min} and ${max}`);
    const instant = time.day + "T" + clockText(time, options) + time.offset;
    return write ? date.format(instant, write, localZone) : instant;
  });
  return write ? general : oncePerDay(general);
}
