import type { ReactNode } from 'react'
import { countText, countTodo, useTodos, useWaitingRollouts } from '../api/todo'
import type { Cluster } from '../api/types'
import { t } from '../text'

/** The number of to-do items in all clusters. It shows when there may be more. */
export function TodoCount({ clusters }: { clusters: Cluster[] }): ReactNode {
  const count = countTodo(useTodos(clusters), useWaitingRollouts())
  const text = countText(count)
  if (text === '') return null
  const label = count.exact ? t('todo.count', { n: count.n }) : t('todo.count.partial', { n: count.n })
  return <span className="badge" data-tone={count.n > 0 ? 'accent' : undefined} role="img" aria-label={label} title={label}>{text}</span>
}
