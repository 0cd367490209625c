// The nodes that keep the ODB themselves: what they can and cannot promise now.
import { keepers } from '../../api/health'
import type { Cluster, Floating, ODBGroup, Status } from '../../api/types'
import { number, t } from '../../text'
import { href } from '../router/router'
import { StatusBadge } from '../ui/Status'

/** What the nodes promise, in a sentence or two. */
export function keepText(group: ODBGroup, revision: number): string {
  if (group.awaiting_leader) return t('keep.noLeader', { revision: number(revision) })
  if (!group.majority) return t('keep.lost', { revision: number(revision) })
  const nodes = group.members.filter((one) => !one.witness).length
  // After a rescue, the lost hosts are listed as non-voters but have no replica of the new group.
  const storing = group.members.filter((one) => !one.witness && (one.votes || one.answers)).length
  const all = t('keep.all', { n: storing }) + (nodes < group.members.length ? ' ' + t('keep.witness') : '')
  if (group.spare > 0) return `${all} ${t('keep.spare', { n: group.spare })}`
  const missing = group.members.filter((one) => !one.answers || one.stopped).map((one) => one.name)
  const parts = [all]
  if (missing.length > 0) parts.push(t('keep.missing', { names: missing.join(', ') }))
  parts.push(t('keep.needed', { n: group.needed.length, names: group.needed.join(', ') }))
  if (group.members.length < 3) parts.push(nodes === 2 ? t('keep.third') : t('keep.three'))
  return parts.join(' ')
}

/** The same as a line that leads to the nodes one by one; nothing when the ODB is a file or a server. */
export function Keepers({ cluster, status }: { cluster: Cluster; status: Pick<Status, 'odb_group' | 'revision'> | undefined }) {
  const group = status?.odb_group
  if (!group) return null
  return <a className="keep" href={href(['c', cluster.id, 'odb'])}><StatusBadge wrap tone={keepers(group)} label={keepText(group, status.revision)} /></a>
}

/** Where the floating address is, and why nobody has it. */
export function FloatingAt({ floating }: { floating: Floating | undefined }) {
  if (!floating) return null
  const where = floating.node ? t('floating.at', { address: floating.address, node: floating.node }) : t('floating.nowhere', { address: floating.address })
  return <StatusBadge wrap tone={floating.node ? 'ok' : 'critical'} label={<>{where} {floating.why}</>} />
}
