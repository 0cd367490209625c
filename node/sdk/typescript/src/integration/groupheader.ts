// Applies what the node has found in the fields that a group has only once.
import { excerpt, isStructure } from "./convertpaths";
import type { Problem } from "./item";
import type { GroupPart } from "./node";
import type { Data, HeaderField } from "./types";

/** Returns a copy, because the group shares its nested values with its first member. */
function withValue(parent: Data, [name, ...rest]: readonly string[], value: Data): Data {
  if (name === undefined) return value;
  const fields: Data = isStructure(parent) ? parent : parent ? { "#text": parent } : {};
  return { ...fields, [name]: withValue(fields[name], rest, value) };
}

/** Gives the record of a group the values that its first member lacks. */
export function fillHeader(record: Data, fill: NonNullable<GroupPart["fill"]>): void {
  for (const { path, value } of fill) record[path[0]!] = withValue(record[path[0]!], path.slice(1), value);
}

export function conflictProblem(header: readonly HeaderField[], { field, line, values }: NonNullable<GroupPart["conflict"]>, stage: string): Problem {
  const reason = `${header[field]!.name}: the records of the group differ (${values.map(excerpt).join(" and ")}); `
    + "correct the input, add the field to by, read it in $rows, or use a total with the op first";
  return { stage, line, reason };
}
