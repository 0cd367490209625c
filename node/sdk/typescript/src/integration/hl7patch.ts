// Changes fields and segments of an HL7 message, and leaves everything else as it was written.
import type { Hl7Message } from "@signalbox/sdk";
import { Invalid } from "./errors";
import { hl7Field, hl7Segment, hl7Segments, messageOf } from "./hl7segments";
import type { Data, Meta } from "./types";

/** What does not depend on the record. */
export interface Hl7PatchOptions {
  /** The starting message, instead of the record. */
  example?: Hl7Message;
  /** The names of the segments to remove. */
  drop?: readonly string[];
  /** Fields to empty, in every occurrence and repetition that their path does not exclude. */
  clear?: readonly string[];
}

/** New values by path; undefined changes nothing. */
type Values = { readonly [path: string]: unknown };

/** A path such as OBX[2]-5[1].3.1. Omitted numbers are 0. */
interface Place {
  name: string;
  occurrence: number;
  field: number;
  /** The repetition, component and subcomponent. */
  parts: [number, number, number];
}

/** The property of a result that has its starting message, for the preview. JSON omits it. */
export const origin = Symbol("origin");

/** The property of a result whose changes cannot conflict with its character set. JSON omits it. */
export const encodable = Symbol("encodable");

/** Ends a layout whose segments were changed without being reordered. */
const inPlace = ".";

const unusualCharacter = /[^ -~]/;

const places = new Map<string, Place>();

/** The generator has validated the path. */
function placeOf(path: string): Place {
  let place = places.get(path);
  if (place) return place;
  const [, name, ...numbers] = /^(\w{3})(?:\[(\d+)\])?-(\d+)(?:\[(\d+)\])?(?:\.(\d+))?(?:\.(\d+))?$/.exec(path)!;
  const [occurrence = 0, field = 0, repetition = 0, component = 0, subcomponent = 0] = numbers.map((text) => Number(text ?? 0));
  place = { name: name!, occurrence, field, parts: [repetition, component, subcomponent] };
  places.set(path, place);
  return place;
}

/** Returns the repetitions (level 0), components or subcomponents of a value. */
function partsOf(value: Data, level: number): Data[] {
  const parts = level === 0 ? value?.repeat : value;
  return Array.isArray(parts) ? parts : [value];
}

function valueAt(field: Data, [repetition, component, subcomponent]: Place["parts"]): Data {
  let value = repetition + component > 0 ? partsOf(field, 0)[(repetition || 1) - 1] : field;
  if (component > 0) value = partsOf(value, 1)[component - 1];
  return subcomponent > 0 ? partsOf(value, 2)[subcomponent - 1] : value;
}

/** Returns a copy of a field with another value in one of its parts. */
function withValue(old: Data, numbers: Place["parts"], value: Data, level = 0): Data {
  if (!numbers[level] && !numbers[level + 1] && !numbers[level + 2]) return value;
  const parts = [...partsOf(old, level)];
  const index = (numbers[level] || 1) - 1;
  while (parts.length < index) parts.push("");
  parts[index] = withValue(parts[index], numbers, value, level + 1);
  if (level > 0) return Array.from(parts, (part) => part ?? "");
  return parts.length === 1 ? parts[0] : { repeat: Array.from(parts, (part) => part ?? "") };
}

/** Rejects a copied field that has more levels than its destination. */
function checkDepth(path: string, { parts }: Place, value: Data): void {
  if (typeof value !== "object") return;
  const [repetition, component, subcomponent] = parts;
  if (Array.isArray(value?.repeat) && repetition + component > 0) throw new Invalid(`${path}: the copied field has repetitions, which do not fit there; copy one of them, such as PID-3[1]`);
  if (Array.isArray(value) && (subcomponent > 0 || (component > 0 && value.some(Array.isArray)))) {
    throw new Invalid(`${path}: the copied field has components, which do not fit there; copy one of them, such as PID-5.1`);
  }
}

/** Emptying an absent value adds no delimiters. */
function withField(segment: Data, place: Place, value: Data): Data {
  const { name, field, parts } = place;
  const old = segment[name][field];
  if (value === "" && (valueAt(old, parts) ?? "") === "") return segment;
  return { [name]: { ...segment[name], [field]: withValue(old, parts, value) } };
}

function withPath(segment: Data, path: string, value: Data): Data {
  const place = placeOf(path);
  checkDepth(path, place, value);
  return withField(segment, place, value);
}

function withValues(segment: Data, values: Values): Data {
  let changed = segment;
  for (const path in values) if (values[path] !== undefined) changed = withPath(changed, path, values[path]);
  return changed;
}

/** Returns the indexes of the segments with a name, or of one occurrence. */
function indexesOf(segments: Data[], name: string, occurrence = 0): number[] {
  const found: number[] = [];
  for (let i = 0, n = segments.length; i < n; i++) if (segments[i][name]) found.push(i);
  return occurrence === 0 ? found : found.slice(occurrence - 1, occurrence);
}

function clearField(segments: Data[], place: Place): void {
  const { name, occurrence, field, parts: [repetition, component, subcomponent] } = place;
  for (const i of indexesOf(segments, name, occurrence)) {
    const count = repetition === 0 && component > 0 ? partsOf(segments[i][name][field], 0).length : 0;
    if (count === 0) segments[i] = withField(segments[i], place, "");
    for (let n = 1; n <= count; n++) segments[i] = withField(segments[i], { ...place, parts: [n, component, subcomponent] }, "");
  }
}

/** Returns the path that changes a field in all occurrences of its segment. */
const inEach = (path: string): string => `${placeOf(path).name}[].${path.replace(/^(\w{3})\[\d+\]/, "$1")}`;

/** A missing Z segment is appended. Any other has a fixed place, which only the message's structure defines. */
function setField(segments: Data[], path: string, value: unknown): void {
  const { name, occurrence } = placeOf(path);
  const found = indexesOf(segments, name, occurrence);
  if (found.length > 1) throw new Invalid(`${path}: the message has ${found.length} ${name} segments; change ${inEach(path)} for all of them, or name one, such as ${name}[1]`);
  if (found.length === 0 && value === "") return;
  if (found.length === 0 && (name[0] !== "Z" || occurrence > 1)) throw new Invalid(`${path}: the message has no such segment; to change it only where it occurs, use ${inEach(path)}`);
  const index = found[0] ?? segments.push({ [name]: {} }) - 1;
  segments[index] = withPath(segments[index], path, value);
}

/** Changes each occurrence of a segment: with the same values, or with its own from a list. */
function setEach(segments: Data[], name: string, values: Values | Values[]): void {
  for (const [n, i] of indexesOf(segments, name).entries()) segments[i] = withValues(segments[i], Array.isArray(values) ? values[n] ?? {} : values);
}

/** Replaces the occurrences of a segment of the example with one copy of the first for each element. */
function repeatSegment(segments: Data[], name: string, rows: Values[]): Data[] {
  const first = segments.findIndex((segment) => segment[name]);
  return segments.flatMap((segment, i) => (i === first ? rows.map((row) => withValues(segment, row)) : segment[name] ? [] : [segment]));
}

/** Returns the segments without the fields that steps have added to them. */
function segmentsOf(message: Data): Data[] {
  if (!Array.isArray(message?.segments) || !message.segments[0]?.MSH) throw new Invalid("the record is not an HL7 message, whose first segment is MSH");
  const segments: Data[] = message.segments.slice();
  for (let i = 0, n = segments.length; i < n; i++) {
    const all = Object.keys(segments[i] ?? {});
    if (all.length === 1) continue;
    const names = all.filter((name) => name[0] !== "$");
    if (names.length !== 1) throw new Invalid(`segment ${i + 1} must have exactly one name`);
    segments[i] = { [names[0]!]: segments[i][names[0]!] };
  }
  return segments;
}

/** The time of the run in UTC, as HL7 writes it. */
const timeOf = ({ time }: Meta): string => `${new Date(time).toISOString().slice(0, 19).replace(/\D/g, "")}+0000`;

/**
 * Returns the function that builds a target's message. A key of its `values` is a path, or the name of a segment whose
 * occurrences all change. A message from an example gets the run's time, and an empty MSH-10 for the writer to fill.
 */
export function hl7Patch({ example, drop = [], clear = [] }: Hl7PatchOptions = {}): (record: Data, values: Values, meta: Meta) => Hl7Message {
  return (record, values, meta) => {
    const start = example ?? record;
    let segments = segmentsOf(start);
    if (example) segments[0] = { MSH: { ...segments[0].MSH, 7: timeOf(meta), 10: "" } };
    if (drop.length > 0) segments = segments.filter((segment) => !drop.some((name) => name in segment));
    for (let i = 0; i < clear.length; i++) clearField(segments, placeOf(clear[i]!));
    for (const key in values) {
      const value: Data = values[key];
      if (value === undefined) continue;
      if (key.length > 3) setField(segments, key, value);
      else if (example && Array.isArray(value)) segments = repeatSegment(segments, key, value);
      else setEach(segments, key, value);
    }
    const { layout } = start;
    const result = typeof layout === "string" && layout !== "" ? { segments, layout: layout.endsWith(inPlace) ? layout : layout + inPlace } : { segments };
    const isEncodable = !example && segments[0].MSH[18] === start.segments[0].MSH[18] && !unusualCharacter.test(JSON.stringify(values));
    return Object.defineProperties(result, { [origin]: { value: start }, [encodable]: { value: isEncodable } });
  };
}

/** Like hl7Field, but retains the repetitions, components, escape sequences and spaces. */
export function hl7Copy(from: Data, path: string): unknown {
  if (!/^\w{3}(\[[1-9]\d*\])?-\d+(\[[1-9]\d*\])?(\.[1-9]\d*){0,2}$/.test(path)) return hl7Field(from, path);
  const { name, occurrence, field, parts } = placeOf(path);
  const segment = occurrence > 0 ? hl7Segments(messageOf(from), name)[occurrence - 1] : hl7Segment(from, name);
  const value = valueAt(segment?.[name]?.[field], parts);
  return value === "" || value === null ? undefined : value;
}
