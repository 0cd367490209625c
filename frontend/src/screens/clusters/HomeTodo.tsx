// A cluster's to-do items, in the cells of its row.
import type { ReactNode } from 'react'
import { type ClusterTodo, countText, countTodo, openItems, type TodoCount, useTodo, useWaitingRollouts } from '../../api/todo'
import type { Cluster } from '../../api/types'
import { todoAt } from '../../shared/router/behind'
import { rolloutsOf, rolloutTitle, titleOf } from '../../shared/todo/describe'
import { t } from '../../text'

function useOpenItems(cluster: Cluster): { todo: ClusterTodo; count: TodoCount; titles: string[] } {
  const todo = useTodo(cluster)
  const waiting = useWaitingRollouts()
  const rollouts = rolloutsOf(waiting.rollouts, cluster.id)
  return { todo, count: countTodo([todo], { ...waiting, rollouts }), titles: [...rollouts.map(rolloutTitle), ...openItems(todo).slice(0, 10).map((one) => titleOf(one))] }
}

export function TodoCell({ cluster }: { cluster: Cluster }): ReactNode {
  const { count, titles } = useOpenItems(cluster)
  if (count.n === 0 && count.loading) return null
  if (count.n === 0 && count.exact) return <span className="quiet">{t('todo.cell.none')}</span>
  return (
    <a tabIndex={-1} href={todoAt(cluster.id)} title={titles.join('\n')}>
      {count.n === 0 ? t('status.unknown') : t('todo.cell.open', { count: countText(count) })}
    </a>
  )
}

/** For a cluster without findings: its most urgent items, and an all-clear only if there are known to be none. */
export function WithoutFindings({ cluster }: { cluster: Cluster }): ReactNode {
  const { count, titles } = useOpenItems(cluster)
  if (count.n === 0) return <span className="quiet">{t(count.exact ? 'overview.clear' : 'overview.healthy')}</span>
  const shown = titles.slice(0, 2)
  return (
    <ul className="findings" data-compact>
      {shown.map((title, i) => <li key={i}><a tabIndex={-1} href={todoAt(cluster.id)} title={title}>{title}</a></li>)}
      {count.n > shown.length && <li className="small quiet"><a tabIndex={-1} href={todoAt(cluster.id)}>{t('health.more', { n: count.n - shown.length })}</a></li>}
    </ul>
  )
}
