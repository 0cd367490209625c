// Links that others can open: signalbox://open names the cluster by its authority, because
// the list of somebody else's app knows it under another id.
import type { Cluster } from '../../api/types'
import { go, href, parseHash } from './router'

/** A link to the screen in sight, for an app on another machine. */
export function appLink(cluster: Pick<Cluster, 'id' | 'name' | 'fingerprint'>, hash = location.hash): string {
  const start = href(['c', cluster.id])
  const at = hash.startsWith(start) ? hash.slice(start.length) : ''
  return 'signalbox://open?' + new URLSearchParams({ ca: cluster.fingerprint, cluster: cluster.name, ...(at !== '' && { at }) }).toString()
}

/** The address in this app for such a link. A test copy has the CA of its original, so its links say that they are a copy's. */
export function resolveLink(clusters: readonly Pick<Cluster, 'id' | 'fingerprint' | 'copy_of'>[], query: Record<string, string>): string | undefined {
  const candidates = clusters.filter((one) => one.fingerprint === query.ca)
  const cluster = candidates.find((one) => !!one.copy_of === !!query.copy) ?? candidates[0]
  if (!cluster) return undefined
  const at = query.at ?? ''
  const linked = parseHash(at.replace(/^\//, ''))
  if (linked.path[0] === 'todo') return href(['todo'], { cluster: cluster.id, item: linked.query.item })
  return href(['c', cluster.id]) + (/^\/[^\s]*$/.test(at) ? at : '')
}

/** Opens a link that was pasted or handed over by the system; false when it is none of these. */
export function openLink(link: string): boolean {
  const query = /^signalbox:\/\/open\/?\?(.*)$/i.exec(link.trim())?.[1]
  if (query === undefined) return false
  go('#/open?' + query)
  return true
}

/** Whether a text is the link of a host that is waiting for setup. */
export const isSetupLink = (text: string): boolean => /^signalbox:\/\/setup\b/.test(text.trim())
