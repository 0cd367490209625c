import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import type { Drift } from '../../api/types'
import { fetchDrift, summarize, summaryKey } from '../../shared/drift/drift'

/** Also updates the summary, so that Home agrees with this screen. */
export const useDrift = (cluster: string): UseQueryResult<Drift> =>
  useQuery({
    queryKey: ['c', cluster, 'drift'], staleTime: 0, refetchInterval: 60_000,
    queryFn: async ({ client, signal }) => {
      const drift = await fetchDrift(cluster, signal)
      client.setQueryData(summaryKey(cluster), summarize(drift))
      return drift
    },
  })
