// A cluster at a glance, read anew while somebody looks at it.
import { useQuery } from '@tanstack/react-query'
import * as api from './operations'
import { isReadable } from './reachability'
import type { Cluster, Status } from './types'

export const useStatus = (cluster: string, wanted = true, every = 3_000) =>
  useQuery({ queryKey: ['c', cluster, 'status'], enabled: wanted, refetchInterval: every, queryFn: ({ signal }) => api.status(cluster, {}, { signal }) })

/** Whether an absent backup or change means that there is none. Without a working ODB, it is unknown. */
export const hasHistory = (status: Status): boolean => status.odb.state === 'up'

/** Whether all nodes are at the ODB's revision; undefined while that revision is unknown. */
export const inSync = (status: Status | undefined): boolean | undefined =>
  status && (status.level || ['up', 'read-only'].includes(status.odb.state)) ? status.level : undefined

/** What the cluster says of itself now; while it does not answer, what it last said. Undefined for an unsupported release. */
export function useOverview(cluster: Cluster, every?: number): { status: Status; at: string } | undefined {
  const live = useStatus(cluster.id, isReadable(cluster), every)
  const known = cluster.status
  if (cluster.unsupported) return undefined
  if (live.data && !(known && Date.parse(known.at) > live.dataUpdatedAt)) return { status: live.data, at: new Date(live.dataUpdatedAt).toISOString() }
  return known && { status: known.status, at: known.at }
}
