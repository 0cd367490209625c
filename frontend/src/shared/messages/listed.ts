/** Selects the failures of a cause up to and including the time `last`, so that an action skips later ones. */
export function failuresUntil(cause: string, last: string | undefined): { cause: string; to?: string } {
  // The end is exclusive, and Date drops fractions of a millisecond.
  return { cause, ...(last && { to: new Date(Date.parse(last) + 1).toISOString() }) }
}
