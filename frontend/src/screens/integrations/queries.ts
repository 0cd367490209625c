import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Cluster, IntegrationDeleteRequest, IntegrationDeletion, IntegrationRejectedRecords, IntegrationSummary, List, Message } from '../../api/types'
import { live } from '../../shared/integrations/queries'

export { useActivity, useControl } from '../../shared/integrations/queries'
export { editorAt } from '../../shared/router/behind'

export const useIntegrations = (cluster: string): UseQueryResult<List<IntegrationSummary>> =>
  useQuery({ ...live, queryKey: ['c', cluster, 'integrations'], queryFn: ({ signal }) => api.listIntegrations(cluster, {}, { signal }) })

export const useIntegration = (cluster: string, name: string): UseQueryResult<IntegrationSummary> =>
  useQuery({ ...live, gcTime: 0, queryKey: ['c', cluster, 'integrations', name], queryFn: ({ signal }) => api.showIntegration(cluster, { name }, { signal }) })

/** A search can read every record, so the list is reloaded only when their number changes. */
export const useRejected = (cluster: string, { name, unresolved, total }: IntegrationSummary, query: { q: string; after: string }): UseQueryResult<IntegrationRejectedRecords> =>
  useQuery({
    queryKey: ['c', cluster, 'integrations', name, 'rejected', query, unresolved, total.rejected], gcTime: 0, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.listRejectedRecords(cluster, { name, ...query, limit: 50 }, { signal }),
  })

/** The newest ones that match a search. */
export const useWaitingRecords = (cluster: string, { name, awaiting_approval: count }: IntegrationSummary, q: string): UseQueryResult<IntegrationRejectedRecords> =>
  useQuery({
    queryKey: ['c', cluster, 'integrations', name, 'waiting', q, count], gcTime: 0, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.listRejectedRecords(cluster, { name, q, awaiting_approval: true, limit: 20 }, { signal }),
  })

/** The newest ones. Rejected records are unresolved messages too, so the request allows for them. */
export const useFailedInputs = (cluster: string, { name, service, failed = 0, unresolved, last }: IntegrationSummary): UseQueryResult<Message[]> =>
  useQuery({
    queryKey: ['c', cluster, 'integrations', name, 'failed', service, failed, last?.state === 'failed' && last.cid], enabled: failed > 0, gcTime: 0, refetchInterval: 15_000, placeholderData: keepPreviousData,
    queryFn: async ({ signal }) => {
      const { items } = await api.listMessages(cluster, { service, unresolved: true, limit: Math.min(unresolved + 20, 1000) }, { signal })
      return items.filter((one) => !one.records).slice(0, 20)
    },
  })

export const deleteIntegration = (cluster: Cluster, name: string, body: IntegrationDeleteRequest): Promise<IntegrationDeletion> =>
  api.deleteIntegration(cluster.id, { name, body }, { headers: body.dry_run ? {} : confirmed(cluster) })
