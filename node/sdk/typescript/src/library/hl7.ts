import { host, hostFormat } from "../host";
import { type Data, dataArgs } from "./data";

/** Plain text, or text as it is written in a message: with formatting such as `\H\`, or the HL7 null `""`. */
export type Hl7Text = string | number | null | undefined | { escaped: string };

/** One repetition of a field: a text, or its components, each a text or a list of subcomponents. */
type Hl7Value = Hl7Text | (Hl7Text | Hl7Text[])[];

/** The value of a field. */
export type Hl7Field = Hl7Value | { repeat: Hl7Value[] };

/** The fields of a segment by number, from 1. Empty fields are omitted. */
export type Hl7Fields = { [number: number]: Hl7Field };

/** An object with one key, the segment's name: `{ PID: { 5: ["Doe", "John"] } }`. */
export type Hl7Segment = { [name: string]: Hl7Fields | undefined };

/** An HL7 v2 message. */
export interface Hl7Message {
  segments: Hl7Segment[];
  /** Opaque: how the message was written, from a channel or from `parse`. Without it, the message is sent in the standard form. */
  layout?: string;
}

/** Returns an occurrence of a segment, from 1. It caches nothing, because a service can change any segment between calls. */
function findSegment(segments: Hl7Segment[], name: string, occurrence: number): Hl7Segment | undefined {
  for (let i = 0, left = occurrence, n = segments.length; i < n; i++) if (segments[i]?.[name] && !--left) return segments[i];
  return undefined;
}

/** Reduces a message to its header and the segment of a path, because each call encodes its arguments. */
function narrow(message: Hl7Message | string, path: string): { args: { message: Hl7Message | string; path: string }; fields?: Hl7Fields | undefined } {
  const [, name, occurrence, rest] = /^(\w{3})(?:\[([1-9]\d{0,6})\])?(-.*)$/.exec(path) ?? [];
  if (typeof message === "string" || !Array.isArray(message?.segments) || !name) return { args: { message, path } };
  const found = findSegment(message.segments, name, Number(occurrence ?? 1));
  const segments = name !== "MSH" && message.segments[0]?.MSH ? [message.segments[0]] : [];
  if (!found) return { args: { message: { segments }, path } };
  return { args: { message: { segments: [...segments, found] }, path: name + rest }, fields: found[name] };
}

const maxCachedText = 256 * 1024;
let cached: { text: string; message: Hl7Message } | undefined;

/** Parses a text only once for a loop over its segments. */
function forReading(text: Hl7Message | string, path: string): Hl7Message | string {
  if (typeof text !== "string" || text.length > maxCachedText || String(path)[3] !== "[") return text;
  if (cached?.text !== text) cached = { text, message: host<Hl7Message>("hl7.parse", { text, exact: false }) };
  return cached.message;
}

/** HL7 v2 messages. */
export const hl7 = {
  /** Parses a message. Bytes are decoded as MSH-18 declares, or else in `charset` or UTF-8. `exact: false` omits `layout`. */
  parse: (data: Data, options: { charset?: string; exact?: boolean } = {}): Hl7Message =>
    host<Hl7Message>("hl7.parse", { ...dataArgs(data), ...options }),

  /** Returns the text at a path such as `PID-5.1`, `PID-3[2].1` or `OBX[2]-5`; `""` if there is none. */
  get: (message: Hl7Message | string, path: string): string =>
    host<string>("hl7.get", narrow(forReading(message, path), path).args),

  /** Replaces a field (`PID-5`), repetition (`PID-3[2]`) or component (`PID-5.1`) in place, and returns the message. */
  set(message: Hl7Message | string, path: string, value: Hl7Field): Hl7Message {
    const { args, fields } = narrow(message, path);
    const changed = hostFormat<Hl7Message>("hl7.set", { ...args, value: value ?? "" });
    if (!fields || typeof message === "string") return changed;
    Object.assign(fields, changed.segments[changed.segments.length - 1]?.[path.slice(0, 3)]);
    return message;
  },

  /** Returns the bytes from which the message was parsed, with the changes made since. */
  bytes: (
    message: Hl7Message | string,
    options: {
      /** Names the character set in MSH-18, if that is empty and the message is not ASCII. */
      declareCharset?: boolean;
    } = {},
  ): { base64: string } => ({ base64: host<string>("hl7.bytes", { message, ...options }) }),

  /** Returns the message as text, with every string escaped and a CR after each segment. */
  format: (message: Hl7Message): string => hostFormat<string>("hl7.format", { message }),

  /** Builds the acknowledgement of a message, by default with the code AA. */
  ack: (
    message: Hl7Message | string,
    options: { code?: "AA" | "AE" | "AR" | "CA" | "CE" | "CR"; text?: string } = {},
  ): Hl7Message => host<Hl7Message>("hl7.ack", { message: narrow(message, "MSH-1").args.message, ...options }),
};
