import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { type ChannelSpec, type SecuritySpec, withParams } from '../activity/curl'
import { plainSpec } from '../values/binding'

export interface Destination {
  spec: ChannelSpec
  /** The JSON Schema of the service's input. */
  input: unknown
  security: (SecuritySpec & { name: string })[]
}

const readSpec = async (cluster: string, kind: string, name: string, signal: AbortSignal) => plainSpec(await api.showDefinition(cluster, { kind, name }, { signal }))

const readAllSecurity = (cluster: string, { security = [] }: ChannelSpec, signal: AbortSignal): Promise<Destination['security']> =>
  Promise.all(security.slice(0, 20).map(async (name) => ({ ...(await readSpec(cluster, 'security', name, signal) as SecuritySpec), name })))

const isEnabled = (one: SecuritySpec) => one.enabled !== false

/** The enabled security definitions of a channel. */
export async function readSecurity(cluster: string, channel: ChannelSpec, signal: AbortSignal): Promise<Destination['security']> {
  return (await readAllSecurity(cluster, channel, signal)).filter(isEnabled)
}

/** A channel with what its example and its credential need. */
export const useDestination = (cluster: string, channel: string): UseQueryResult<Destination> =>
  useQuery({
    queryKey: ['send-destination', cluster, channel], gcTime: 0, staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const spec = await readSpec(cluster, 'channel', channel, signal) as ChannelSpec
      // The service only provides the example.
      const service = spec.service === undefined ? undefined : await api.showService(cluster, { name: spec.service }, { signal }).catch(() => undefined)
      const security = await readAllSecurity(cluster, spec, signal)
      return { spec: withParams(spec, security), input: service?.input, security: security.filter(isEnabled) }
    },
  })
