import { useMutation, type UseMutationResult, useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { List, OnceDecided, OnceDecision, OnceRecord } from '../../api/types'

export type Verb = 'settle' | 'release'

export const useRecords = (cluster: string, lost: boolean, after: string): UseQueryResult<List<OnceRecord>> =>
  useQuery({
    queryKey: ['c', cluster, 'once', lost, after], staleTime: 0, refetchInterval: 5000,
    queryFn: ({ signal }) => api.listOnce(cluster, { lost, after }, { signal }),
  })

export function useDecide(cluster: string, verb: Verb): UseMutationResult<OnceDecided, Error, OnceDecision> {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (body: OnceDecision) => (verb === 'settle' ? api.settleOnce : api.releaseOnce)(cluster, { body }),
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster] }),
  })
}
