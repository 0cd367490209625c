// The browser tab's title, which shows incidents and the number of to-do items while the tab is in the background.
import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef } from 'react'
import { call } from '../api/http'
import { currentHealth, isReadable, stateOf } from '../api/reachability'
import { useStatus } from '../api/status'
import { clusterTodo, countText, countTodo, type TodoCount, todoQuery, useTodos, useWaitingRollouts } from '../api/todo'
import type { Cluster, List, Status, TodoList } from '../api/types'
import { t } from '../text'

const hiddenRefreshMs = 30_000
const todoRefreshMs = 20_000

/** An unreachable or unsupported cluster counts as one problem, because its findings are not known. */
function problemsOf(cluster: Cluster, status: Status | undefined): number {
  if (['down', 'unsupported'].includes(stateOf(cluster))) return 1
  const { findings = [], omitted = 0 } = currentHealth(cluster, status) ?? {}
  return findings.length + omitted
}

/** The title for the open cluster or, without one, for all clusters. `live` is the open cluster's latest status. */
function tabTitle(clusters: readonly Cluster[], open: string | undefined, live?: Status): string {
  const cluster = clusters.find((one) => one.id === open)
  const n = (cluster ? [cluster] : clusters).reduce((sum, one) => sum + problemsOf(one, live ?? one.status?.status), 0)
  return [n > 0 ? t('health.count', { n }) : '', cluster?.name ?? '', 'Signalbox'].filter(Boolean).join(' · ')
}

function withCount(count: TodoCount, title: string): string {
  const text = countText(count)
  return text ? `(${text}) ${title}` : title
}

/** A hidden page neither renders nor polls, so the title then has its own slow poll. */
export function TabTitle({ clusters, cluster }: { clusters: readonly Cluster[]; cluster: Cluster | undefined }): null {
  const open = cluster?.id
  const live = useStatus(open ?? '', !!cluster && isReadable(cluster), 5_000)
  const queries = useQueryClient()
  const waiting = useWaitingRollouts()
  const latest = useRef(waiting)
  useEffect(() => { latest.current = waiting }, [waiting])
  const title = withCount(countTodo(useTodos(clusters, todoRefreshMs), waiting), tabTitle(clusters, open, live.data))
  useEffect(() => {
    document.title = title
    const refresh = async () => {
      const { items } = await call<List<Cluster>>('clusters')
      const lists = await Promise.all(items.map(async (one) => {
        const query = todoQuery(one)
        if (isReadable(one)) await queries.query(query).catch(() => undefined) // the state has the error
        const state = queries.getQueryState<TodoList>(query.queryKey)
        return clusterTodo(one, state?.data, state?.error)
      }))
      document.title = withCount(countTodo(lists, latest.current), tabTitle(items, open))
    }
    // After a failure the title stays; the page reports the error when it is visible again.
    const timer = setInterval(() => { if (document.hidden) refresh().catch(() => undefined) }, hiddenRefreshMs)
    const restore = () => { if (!document.hidden) document.title = title }
    document.addEventListener('visibilitychange', restore)
    return () => {
      clearInterval(timer)
      document.removeEventListener('visibilitychange', restore)
    }
  }, [title, open, queries])
  return null
}
