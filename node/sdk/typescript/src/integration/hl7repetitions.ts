// Reads the repetitions of an HL7 field as a list.
import { hl7Field, hl7Segment, hl7Segments, messageOf } from "./hl7segments";
import type { Data } from "./types";

/**
 * Returns an element for each repetition of a field, such as PID-3 or OBX[2]-5, that is not empty. An element is a copy
 * of `from`, so other fields can be read from it. Its $repetition is the path of its own value, such as PID-3[2].
 */
export function hl7Repetitions(from: Data, field: string): Data[] {
  const [, name = "", occurrence, number = ""] = /^(\w{3})(?:\[(\d+)\])?-(\d+)$/.exec(field) ?? [];
  const segment = occurrence ? hl7Segments(messageOf(from), name)[Number(occurrence) - 1] : hl7Segment(from, name);
  const repetitions: unknown = segment?.[name]?.[number]?.repeat;
  const paths = Array.from({ length: Array.isArray(repetitions) ? repetitions.length : 1 }, (_, i) => `${field}[${i + 1}]`);
  return paths.filter((path) => hl7Field(from, path)).map(($repetition) => ({ ...from, $repetition }));
}
