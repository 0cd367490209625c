// The base URLs at which clients reach a cluster's HTTP channels.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { useNodes } from '../../api/queries'
import { useOverview } from '../../api/status'
import type { Cluster, Node } from '../../api/types'

interface Hosts {
  /** Names in the certificates of the traffic port. */
  certified?: readonly string[] | undefined
  floating?: string | undefined
  /** The URL at which the console reaches the admin API. */
  admin?: string | undefined
}

/**
 * The most suitable URL comes first: a name that the certificate covers, the floating address,
 * the address of each node, and finally the host that the console uses.
 */
export function trafficURLs(nodes: readonly Node[], { certified = [], floating, admin: adminURL }: Hosts): string[] {
  const rank = (node: Node) => (node.state === 'up' ? 0 : 4) + (node.rotation === 'online' ? 0 : 2) + (node.local ? 0 : 1)
  const own = nodes.filter((node) => node.traffic).sort((a, b) => rank(a) - rank(b)).map((node) => node.traffic)
  const [first] = own
  if (first === undefined) return []
  const { protocol, port } = new URL(first)
  const at = (host: string) => `${protocol}//${host.includes(':') && !host.startsWith('[') ? `[${host}]` : host}${port && ':' + port}`
  const names = protocol === 'https:' ? certified.filter((host) => !host.includes('*')) : []
  return [...new Set([...names.map(at), ...(floating ? [at(floating)] : []), ...own.map((url) => new URL(url).origin), ...(adminURL ? [at(new URL(adminURL).hostname)] : [])])]
}

/** Undefined while the nodes load. */
export function useTrafficURLs(cluster: Cluster): string[] | undefined {
  const nodes = useNodes(cluster.id).data
  const floating = useOverview(cluster, 30_000)?.status.floating?.address
  const certificates = useQuery({
    queryKey: ['c', cluster.id, 'traffic-certificates'], enabled: nodes?.some((node) => node.traffic.startsWith('https:')) ?? false, retry: false,
    queryFn: ({ signal }) => api.listCertificates(cluster.id, {}, { signal }),
  }).data
  const certified = certificates?.nodes.flatMap((node) => node.serves ?? (node.traffic ? [node.traffic] : [])).flatMap((one) => one.hosts ?? [])
  return nodes && trafficURLs(nodes, { certified, floating, admin: cluster.url })
}

export const useTrafficURL = (cluster: Cluster): string | undefined => useTrafficURLs(cluster)?.[0]
