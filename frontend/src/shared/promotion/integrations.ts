import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { IntegrationSummary } from '../../api/types'

/** The integrations of a cluster, which its definitions do not identify. It fails for an older release. */
export const useIntegrationsOf = (cluster: string, enabled = true): UseQueryResult<IntegrationSummary[]> =>
  useQuery({ queryKey: ['c', cluster, 'promoted-integrations'], enabled, retry: false, queryFn: async ({ signal }) => (await api.listIntegrations(cluster, {}, { signal })).items })
