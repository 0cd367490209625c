import type { Cluster } from './types'

/** The state to show for a cluster. A local cluster that was stopped is not down. */
export const reachability = (cluster: Cluster): Cluster['state'] | 'stopped' => (cluster.stopped ? 'stopped' : cluster.state)

/** The state to show while a cluster's health is not known. One that needs a sign-in must not look healthy. */
export const stateWithoutHealth = (cluster: Cluster): ReturnType<typeof reachability> | 'signedOut' =>
  reachability(cluster) === 'up' && !cluster.signed_in_as ? 'signedOut' : reachability(cluster)
