// Shows how an HL7 message differs from the one that it started as.
import { hl7, type Hl7Message } from "@signalbox/sdk";
import { type Hl7Completion, withSetIDs } from "./hl7output";
import { origin } from "./hl7patch";
import type { Data } from "./types";

/** A result of an HL7 target in the preview. Values are written as in the message, and long ones are truncated. */
export interface Hl7Changes {
  /** MSH-9 and MSH-10. */
  title: string;
  changes: { field: string; before: string; after: string }[];
  dropped: string[];
  /** The whole message, one segment per line. */
  text: string;
}

const maxChanges = 200;
const maxValue = 500;
const maxText = 5000;

const truncated = (text: string, limit: number): string => (text.length > limit ? `${text.slice(0, limit).replace(/[\ud800-\udbff]$/, "")}…` : text);

/** Returns the fields of each occurrence, by the name of the segment. */
function occurrencesOf({ segments }: Hl7Message): Map<string, Data[]> {
  const found = new Map<string, Data[]>();
  for (const segment of segments) {
    const name = Object.keys(segment).find((key) => key[0] !== "$")!;
    if (!found.has(name)) found.set(name, []);
    found.get(name)!.push(segment[name]);
  }
  return found;
}

export function showHl7(result: Hl7Message, { setIDs }: Hl7Completion): Hl7Changes {
  const message = withSetIDs(result, setIDs);
  const header: Data = message.segments[0]?.MSH;
  const written = (value: Data): string => {
    const line = hl7.format({ segments: [{ MSH: { 1: header[1], 2: header[2] } }, { ZZZ: { 1: value ?? "" } }] }).split("\r")[1]!;
    return line.slice("ZZZ|".length);
  };
  const [before, after] = [occurrencesOf((result as Data)[origin] ?? message), occurrencesOf(message)];
  const changes: Hl7Changes["changes"] = [];
  for (const [name, occurrences] of after) {
    for (const [i, fields] of occurrences.entries()) {
      const old = before.get(name)?.[i] ?? {};
      const label = occurrences.length > 1 ? `${name}[${i + 1}]` : name;
      for (const number in { ...old, ...fields }) {
        if (old[number] === fields[number] || changes.length === maxChanges) continue;
        const [was, is] = [written(old[number]), written(fields[number])];
        if (was !== is) changes.push({ field: `${label}-${number}`, before: truncated(was, maxValue), after: truncated(is, maxValue) });
      }
    }
  }
  const lines = hl7.format(message).split("\r").map((line) => truncated(line, maxValue));
  return {
    title: truncated(`${written(header[9])} ${written(header[10])}`.trim(), maxValue),
    changes,
    dropped: [...before.keys()].filter((name) => !after.has(name)),
    text: truncated(lines.join("\n").trimEnd(), maxText),
  };
}
