/** The relative change from an earlier value; undefined if there is nothing to compare with. */
export const growth = (now: number, before: number | undefined): number | undefined => (before === undefined || before === 0 ? undefined : (now - before) / before)
