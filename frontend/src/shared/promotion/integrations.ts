import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { IntegrationSummary } from '../../api/types'

/** The integrations of a cluster, which its definitions do not identify. */
export const useIntegrationsOf = (cluster: string, enabled = true): UseQueryResult<IntegrationSummary[]> =>
  useQuery({ queryKey: ['c', cluster, 'promoted-integrations'], enabled, retry: false, queryFn: async ({ signal }) => (await api.listIntegrations(cluster, {}, { signal })).items })

/** Whether a cluster is known to lack an integration's package. A revert removes it, but retains its rejected records. */
export function useIsRemoved(cluster: string, integration: string, enabled: boolean): boolean {
  const { data } = useQuery({
    queryKey: ['c', cluster, 'integration-removed', integration], enabled, gcTime: 0, retry: false,
    queryFn: async ({ signal }) => (await api.listServices(cluster, {}, { signal })).items.every((one) => one.package !== integration),
  })
  return enabled && data === true
}
