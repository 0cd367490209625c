import type { Cluster } from './types'

/** The state to show for a cluster. A local cluster that was stopped is not down. */
export const reachability = (cluster: Cluster): Cluster['state'] | 'stopped' => (cluster.stopped ? 'stopped' : cluster.state)
