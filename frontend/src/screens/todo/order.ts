import type { TodoItem } from '../../api/types'

const instant = (at: string | undefined): number => (at ? Date.parse(at) : Number.MAX_SAFE_INTEGER)

/** The order of one cluster's list, applied to several: the earliest deadline first, then the oldest. */
export const byUrgency = <T extends { item: TodoItem }>(rows: readonly T[]): T[] =>
  rows.toSorted(({ item: a }, { item: b }) => instant(a.due) - instant(b.due) || instant(a.since) - instant(b.since))
