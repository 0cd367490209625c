// The navigation's two levels. An entry is identified by its path within a cluster: the id of a
// place, or d/KIND for a list of definitions.
import { Activity, Bell, CalendarClock, Code, Inbox, LayoutDashboard, LogIn, type LucideIcon, Plug, Server, Settings, Shield, Workflow } from 'lucide-react'
import { sees } from '../api/role'
import type { Cluster, Kind } from '../api/types'
import { href, type Route } from '../shared/router/router'
import { kindTitle } from '../shared/ui/kinds'
import { type Key, t } from '../text'
import { addressOf, places } from './places'

export interface Entry {
  id: string
  title: string
  to: string
}

export interface Section {
  title: string
  icon: LucideIcon
  /** Draws a gap above the section. */
  gap: boolean
  /** The first entry is the target of the section's own link. */
  entries: [Entry, ...Entry[]]
}

/** The last section also receives every place and kind that is not listed. */
const layout: { title: Key; icon: LucideIcon; ids: string[]; gap?: true }[] = [
  { title: 'place.overview', icon: LayoutDashboard, ids: [''] },
  { title: 'place.alerts', icon: Bell, ids: ['alerts', 'timeline', 'alert-rules', 'notifiers'] },
  { title: 'place.integrations', icon: Workflow, ids: ['integrations', 'workflows', 'flow'] },
  { title: 'place.messages', icon: Inbox, ids: ['messages', 'queues', 'outcomes'] },
  { title: 'place.services', icon: Code, ids: ['services'], gap: true },
  { title: 'kinds.many.channel', icon: LogIn, ids: ['d/channel'] },
  { title: 'kinds.many.outgoing', icon: Plug, ids: ['d/outgoing'] },
  { title: 'place.jobs', icon: CalendarClock, ids: ['jobs', 'd/calendar'] },
  { title: 'section.monitoring', icon: Activity, ids: ['statistics', 'logs', 'd/monitoring'], gap: true },
  { title: 'section.cluster', icon: Server, ids: ['nodes', 'balancer', 'odb', 'backup', 'upgrade', 'drift', 'state'] },
  { title: 'section.security', icon: Shield, ids: ['d/security', 'd/secret', 'd/certificate', 'access', 'accounts', 'd/identity', 'd/tunnel', 'keys', 'audit'] },
  { title: 'section.settings', icon: Settings, ids: ['history', 'apply', 'export', 'd/variable'] },
]

/** Screens without an entry of their own, and the entry that represents them. */
const merged = new Map([
  ['d/service', 'services'], ['package', 'services'], ['d/job', 'jobs'], ['d/balancer', 'balancer'], ['d/alert', 'alert-rules'], ['d/notifier', 'notifiers'],
  ['d/backup', 'backup'], ['resume', 'backup'],
])

/** Shown before the cluster's kinds have loaded, so that the top level is always complete. */
const coreKinds = ['channel', 'outgoing', 'security']

const listed = new Set([...layout.flatMap((section) => section.ids), ...merged.keys(), 'guide'])

export const entryOf = (id: string): string => merged.get(id) ?? id

/** The id of the entry that a route belongs to. */
export function currentEntry({ path: [, , section = '', kind] }: Route): string {
  return entryOf(section === 'd' || section === 'new' ? `d/${kind}` : section)
}

/** The sections with the entries that the account may see and the cluster's release supports. */
export function sectionsOf(cluster: Cluster, kinds: readonly Pick<Kind, 'name' | 'title'>[] = coreKinds.map((name) => ({ name, title: name }))): Section[] {
  const available: Entry[] = [
    ...places.filter((place) => sees(cluster, place.role)).map((place) => ({ id: place.id, title: t(place.title), to: addressOf(place, cluster) })),
    ...kinds.map((kind) => ({ id: `d/${kind.name}`, title: kindTitle(kind), to: href(['c', cluster.id, 'd', kind.name]) })),
  ]
  return layout.flatMap(({ title, icon, ids, gap = false }, i) => {
    const unlisted = i === layout.length - 1 ? available.filter((entry) => !listed.has(entry.id)) : []
    const [first, ...rest] = [...ids.flatMap((id) => available.filter((entry) => entry.id === id)), ...unlisted]
    return first ? [{ title: rest.length > 0 ? t(title) : first.title, icon, gap, entries: [first, ...rest] }] : []
  })
}
