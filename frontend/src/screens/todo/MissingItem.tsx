// Explains why the list lacks the item that a notification links to.
import type { ReactNode } from 'react'
import { sees } from '../../api/role'
import type { ClusterTodo } from '../../api/todo'
import { t } from '../../text'

/** A viewer's items are merged, and have other IDs. */
const hasEveryItem = ({ cluster, coverage, omitted }: ClusterTodo): boolean => coverage === 'complete' && omitted === 0 && sees(cluster, 'support')

export function MissingItem({ lists }: { lists: ClusterTodo[] }): ReactNode {
  if (lists.some((one) => one.coverage === 'loading')) return null
  return <div className="box" role="status">{t(lists.every(hasEveryItem) ? 'todo.linked.resolved' : 'todo.linked.unknown')}</div>
}
