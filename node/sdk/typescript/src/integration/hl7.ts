// Reads and changes HL7 messages. The node gets a whole message only once, and for a field only the segments that matter.
import type { Hl7Message } from "@signalbox/sdk";
import { withSegments } from "./bridge";
import { type Position, position, positioned } from "./segments";
import type { Hl7PatchOptions } from "./targetoptions";
import type { Data, Meta } from "./types";
import { compute, configured, type FieldPath } from "./values";

const positionOf = (from: Data): Position | undefined => from?.[position];

function segmentsOf(from: Data): Data[] | undefined {
  const segments = (positionOf(from) ?? from)?.segments;
  return Array.isArray(segments) ? segments : undefined;
}

/** Runs a function that needs the whole message of an element. */
const withMessage = (name: string, segments: Data[], from: object, argument: unknown): Data =>
  withSegments(segments, (unsent) => compute(name, { ...from, segments: unsent }, argument));

const indexesByMessage = new WeakMap<Data[], Map<string, number[]>>();

function indexesOf(segments: Data[], name: string): number[] {
  const byName = indexesByMessage.get(segments) ?? new Map<string, number[]>();
  if (!byName.has(name)) indexesByMessage.set(segments, byName.set(name, withMessage("hl7Segments", segments, { isMessage: true }, name)));
  return byName.get(name)!;
}

/** The segments with a name. `from` is a message, or an element of an earlier result. */
export function hl7Segments(from: Data, name: string): Data[] {
  const [own, segments] = [positionOf(from), segmentsOf(from)];
  if (segments === undefined) return compute("hl7Segments", { from }, name);
  if (own && Object.hasOwn(segments[own.index], name)) return [from];
  const indexes: number[] = own ? withMessage("hl7Segments", segments, { from: {}, index: own.index }, name) : indexesOf(segments, name);
  return indexes.map((index) => positioned(segments[index], segments, index));
}

/** Returns a message that has only the header, and the segments that a path can name. */
function narrowed(from: Data, path: string): Data {
  const segments = segmentsOf(from);
  if (segments === undefined) return from;
  const name = path.slice(0, 3);
  const found = hl7Segments(path[3] === "[" ? { segments } : from, name);
  return { segments: name === "MSH" || !segments[0]?.MSH ? found : [segments[0], ...found] };
}

/** The only segment with a name, or else an empty message. It rejects the record if there are several. */
export function hl7Segment(from: Data, name: string): Data {
  const found = hl7Segments(from, name);
  return found.length === 1 ? found[0] : compute("hl7Segment", { segments: found }, name);
}

/** Reads a whole field, or a part such as PID-5.1. The occurrence in OBX[2]-5 counts from the start of the message. */
export const hl7Field = (from: Data, path: string, retainsSpaces = false): string | undefined => compute("hl7Field", narrowed(from, path), path, retainsSpaces);

/** Like hl7Field, but retains the repetitions, components, escape sequences and spaces. */
export const hl7Copy = (from: Data, path: string): unknown => compute("hl7Copy", narrowed(from, path), path);

/** Returns the state of an HL7 field. It is absent if its segment is, and nil if it or an enclosing part is "". */
export const hl7State = (from: Data, path: string): Data => compute("hl7State", narrowed(from, path), path);

/**
 * Returns an element for each repetition of a field, such as PID-3 or OBX[2]-5, that is not empty. An element is a copy
 * of `from`, so other fields can be read from it. Its $repetition is the path of its own value, such as PID-3[2].
 */
export function hl7Repetitions(from: Data, field: string): Data[] {
  const elements: Data[] = compute("hl7Repetitions", narrowed(from, field), field);
  return elements.map(({ $repetition }) => ({ ...from, $repetition }));
}

/** Like valuesAt for an HL7 message. */
export function hl7Values(from: Data, path: FieldPath): Data[] {
  const own = positionOf(from);
  return own ? withMessage("hl7Values", own.segments, { from, index: own.index }, path) : compute("hl7Values", { from }, path);
}

/** New values by path; undefined changes nothing. */
type Values = { readonly [path: string]: unknown };

/**
 * Returns the function that builds a target's message. A key of its `values` is a path, or the name of a segment whose
 * occurrences all change. A message from an example gets the run's time, and an empty MSH-10 for the writer to fill.
 */
export const hl7Patch = (options: Hl7PatchOptions = {}): ((record: Data, values: Values, meta: Meta) => Hl7Message) => configured("hl7Patch", options);
