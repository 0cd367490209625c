import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { Cluster, Discard, FailureGroupQuery, Resend, ResentMessages } from '../../api/types'
import { href } from '../router/router'
import { faultAt } from '../ui/faults'

/** Everything that is known about a correlation ID. An empty trace is polled more often, because the call may still be running. */
export const useTrace = (cluster: Cluster, cid: string, enabled = true) =>
  useQuery({
    queryKey: ['c', cluster.id, 'trace', cid], enabled, queryFn: ({ signal }) => api.trace(cluster.id, { cid }, { signal }),
    refetchInterval: ({ state }) => (state.data && state.data.messages.length === 0 ? 2_000 : 60_000),
  })

export const useFailureGroups = (cluster: Cluster, query: FailureGroupQuery, enabled = true) =>
  useQuery({
    queryKey: ['c', cluster.id, 'failure-groups', query], enabled, refetchInterval: 5_000, gcTime: 0,
    queryFn: ({ signal }) => api.listFailureGroups(cluster.id, query, { signal }),
  })

export const groupsAt = (cluster: string, service?: string): string => href(['c', cluster, 'messages'], { view: 'groups', service })

/** The previous release sends outdated records unless it is told to skip them, and rejects the field `overwrite_newer`. */
export async function resend(cluster: Cluster, { overwrite_newer: overwrites, ...body }: Resend, signal?: AbortSignal): Promise<ResentMessages> {
  const send = (outdated: Resend) => api.resendMessages(cluster.id, { body: { ...body, ...outdated } }, { signal })
  if (!overwrites) return send({ skip_outdated: true })
  try {
    return await send({ overwrite_newer: true })
  } catch (error) {
    if (faultAt(error, '/overwrite_newer') === undefined) throw error
    return send({})
  }
}

export const discard = (cluster: Cluster, body: Discard) => api.discardMessages(cluster.id, { body })

/** The least role that may read the content of messages. */
export function useReadRole(cluster: Cluster): string {
  const monitoring = useQuery({ queryKey: ['c', cluster.id, 'definitions', 'monitoring'], queryFn: async ({ signal }) => (await api.listDefinitions(cluster.id, { kind: 'monitoring' }, { signal })).items ?? [] })
  const spec = monitoring.data?.[0]?.spec as { messages?: { read_role?: string } } | undefined
  return spec?.messages?.read_role ?? 'operator'
}
