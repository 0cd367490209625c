import type { Cluster, ClusterHealth, Status } from './types'

/** The state to show for a cluster. A local cluster that was stopped is not down. */
export const reachability = (cluster: Cluster): Cluster['state'] | 'stopped' => (cluster.stopped ? 'stopped' : cluster.state)

/** Whether the app can read a cluster now. */
export const isReadable = (cluster: Cluster): boolean => cluster.state === 'up' && !!cluster.signed_in_as && !cluster.unsupported

/** Undefined unless the cluster is readable, because its stored status is otherwise outdated or incomplete. */
export const currentHealth = (cluster: Cluster, status: Status | undefined = cluster.status?.status): ClusterHealth | undefined =>
  isReadable(cluster) ? status?.health : undefined

/** ok, warning or critical. Without current health, it is down, stopped, signedOut, unsupported or unknown. */
export function stateOf(cluster: Cluster, status?: Status): string {
  if (reachability(cluster) !== 'up') return reachability(cluster)
  if (!cluster.signed_in_as) return 'signedOut'
  if (cluster.unsupported) return 'unsupported'
  return currentHealth(cluster, status)?.state ?? 'unknown'
}
