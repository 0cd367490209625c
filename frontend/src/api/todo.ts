// What waits for a person in each cluster, and how much of that is known.
import { queryOptions, useQueries, useQuery, type UseQueryOptions } from '@tanstack/react-query'
import { useOwnList } from './clusters'
import * as api from './operations'
import { isReadable } from './reachability'
import { useRuns } from './rolloutRuns'
import { isUnfinished, useRollouts } from './rollouts'
import type { Cluster, Rollout, TodoGap, TodoItem, TodoList } from './types'

/** Only `complete` with no items means that nothing waits. */
export type Coverage = 'complete' | 'loading' | 'incomplete' | 'unreachable' | 'stopped' | 'signedOut' | 'unsupported' | 'failed'

export interface ClusterTodo {
  cluster: Cluster
  coverage: Coverage
  /** The last list that was read. It is outdated unless `current` is set. */
  items: TodoItem[]
  current: boolean
  omitted: number
  gaps: TodoGap[]
}

/** It has no content, because reading content is audited. Each account and role has its own list. */
export const todoQuery = ({ id, signed_in_as: account, role }: Cluster): UseQueryOptions<TodoList, Error, TodoList, (string | undefined)[]> =>
  queryOptions({ queryKey: ['c', id, 'todo', account, role], queryFn: ({ signal }) => api.listTodo(id, {}, { signal }), retry: false })

function coverageOf(cluster: Cluster, list: TodoList | undefined, error: unknown): Coverage {
  if (cluster.stopped) return 'stopped'
  if (cluster.state === 'down') return 'unreachable'
  if (!cluster.signed_in_as) return 'signedOut'
  if (cluster.unsupported) return 'unsupported'
  if (error) return 'failed'
  if (!list || cluster.state !== 'up') return 'loading'
  return list.incomplete?.length ? 'incomplete' : 'complete'
}

export function clusterTodo(cluster: Cluster, list: TodoList | undefined, error?: unknown): ClusterTodo {
  const coverage = coverageOf(cluster, list, error)
  const known = cluster.signed_in_as ? list : undefined
  return { cluster, coverage, items: known?.items ?? [], current: coverage === 'complete' || coverage === 'incomplete', omitted: known?.omitted ?? 0, gaps: known?.incomplete ?? [] }
}

/** A list of this age is not read again when a further part of the page starts to poll it. */
const freshMs = 2000

const observed = (cluster: Cluster, pollMs: number | undefined) =>
  ({ ...todoQuery(cluster), enabled: isReadable(cluster), refetchInterval: pollMs ?? (false as const), staleTime: pollMs === undefined ? 30_000 : freshMs })

/** Without `pollMs`, it relies on the slow poll of the tab title. */
export function useTodo(cluster: Cluster, pollMs?: number): ClusterTodo {
  const { data, error } = useQuery(observed(cluster, pollMs))
  return clusterTodo(cluster, data, error)
}

export function useTodos(clusters: readonly Cluster[], pollMs?: number): ClusterTodo[] {
  const results = useQueries({ queries: clusters.map((cluster) => observed(cluster, pollMs)) })
  return clusters.map((cluster, i) => clusterTodo(cluster, results[i]?.data, results[i]?.error))
}

export interface WaitingRollouts {
  rollouts: Rollout[]
  known: boolean
}

/** The app's unfinished promotions and upgrades that this page is not running. A node's own console has none. */
export function useWaitingRollouts(): WaitingRollouts {
  const own = useOwnList()
  const { data = [], isSuccess } = useRollouts(own)
  const runs = useRuns()
  return { rollouts: data.filter((one) => isUnfinished(one) && !runs.has(one.id)), known: !own || isSuccess }
}

/** Whether an item is a restore's pause on a test copy, which is meant to stay. */
export const isIntendedPause = (cluster: Cluster, { kind, reason }: TodoItem): boolean => !!cluster.copy_of && kind === 'paused' && reason !== 'job'

/** The items that need a person. */
export const openItems = ({ cluster, items }: ClusterTodo): TodoItem[] => items.filter((item) => !isIntendedPause(cluster, item))

export interface TodoCount {
  n: number
  /** False if there may be more. */
  exact: boolean
  /** The count is inexact only because lists are still loading. */
  loading: boolean
}

export function countTodo(lists: readonly ClusterTodo[], { rollouts, known }: WaitingRollouts): TodoCount {
  const unknown = lists.filter((one) => one.coverage !== 'complete')
  return {
    n: lists.reduce((sum, one) => sum + openItems(one).length + one.omitted, rollouts.length),
    exact: known && unknown.length === 0,
    loading: unknown.length > 0 && unknown.every((one) => one.coverage === 'loading'),
  }
}

/** "3", "3+" if there may be more, "?" if nothing is known, and "" for none. */
export function countText({ n, exact, loading }: TodoCount): string {
  if (n > 99) return '99+'
  if (exact || loading) return n > 0 ? String(n) : ''
  return n > 0 ? `${n}+` : '?'
}

/** The items about a service, an integration's service or a workflow. A viewer's items have only a subject. */
export const itemsOf = (items: readonly TodoItem[], service: string): TodoItem[] => items.filter((one) => (one.service ?? one.subject) === service)
