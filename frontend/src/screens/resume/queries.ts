import { useMutation, type UseMutationResult, useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, ClusterPause, PausedItem, ResumeCluster } from '../../api/types'

export const keyOf = (item: PausedItem): string => `${item.kind}/${item.name}`

export const usePause = (cluster: string): UseQueryResult<ClusterPause> =>
  useQuery({ queryKey: ['c', cluster, 'pause'], refetchInterval: 2_000, queryFn: ({ signal }) => api.getPause(cluster, {}, { signal }) })

export function useResume(cluster: Cluster): UseMutationResult<ClusterPause, Error, ResumeCluster> {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (body: ResumeCluster) => api.resumeCluster(cluster.id, { body }, { headers: confirmed(cluster) }),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
}
