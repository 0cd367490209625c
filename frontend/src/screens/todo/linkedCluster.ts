import type { Cluster } from '../../api/types'

/** A notification names a cluster by this many characters of the cluster's own ID. */
const announcedLength = 16

/** The cluster that an address means, by its ID in the app's list or by the ID in a notification. */
export function linkedCluster(clusters: readonly Cluster[], id: string | undefined): Cluster | undefined {
  if (!id) return undefined
  return clusters.find((one) => one.id === id) ?? clusters.find((one) => one.status?.status.cluster_id?.slice(0, announcedLength) === id)
}
