// What is read of the balancer while its screen is open.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { Cluster, RequestRecords } from '../../api/types'

export const useBalancer = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'balancer'], queryFn: ({ signal }) => api.balancer(cluster, {}, { signal }), refetchInterval: 2_000 })

export type Which = 'running' | 'failed'

const records = (cluster: Cluster, which: Which, signal: AbortSignal, cid?: string) =>
  (which === 'running' ? api.runningRequests : api.failedRequests)(cluster.id, { cid }, { signal })

/** The requests that run, the oldest first, or the last ones that went wrong, the newest first. */
export const useRecords = (cluster: Cluster, which: Which) =>
  useQuery({ queryKey: ['c', cluster.id, 'balancer', which], queryFn: ({ signal }) => records(cluster, which, signal), refetchInterval: which === 'running' ? 2_000 : 4_000 })

/** Everything known of the requests with a correlation id; those that run come first. */
export const useFound = (cluster: Cluster, cid: string) =>
  useQuery({
    queryKey: ['c', cluster.id, 'balancer', 'of', cid],
    refetchInterval: 2_000,
    queryFn: async ({ signal }): Promise<RequestRecords> => {
      const running = await records(cluster, 'running', signal, cid)
      const failed = await records(cluster, 'failed', signal, cid) // after it, so that none is missed that ends meanwhile
      return { items: [...running.items, ...failed.items], count: running.count + failed.count, coverage: failed.coverage }
    },
  })
