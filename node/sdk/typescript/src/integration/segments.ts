// The elements of HL7 messages: copies of segments that know their message.
import type { Data } from "./types";

/** The property of an element that has its place. A copy retains it, and JSON omits it. */
export const position = Symbol("position");

export interface Position {
  segments: Data[];
  index: number;
}

export const positioned = (segment: Data, segments: Data[], index: number): Data => ({ ...segment, [position]: { segments, index } });
