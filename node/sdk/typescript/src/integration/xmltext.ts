// Reads the text of an XML element.
import { shown } from "./confidential";
import { at, isStructure } from "./convertpaths";
import { NotSingle } from "./errors";
import { pure } from "./formula";
import type { Data } from "./types";

/** Rejects an element that contains others, because its #text lacks their text, and their places in it are unknown. */
export const xmlText = pure((element: Data, label: string): Data => {
  const own = at(element, "#text");
  const inner = isStructure(element) ? Object.keys(element).find((name) => !"@#$".includes(name[0]!)) : undefined;
  if (inner === undefined) return own;
  throw new NotSingle(`${label}: expected a single value, but found the element ${shown(inner)} inside the text; have the sender escape it, or read the parts with an expression`);
});
