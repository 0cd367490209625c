/** The comparisons of conditions. */
import { nodeFunction } from "./convertnative";
import { isEmpty, text } from "./convertpaths";
import { pure } from "./formula";

type Relation =
  | "equal" | "not_equal" | "one_of" | "empty" | "not_empty"
  | "less" | "at_most" | "greater" | "at_least"
  | "contains" | "not_contains" | "starts_with" | "ends_with";

const reflexive: { [is in Relation]?: boolean } = { equal: true, not_equal: false };

/**
 * Returns a comparison of values in plain notation. Text is trimmed and case-sensitive. An empty value equals only
 * another empty one, and is neither less nor greater than any.
 */
export function comparison(is: Relation, type = "text"): (a: unknown, b?: unknown) => boolean {
  if (is === "empty") return isEmpty;
  if (is === "not_empty") return pure((a: unknown) => !isEmpty(a));
  if (is !== "one_of") return nodeFunction("comparison", 2, { options: { is, type }, ifSame: reflexive[is] });
  const equal = comparison("equal", type);
  return pure((a: unknown, values: unknown) => (values as unknown[]).some((b) => equal(a, b)));
}

/**
 * Returns text in a form that is equal for all spellings that differ only in case, or in how accents are encoded.
 * Both conversions are needed for ẞ, ß and SS.
 */
export const foldCase = pure((value: unknown): string | undefined => text(value)?.toLowerCase().toUpperCase().normalize("NFC"));
