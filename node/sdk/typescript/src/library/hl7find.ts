import type { Hl7Segment } from "./hl7";

/** Where the previous search for a name ended, and the length of the list at that time. */
interface Cursor {
  segment: Hl7Segment;
  index: number;
  occurrence: number;
  length: number;
}

const cursors = /* @__PURE__ */ new WeakMap<Hl7Segment[], Map<string, Cursor>>();

/** Occurrences up to this one are always counted from the start. */
const maxCounted = 32;

/** Returns the cursor from which a loop continues: that of the same or an adjacent occurrence, if it has not moved. */
function cursorNear(segments: Hl7Segment[], name: string, occurrence: number): Cursor | undefined {
  const cursor = cursors.get(segments)?.get(name);
  if (!cursor || Math.abs(cursor.occurrence - occurrence) > 1) return undefined;
  return cursor.length === segments.length && segments[cursor.index] === cursor.segment && cursor.segment[name] ? cursor : undefined;
}

/** Returns an occurrence of a segment, from 1. A loop over all of them takes linear time. */
export function findSegment(segments: Hl7Segment[], name: string, wanted: number): Hl7Segment | undefined {
  const isFar = wanted > maxCounted;
  let { index, occurrence } = (isFar ? cursorNear(segments, name, wanted) : undefined) ?? { index: -1, occurrence: 0 };
  const step = wanted < occurrence ? -1 : 1;
  while (occurrence !== wanted) {
    index += step;
    if (index < 0 || index >= segments.length) return undefined;
    if (segments[index]?.[name]) occurrence += step;
  }
  const segment = segments[index];
  if (segment && isFar) {
    const byName = cursors.get(segments) ?? new Map<string, Cursor>();
    cursors.set(segments, byName.set(name, { segment, index, occurrence, length: segments.length }));
  }
  return segment;
}
