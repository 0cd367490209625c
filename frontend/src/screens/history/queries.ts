// What the history reads: revisions, what differs between them, and all as of one.
import { useInfiniteQuery, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { pages } from '../../api/queries'
import type { Pages } from '../../api/queries'
import type { InputOf } from '../../api/request'
import type { Revision } from '../../api/types'

export type HistoryFilter = Pick<InputOf<typeof api.history>, 'q' | 'actor' | 'kind' | 'name' | 'from' | 'to'>

const pageLength = 100

/** Revisions, newest first, page by page; the filter looks through all of the history. */
export const useRevisions = (cluster: string, filter: HistoryFilter) =>
  useInfiniteQuery({
    queryKey: ['c', cluster, 'revisions', filter],
    initialPageParam: '',
    queryFn: async ({ pageParam, signal }): Promise<Pages<Revision>> => {
      return pages(await api.history(cluster, { ...filter, limit: pageLength, before: Number(pageParam) || undefined }, { signal }))
    },
    getNextPageParam: (page) => page.next || undefined,
  })

/** What differs between two revisions; without to, up to the newest. */
export const useDiff = (cluster: string, from: number, to: number | undefined) =>
  useQuery({ queryKey: ['c', cluster, 'diff', from, to], staleTime: to === undefined ? 0 : Infinity, queryFn: ({ signal }) => api.diff(cluster, { from, to }, { signal }) })

export const useRevision = (cluster: string, revision: number) =>
  useQuery({
    queryKey: ['c', cluster, 'revision', revision],
    staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const list = await api.history(cluster, { diff: true, limit: 1, before: revision + 1 }, { signal })
      return list.items?.find((one) => one.revision === revision) ?? null
    },
  })

export const useStateAt = (cluster: string, revision: number) =>
  useQuery({ queryKey: ['c', cluster, 'state', revision], staleTime: Infinity, gcTime: 60_000, queryFn: ({ signal }) => api.state(cluster, { revision }, { signal }) })
