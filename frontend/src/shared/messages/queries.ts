import { useQuery } from '@tanstack/react-query'
import { admin, queryOf } from '../../api/queries'
import type { Cluster, Definition, Discard, DiscardedMessages, FailureGroupQuery, FailureGroups, List, Resend, ResentMessages, Trace } from '../../api/types'
import { href } from '../router/router'

/** Everything that is known about a correlation ID. An empty trace is polled more often, because the call may still be running. */
export const useTrace = (cluster: Cluster, cid: string, enabled = true) =>
  useQuery({
    queryKey: ['c', cluster.id, 'trace', cid], enabled, queryFn: ({ signal }) => admin<Trace>(cluster.id, `trace/${encodeURIComponent(cid)}`, { signal }),
    refetchInterval: ({ state }) => (state.data && state.data.messages.length === 0 ? 2_000 : 60_000),
  })

export const useFailureGroups = (cluster: Cluster, query: FailureGroupQuery, enabled = true) =>
  useQuery({
    queryKey: ['c', cluster.id, 'failure-groups', query], enabled, refetchInterval: 5_000, gcTime: 0,
    queryFn: ({ signal }) => admin<FailureGroups>(cluster.id, 'messages/groups' + queryOf({ ...query }), { signal }),
  })

export const groupsAt = (cluster: string, service?: string): string => href(['c', cluster, 'messages'], { view: 'groups', service })

export const resend = (cluster: Cluster, body: Resend, signal?: AbortSignal) => admin<ResentMessages>(cluster.id, 'messages/resend', { method: 'POST', body, ...(signal && { signal }) })

export const discard = (cluster: Cluster, body: Discard) => admin<DiscardedMessages>(cluster.id, 'messages/discard', { method: 'POST', body })

/** The least role that may read the content of messages. */
export function useReadRole(cluster: Cluster): string {
  const monitoring = useQuery({ queryKey: ['c', cluster.id, 'definitions', 'monitoring'], queryFn: async ({ signal }) => (await admin<List<Definition>>(cluster.id, 'definitions/monitoring', { signal })).items ?? [] })
  const spec = monitoring.data?.[0]?.spec as { messages?: { read_role?: string } } | undefined
  return spec?.messages?.read_role ?? 'operator'
}
