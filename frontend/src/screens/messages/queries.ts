// What is read of messages, and how they are sent again.
import { type InfiniteData, keepPreviousData, useInfiniteQuery, useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import * as api from '../../api/operations'
import type { Cluster, Messages } from '../../api/types'
import type { MessageFilter } from '../../shared/router/behind'
import { isOpen, wantedOf } from '../../shared/messages/filter'

const pageLength = 200
const olderLength = 1000

/**
 * The messages that a filter selects, the newest first. While it is live, what comes is added
 * by itself; otherwise the list stays as it is, whatever else is read anew. A response is short if the
 * search has run out of time, and the search then continues until the list is full.
 */
export function useMessages(cluster: Cluster, filter: MessageFilter, live: boolean) {
  const queries = useQueryClient()
  const queryKey = ['c', cluster.id, 'messages', filter]
  const list = useInfiniteQuery({
    queryKey, initialPageParam: '', placeholderData: keepPreviousData,
    queryFn: ({ pageParam, signal }): Promise<Messages> => api.listMessages(cluster.id, { ...wantedOf(filter), limit: pageParam ? olderLength : pageLength, after: pageParam }, { signal }),
    getNextPageParam: (page) => page.next || undefined,
    refetchInterval: ({ state }) => live && isOpen(filter) && refreshAfter(state.data?.pages.length ?? 1),
    enabled: (query) => live || query.state.data === undefined,
  })
  const search = JSON.stringify(queryKey)
  const [chosen, choose] = useState<{ search: string; rows: number }>()
  const found = list.data?.pages.reduce((sum, page) => sum + page.items.length, 0) ?? 0
  const wanted = chosen?.search === search ? chosen.rows : pageLength
  const searching = list.hasNextPage && !list.isPlaceholderData && !list.isError && found < wanted
  const { isFetching, fetchNextPage } = list
  const position = searching && !isFetching ? list.data?.pages.at(-1)?.next : undefined
  useEffect(() => {
    if (position) void fetchNextPage({ cancelRefetch: false })
  }, [position, fetchNextPage])
  const showOlder = () => {
    choose({ search, rows: found + pageLength })
    void fetchNextPage()
  }
  const stop = () => choose({ search, rows: 0 })
  /** Older pages are let go before it is live again, so that a look costs as much as the first one. */
  const restart = () => {
    choose(undefined)
    queries.setQueryData<InfiniteData<Messages, string>>(queryKey, (now) => now && { pages: now.pages.slice(0, 1), pageParams: now.pageParams.slice(0, 1) })
  }
  return { list, searching, showOlder, stop, restart }
}

/** A refresh reads every page again, so a long search is repeated less often. */
const refreshAfter = (pages: number): number => (pages > 1 ? pages * 10_000 : 2_000)

export const useKeyTimeline = (cluster: Cluster, key: string) =>
  useQuery({ queryKey: ['c', cluster.id, 'timeline', key], refetchInterval: 5_000, queryFn: ({ signal }) => api.messageTimeline(cluster.id, { key }, { signal }) })

/** Whether a message has this business key. It is false after an error. */
export const isKnownKey = (cluster: Cluster, key: string): Promise<boolean> =>
  api.messageTimeline(cluster.id, { key }).then(({ messages }) => messages.length > 0, () => false)

/** What went into a message and came out of it. Each look is in the audit log, so it is read only when somebody asks. */
export const useContent = (cluster: Cluster, id: string, wanted: boolean) =>
  useQuery({
    queryKey: ['message', cluster.id, id], enabled: wanted, staleTime: Infinity, gcTime: 0, retry: false,
    queryFn: ({ signal }) => api.messageContent(cluster.id, { id }, { signal }),
  })
