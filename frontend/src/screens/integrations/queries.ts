import { keepPreviousData, useMutation, type UseMutationResult, useQuery, useQueryClient, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, IntegrationActivity, IntegrationDeleteRequest, IntegrationDeletion, IntegrationRejectedRecords, IntegrationSummary, List, Message } from '../../api/types'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { t } from '../../text'

export { editorAt } from '../../shared/router/behind'

export type Verb = 'pause' | 'resume' | 'run'

const controls = { pause: api.pauseIntegration, resume: api.resumeIntegration, run: api.runIntegration }
const live = { staleTime: 0, refetchInterval: 3000 }

export const useIntegrations = (cluster: string): UseQueryResult<List<IntegrationSummary>> =>
  useQuery({ ...live, queryKey: ['c', cluster, 'integrations'], queryFn: ({ signal }) => api.listIntegrations(cluster, {}, { signal }) })

export const useIntegration = (cluster: string, name: string): UseQueryResult<IntegrationSummary> =>
  useQuery({ ...live, gcTime: 0, queryKey: ['c', cluster, 'integrations', name], queryFn: ({ signal }) => api.showIntegration(cluster, { name }, { signal }) })

export const useActivity = (cluster: string, name: string, enabled: boolean): UseQueryResult<IntegrationActivity> =>
  useQuery({ ...live, enabled, queryKey: ['c', cluster, 'integrations', name, 'runs'], queryFn: ({ signal }) => api.listIntegrationRuns(cluster, { name }, { signal }) })

/** A search can read every record, so the list is reloaded only when their number changes. */
export const useRejected = (cluster: string, { name, unresolved }: IntegrationSummary, query: { q: string; after: string }): UseQueryResult<IntegrationRejectedRecords> =>
  useQuery({
    queryKey: ['c', cluster, 'integrations', name, 'rejected', query, unresolved], gcTime: 0, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.listRejectedRecords(cluster, { name, ...query, limit: 50 }, { signal }),
  })

/** The newest ones. Rejected records are unresolved messages too, so the request allows for them. */
export const useFailedInputs = (cluster: string, { name, service, failed = 0, unresolved, last }: IntegrationSummary): UseQueryResult<Message[]> =>
  useQuery({
    queryKey: ['c', cluster, 'integrations', name, 'failed', failed, last?.state === 'failed' && last.cid], enabled: failed > 0, gcTime: 0, refetchInterval: 15_000, placeholderData: keepPreviousData,
    queryFn: async ({ signal }) => {
      const { items } = await api.listMessages(cluster, { service, unresolved: true, limit: Math.min(unresolved + 20, 1000) }, { signal })
      return items.filter((one) => !one.records).slice(0, 20)
    },
  })

export function useControl(cluster: Cluster, name: string): UseMutationResult<unknown, unknown, Verb> {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (verb: Verb) => controls[verb](cluster.id, { name }, { headers: verb === 'pause' ? confirmed(cluster) : {} }),
    onSuccess: (_, verb) => notify(t(`integrations.done.${verb}`, { name })),
    onError: notifyFailure,
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id, 'integrations'] }),
  })
}

export const deleteIntegration = (cluster: Cluster, name: string, body: IntegrationDeleteRequest): Promise<IntegrationDeletion> =>
  api.deleteIntegration(cluster.id, { name, body }, { headers: body.dry_run ? {} : confirmed(cluster) })
