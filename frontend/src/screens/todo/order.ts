import type { TodoItem } from '../../api/types'

const instant = (at: string | undefined): number => (at ? Date.parse(at) : Number.MAX_SAFE_INTEGER)

function rank({ kind, reason }: TodoItem): number {
  if (kind === 'paused' && reason === 'cluster') return 0
  return reason === 'queue_stopped' ? 1 : 2
}

/** The order of one cluster's list, applied to several: paused clusters first, then stopped queues, then the earliest deadline, then the oldest. */
export const byUrgency = <T extends { item: TodoItem }>(rows: readonly T[]): T[] =>
  rows.toSorted(({ item: a }, { item: b }) => rank(a) - rank(b) || instant(a.due) - instant(b.due) || instant(a.since) - instant(b.since))
