// The health of a cluster in the list of all clusters.
import { clusterHealth } from '../../api/findings'
import { stateWithoutHealth } from '../../api/reachability'
import type { Cluster, ClusterHealth } from '../../api/types'

/** Undefined while the cluster is unreachable or signed out, because its stored status is then outdated. */
export function currentHealth(cluster: Cluster): ClusterHealth | undefined {
  const status = cluster.status?.status
  return cluster.state === 'up' && cluster.signed_in_as && status ? clusterHealth(status) : undefined
}

/** ok, warning or critical; without current health, up, signedOut, down, stopped or unknown. */
export const stateOf = (cluster: Cluster): string => currentHealth(cluster)?.state ?? stateWithoutHealth(cluster)

export function findingCount(cluster: Cluster): number | undefined {
  const health = currentHealth(cluster)
  return health && health.findings.length + (health.omitted ?? 0)
}
