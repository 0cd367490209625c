// The one table of the navigation. The sidebar shows its groups and sections, and a section's entries are its tabs.
import {
  Activity, ArrowUpFromLine, Bell, Boxes, CalendarClock, Code, Cpu, DatabaseBackup, FileX, GitBranch, History, Inbox, KeyRound, Layers,
  LayoutDashboard, ListChecks, LogIn, type LucideIcon, Network, Plug, Server, Users, Workflow, Wrench,
} from 'lucide-react'
import type { ComponentType } from 'react'
import { sees } from '../api/role'
import type { Cluster, Kind } from '../api/types'
import { href, type Route } from '../shared/router/router'
import { kindTitle } from '../shared/ui/kinds'
import { type Key, t } from '../text'
import { OpenPromotions } from './OpenPromotions'
import { addressOf, appPlaces, places } from './places'
import { TodoCount } from './TodoCount'

/** A screen. Its id is that of a place, `d/` and a kind, or `/` and the id of a screen outside a cluster. */
export interface Entry {
  id: string
  title: string
  to: string
}

/** A link of the sidebar. */
export interface Section {
  title: string
  icon: LucideIcon
  /** Renders a count after the title, instead of the count of health findings. */
  Count: ComponentType<{ clusters: Cluster[] }> | undefined
  /** The link opens the first entry. */
  entries: [Entry, ...Entry[]]
}

export interface Group {
  title: string
  /** Whether its screens belong to one cluster. */
  ofCluster: boolean
  sections: Section[]
}

interface Row {
  /** Defaults to the title of the first entry, which also replaces it if only one entry is available. */
  title?: Key
  icon: LucideIcon
  ids: string[]
  Count?: Section['Count']
}

/** A node's own console has no such group. It lists the rows that work there at the top of the next group. */
const allClusters: Row[] = [
  { icon: Boxes, ids: ['/'] },
  { icon: ListChecks, ids: ['/todo'], Count: TodoCount },
  { icon: ArrowUpFromLine, ids: ['/rollouts', '/compare'], Count: OpenPromotions },
]

/** Also receives every place and kind that is not listed. */
const advanced: Row = { title: 'section.advanced', icon: Wrench, ids: ['state', 'd/cache', 'd/dictionary', 'd/redis', 'd/userconfig'] }

const layout: [title: Key, rows: Row[]][] = [
  ['group.operate', [
    { icon: LayoutDashboard, ids: [''] },
    { icon: Bell, ids: ['alerts', 'timeline', 'alert-rules', 'notifiers'] },
    { icon: Inbox, ids: ['messages', 'outcomes'] },
    { icon: FileX, ids: ['rejected'] },
    { icon: GitBranch, ids: ['workflows'] },
    { icon: Layers, ids: ['queues', 'd/pubsub'] },
    { icon: Cpu, ids: ['devices'] },
    { title: 'section.monitoring', icon: Activity, ids: ['statistics', 'logs', 'd/monitoring'] },
  ]],
  ['group.build', [
    { icon: Workflow, ids: ['integrations'] },
    { icon: Network, ids: ['flow'] },
    { icon: LogIn, ids: ['d/channel'] },
    { icon: Plug, ids: ['d/outgoing', 'd/variable', 'd/tunnel'] },
    { icon: CalendarClock, ids: ['jobs', 'd/calendar'] },
    { icon: Code, ids: ['services'] },
  ]],
  ['group.administer', [
    { icon: Server, ids: ['nodes', 'balancer', 'odb'] },
    { title: 'section.backups', icon: DatabaseBackup, ids: ['backup', 'upgrade'] },
    { title: 'section.users', icon: Users, ids: ['accounts', 'access', 'd/identity', 'audit'] },
    { title: 'section.secrets', icon: KeyRound, ids: ['d/certificate', 'd/security', 'd/secret', 'keys'] },
    { title: 'section.changes', icon: History, ids: ['history', 'drift', 'apply', 'export'] },
    advanced,
  ]],
]

/** Screens without an entry of their own, and the entry that represents them. */
const merged = new Map([
  ['d/service', 'services'], ['package', 'services'], ['d/job', 'jobs'], ['d/balancer', 'balancer'], ['d/alert', 'alert-rules'], ['d/notifier', 'notifiers'],
  ['d/backup', 'backup'], ['resume', 'backup'], ['guide', 'integrations'], ['/add', '/'], ['/setup', '/'],
])

/** Assumed until the cluster's kinds have loaded, so that the sidebar does not change then. */
const coreKinds = ['channel', 'outgoing', 'certificate', 'security', 'cache', 'redis', 'monitoring'].map((name) => ({ name, title: name }))

const listed = new Set([...layout.flatMap(([, rows]) => rows.flatMap((row) => row.ids)), ...merged.keys()])

export const entryOf = (id: string): string => merged.get(id) ?? id

/** The id of the screen that a route shows or is below. */
export function screenOf({ path: [area = '', , section = '', kind] }: Route): string {
  if (area !== 'c') return `/${area}`
  return section === 'd' || section === 'new' ? `d/${kind}` : section
}

export type KindName = Pick<Kind, 'name' | 'title'>

/** The groups with the entries that the account may see and the cluster's release supports. `fixed` is a node's own console. */
export function groupsOf(cluster: Cluster | undefined, fixed: boolean, kinds: readonly KindName[] = coreKinds): Group[] {
  const outside = appPlaces.filter((place) => !fixed || place.onNode).map((place) => ({ id: `/${place.id}`, title: t(place.title), to: href(place.id ? [place.id] : []) }))
  const shared = sectionsOf(allClusters, outside)
  const groups: Group[] = fixed ? [] : [{ title: t('group.all'), ofCluster: false, sections: shared }]
  if (!cluster?.signed_in_as || cluster.unsupported) return groups
  const inside: Entry[] = [
    ...places.filter((place) => sees(cluster, place.role)).map((place) => ({ id: place.id, title: t(place.title), to: addressOf(place, cluster) })),
    ...kinds.map((kind) => ({ id: `d/${kind.name}`, title: kindTitle(kind), to: href(['c', cluster.id, 'd', kind.name]) })),
  ]
  const own = layout.map(([title, rows], i) => ({ title: t(title), ofCluster: true, sections: [...(fixed && i === 0 ? shared : []), ...sectionsOf(rows, inside)] }))
  return [...groups, ...own]
}

function sectionsOf(rows: Row[], available: Entry[]): Section[] {
  return rows.flatMap((row): Section[] => {
    const unlisted = row === advanced ? available.filter((entry) => !listed.has(entry.id)) : []
    const [first, ...rest] = [...row.ids.flatMap((id) => available.filter((entry) => entry.id === id)), ...unlisted]
    if (!first) return []
    const title = row.title && rest.length > 0 ? t(row.title) : first.title
    return [{ title, icon: row.icon, Count: row.Count, entries: [first, ...rest] }]
  })
}

export interface Position {
  group: Group
  section: Section
  entry: Entry
}

/** Where a screen is in the navigation; undefined if it has no entry there. */
export function positionOf(groups: readonly Group[], screen: string): Position | undefined {
  const id = entryOf(screen)
  for (const group of groups) {
    for (const section of group.sections) {
      const entry = section.entries.find((one) => one.id === id)
      if (entry) return { group, section, entry }
    }
  }
  return undefined
}
