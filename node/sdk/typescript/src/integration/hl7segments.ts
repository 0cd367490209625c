/** Finds the segments of an HL7 message, or those that belong to one of its segments. */
import { hl7 } from "@signalbox/sdk";
import { Invalid, ShapeChanged } from "./errors";
import type { Data } from "./types";

/** The groups that contain a segment, each as the index of its first segment. 0 is outside any such group. */
interface Groups { patient: number; specimen: number; order: number; detail: number }

interface Position extends Groups { segments: Data[]; index: number; name: string }

const position = Symbol("position");
const indexes = new WeakMap<Data[], Map<string, Data[]>>();
const noGroups: Groups = { patient: 0, specimen: 0, order: 0, detail: 0 };

/** Returns copies of the segments by name, each with its position. */
function indexSegments(segments: Data[]): Map<string, Data[]> {
  const byName = new Map<string, Data[]>();
  const type = String(segments[0]?.MSH?.[9]);
  const orcFollows = /^(OUL,R2[234]|OPU)/.test(type);
  const specimenLeads = /^(OUL,R2[23]|OPU|OML,O3[35])/.test(type);
  let groups = noGroups;
  let awaitsObr = false;
  for (const [index, segment] of segments.entries()) {
    const name = Object.keys(segment ?? {}).find((key) => key[0] !== "$") ?? "";
    const startsOrder = name === "ORC" ? !orcFollows : name === "OBR" && !awaitsObr;
    if (name === "PID") groups = { ...noGroups, patient: index };
    else if (name === "SPM" && specimenLeads) groups = { ...noGroups, patient: groups.patient, specimen: index };
    else if (startsOrder) groups = { ...groups, order: index, detail: 0 };
    else if (name === "OBX" || name === "IN1") groups = { ...groups, detail: index };
    else if (!/^(NTE|PRT|TCD|SID|IN2|IN3)$/.test(name)) groups = { ...groups, detail: 0 };
    if (/^(PID|ORC|OBR)$/.test(name)) awaitsObr = name === "ORC" && !orcFollows;
    if (!byName.has(name)) byName.set(name, []);
    byName.get(name)!.push({ ...segment, [position]: { ...groups, segments, index, name } });
  }
  return byName;
}

const compatible = (a: number, b: number): boolean => a === b || a === 0 || b === 0;
const isOrderPart = ({ name }: Position): boolean => /^(ORC|OBR|OBX|NTE)$/.test(name);

function belongsTo(own: Position, other: Position): boolean {
  if (!compatible(own.patient, other.patient) || !compatible(own.specimen, other.specimen)) return false;
  if (other.name === "NTE" || (own.name === "NTE" && other.name === "OBX")) return own.patient === other.patient && own.order === other.order && own.detail === other.detail;
  if (own.order !== other.order) return compatible(own.order, other.order) && !(isOrderPart(own) && isOrderPart(other));
  // An insurance also applies to the observations, and the reverse.
  return compatible(own.detail, other.detail) || own.name.startsWith("IN") !== other.name.startsWith("IN");
}

function segmentsOf(from: Data, label: string): Data[] {
  const segments = (from?.[position] ?? from)?.segments;
  if (!Array.isArray(segments)) throw new Invalid(`${label}: the record is not an HL7 message`);
  return segments;
}

/** The message of a record, or of one of its segments. */
export const messageOf = (from: Data): Data => from?.[position] ? { segments: from[position].segments } : from;

/** The segments with a name. `from` is a message, or an element of an earlier result. */
export function hl7Segments(from: Data, name: string): Data[] {
  const own: Position | undefined = from?.[position];
  if (own?.name === name) return [from];
  const segments = segmentsOf(from, name);
  if (!indexes.has(segments)) indexes.set(segments, indexSegments(segments));
  const all = indexes.get(segments)!.get(name) ?? [];
  return own ? all.filter((other) => belongsTo(own, other[position])) : all;
}

/** The only segment with a name, or else an empty message. It rejects the record if there are several. */
export function hl7Segment(from: Data, name: string): Data {
  const found = hl7Segments(from, name);
  if (found.length <= 1) return found[0] ?? { segments: [] };
  throw new ShapeChanged([name], `${name}: expected one segment, but found ${found.length}; mark the segment as repeated, or name an occurrence such as ${name}[1]`);
}

const separators = [["~", "\\R\\"], ["^", "\\S\\"], ["&", "\\T\\"]] as const;

/** Returns the repetition, component and subcomponent with these numbers. Without a number, it joins all parts. */
function partText(value: Data, numbers: (string | undefined)[], decode: (text: Data) => string, level = 0): string {
  if (level === separators.length) return decode(value);
  const inner = level === 0 ? value?.repeat : value;
  const parts: Data[] = Array.isArray(inner) ? inner : [value];
  if (numbers[level]) return partText(parts[Number(numbers[level]) - 1], numbers, decode, level + 1);
  const texts = parts.map((part) => partText(part, numbers, decode, level + 1));
  while (texts.at(-1) === "") texts.pop();
  const [separator, escaped] = separators[level]!;
  return texts.length > 1 ? texts.map((text) => text.replaceAll(separator, escaped)).join(separator) : texts[0] ?? "";
}

/** Reads a whole field, or a part such as PID-5.1. The occurrence in OBX[2]-5 counts from the start of the message. */
export function hl7Field(from: Data, path: string, retainsSpaces = false): string | undefined {
  const [, name = "", occurrence, field] = /^(.{0,3})(?:\[([1-9]\d*)\])?(.*)$/.exec(path) ?? [];
  const segments = segmentsOf(from, path);
  const segment = occurrence ? hl7Segments({ segments }, name)[Number(occurrence) - 1] : hl7Segment(from, name);
  if (segments.length === 0) return undefined;
  const header = name === "MSH" ? [] : [{ MSH: segments[0]?.MSH }];
  let value = hl7.get({ segments: segment?.[name] ? [...header, { [name]: segment[name] }] : header }, name + field);
  const [, number = "", repetition, component, subcomponent] = /-(\d+)(?:\[(\d+)\])?(?:\.(\d+))?(?:\.(\d+))?$/.exec(path) ?? [];
  const content = segment?.[name]?.[number];
  // hl7.get validates the path, but returns only the first part of a composite value.
  if (Array.isArray(content?.repeat ?? content)) {
    const decode = (text: Data): string => (typeof text === "string" ? text : hl7.get({ segments: [{ MSH: segments[0]?.MSH }, { NTE: { 3: text } }] }, "NTE-3"));
    value = partText(content, [repetition ?? (component && "1"), component, subcomponent], decode);
  }
  const trimmed = value.trim();
  if (value === '""' || trimmed === "") return undefined;
  return retainsSpaces ? value : trimmed;
}

/** Returns a copy of a message in which each segment with a name has another field. */
export function addSegmentField(message: Data, name: string, field: string, value: (item: Data) => unknown): Data {
  const segments = segmentsOf(message, name).slice();
  for (const item of hl7Segments(message, name)) {
    const { index } = item[position];
    segments[index] = { ...segments[index], [field]: value(item) };
  }
  return { ...message, segments };
}
