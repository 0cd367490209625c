import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from './operations'
import type { IntegrationSummary, List } from './types'

/** For screens that only mention an integration. After a first failure, the list is not polled. */
export const useKnownIntegrations = (cluster: string, enabled = true): UseQueryResult<List<IntegrationSummary>> =>
  useQuery({
    queryKey: ['c', cluster, 'integrations'], enabled, retry: false, refetchInterval: ({ state }) => state.data !== undefined && 15_000,
    queryFn: ({ signal }) => api.listIntegrations(cluster, {}, { signal }),
  })

const generatedName = /\.queue\.|\.run$/

/** The integrations, for a title that names them instead of their parts. They are requested only if a name looks generated. */
export const useIntegrationsBehind = (cluster: string, names: readonly string[]): IntegrationSummary[] | undefined =>
  useKnownIntegrations(cluster, names.some((name) => generatedName.test(name))).data?.items
