// The entries that services share: read key by key, changed one at a time.
import { keepPreviousData, useInfiniteQuery, useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, KeyValues, SetKeyValue } from '../../api/types'

/** Entries whose keys begin with a prefix, page by page, without their values. */
export const useEntries = (cluster: Cluster, prefix: string) =>
  useInfiniteQuery({
    queryKey: ['c', cluster.id, 'kv', prefix], initialPageParam: '', placeholderData: keepPreviousData, refetchOnWindowFocus: false,
    queryFn: ({ pageParam, signal }): Promise<KeyValues> => api.listKeyValues(cluster.id, { prefix, after: pageParam, limit: 500 }, { signal }),
    getNextPageParam: (page) => page.next || undefined,
  })

/** An entry with its value. It stays as it was read until somebody asks again, so that an edit knows what it changes. */
export const useEntry = (cluster: Cluster, key: string) =>
  useQuery({ queryKey: ['kv', cluster.id, key], gcTime: 0, retry: false, refetchOnWindowFocus: false, queryFn: ({ signal }) => api.showKeyValue(cluster.id, { key }, { signal }) })

export const putEntry = (cluster: Cluster, key: string, body: SetKeyValue) => api.putKeyValue(cluster.id, { key, body })
export const deleteEntry = (cluster: Cluster, key: string) => api.deleteKeyValue(cluster.id, { key }, { headers: confirmed(cluster) })
