// The words for a node's running work.
import type { Node, RunningWork, WorkItem } from '../../api/types'
import { t } from '../../text'

const kinds = ['request', 'async_request', 'message', 'file', 'job', 'workflow_step', 'source', 'call'] as const

/** The number of things that are known to run on a node. */
export const runningOn = (node: Node): number => node.work?.count ?? node.in_flight

/** A kind from a later release is shown as a call. */
export function itemText({ kind, name, count }: WorkItem): string {
  const text = t(`work.kind.${kinds.find((known) => known === kind) ?? 'call'}`, { n: count })
  return name ? `${text}: ${name}` : text
}

/** A source reports when it was opened, which is not when it started to close. */
export const showsDuration = ({ kind }: WorkItem): boolean => kind !== 'source'

/** Says how much is left. Without a report, only the requests are known. */
export function workStatus(work: RunningWork | undefined, requests: number): string {
  if (!work) return t('drains.runs', { n: requests })
  if (work.count === 0) return t('drains.done')
  return t(work.items.every((item) => item.kind === 'request') ? 'drains.runs' : 'work.count', { n: work.count })
}
