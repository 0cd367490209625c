import { useMutation, type UseMutationResult, useQueries, useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query'
import { useKnownIntegrations } from '../../api/integrations'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, IntegrationActivity, IntegrationSummary } from '../../api/types'
import { t } from '../../text'
import { notify, notifyFailure } from '../ui/notice'

export const live = { staleTime: 0, refetchInterval: 3000 }

/** The integrations of several clusters, by cluster ID. A list is empty while it is unknown. */
export function useIntegrationLists(clusters: readonly string[]): ReadonlyMap<string, IntegrationSummary[]> {
  const results = useQueries({
    queries: clusters.map((cluster) => ({
      queryKey: ['c', cluster, 'integrations'], retry: false, staleTime: 0,
      queryFn: ({ signal }: { signal: AbortSignal }) => api.listIntegrations(cluster, {}, { signal }),
    })),
  })
  return new Map(clusters.map((cluster, i) => [cluster, results[i]?.data?.items ?? []]))
}

export const useIntegrationOfChannel = (cluster: string, channel: string): IntegrationSummary | undefined =>
  useKnownIntegrations(cluster).data?.items.find(({ sources }) => sources.some(({ definition }) => definition === `channel/${channel}`))

export const useActivity = (cluster: string, name: string, enabled: boolean): UseQueryResult<IntegrationActivity> =>
  useQuery({ ...live, enabled, queryKey: ['c', cluster, 'integrations', name, 'runs'], queryFn: ({ signal }) => api.listIntegrationRuns(cluster, { name }, { signal }) })

type Verb = 'pause' | 'resume' | 'run'

const controls = { pause: api.pauseIntegration, resume: api.resumeIntegration, run: api.runIntegration }

export function useControl(cluster: Cluster, name: string): UseMutationResult<unknown, unknown, Verb> {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (verb: Verb) => controls[verb](cluster.id, { name }, { headers: verb === 'pause' ? confirmed(cluster) : {} }),
    onSuccess: (_, verb) => notify(t(`integrations.done.${verb}`, { name })),
    onError: notifyFailure,
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
}
