import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { ChannelSpec, SecuritySpec } from '../activity/curl'
import { plainSpec } from '../values/binding'

export interface Destination {
  spec: ChannelSpec
  /** The JSON Schema of the service's input. */
  input: unknown
  security: (SecuritySpec & { name: string })[]
}

/** A channel with what its example and its credential need. */
export const useDestination = (cluster: string, channel: string): UseQueryResult<Destination> =>
  useQuery({
    queryKey: ['send-destination', cluster, channel], gcTime: 0, staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const read = async (kind: string, name: string) => plainSpec(await api.showDefinition(cluster, { kind, name }, { signal }))
      const spec = await read('channel', channel) as ChannelSpec
      const service = await api.showService(cluster, { name: spec.service ?? '' }, { signal }).catch(() => undefined) // it only provides the example
      const security = await Promise.all((spec.security ?? []).slice(0, 20).map(async (name) => ({ ...(await read('security', name) as SecuritySpec), name })))
      return { spec, input: service?.input, security: security.filter((one) => one.enabled !== false) }
    },
  })
