// What the accounts read besides themselves.
import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { AccountAccess } from '../../api/types'

export const useTokens = (cluster: string) =>
  useQuery({ queryKey: ['c', cluster, 'access-tokens'], queryFn: async ({ signal }) => (await api.listTokens(cluster, {}, { signal })).items ?? [] })

export const useAccountAccess = (cluster: string, name: string): UseQueryResult<AccountAccess> =>
  useQuery({ queryKey: ['c', cluster, 'access-tokens', name], queryFn: ({ signal }) => api.showAccountAccess(cluster, { name }, { signal }) })
