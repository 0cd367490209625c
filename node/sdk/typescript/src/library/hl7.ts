import { host } from "../host";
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
}

/** Omits the segments that a call does not read, because each call encodes its arguments. */
function only(message: Hl7Message | string, name: string): Hl7Message | string {
  if (typeof message === "string" || !Array.isArray(message?.segments)) return message;
  return { segments: message.segments.filter((segment) => segment?.MSH || segment?.[name]) };
}

/** HL7 v2 messages. */
export const hl7 = {
  /** Parses a message. Bytes are decoded as MSH-18 declares, or else in `charset` or UTF-8. */
  parse: (data: Data, options: { charset?: string } = {}): Hl7Message =>
    host<Hl7Message>("hl7.parse", { ...dataArgs(data), ...options }),

  /** Returns the text at a path such as `PID-5.1`, `PID-3[2].1` or `OBX[2]-5`; `""` if there is none. */
  get: (message: Hl7Message | string, path: string): string =>
    host<string>("hl7.get", { message: only(message, String(path).slice(0, 3)), path }),

  /** Returns the message as text, with every string escaped and a CR after each segment. */
  format: (message: Hl7Message): string => host<string>("hl7.format", { message }),

  /** Builds the acknowledgement of a message, by default with the code AA. */
  ack: (
    message: Hl7Message | string,
    options: { code?: "AA" | "AE" | "AR" | "CA" | "CE" | "CR"; text?: string } = {},
  ): Hl7Message => host<Hl7Message>("hl7.ack", { message: only(message, "MSH"), ...options }),
};
