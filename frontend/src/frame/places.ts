// The screens of a cluster: a line each for its address, the navigation, the palette, the
// keys, and who may see it.
import { type ComponentType, lazy } from 'react'
import type { Cluster, Role } from '../api/types'
import { ClusterHome } from '../screens/overview/Overview'
import { href, type Route } from '../shared/router/router'
import type { Key } from '../text'
import type { Area, Section } from './manual'
import { NewIntegration } from './NewIntegration'

export interface Place {
  /** The first part of its address within the cluster; what follows is the screen's own. It needs an entry in manual.ts. */
  id: Section
  title: Key
  /** After g; unique. */
  key: string
  /** Least role that sees it. */
  role: Role
  screen: ComponentType<{ cluster: Cluster; route: Route }>
}

/** sections.ts arranges these in the navigation. */
export const places: Place[] = [
  { id: '', title: 'place.overview', key: 'o', role: 'viewer', screen: ClusterHome },
  { id: 'alerts', title: 'place.alerts', key: 'w', role: 'viewer', screen: lazy(() => import('../screens/alerts/Alerts')) },
  { id: 'timeline', title: 'place.timeline', key: '1', role: 'viewer', screen: lazy(() => import('../screens/alerts/Timeline')) },
  { id: 'alert-rules', title: 'place.alertRules', key: '2', role: 'viewer', screen: lazy(() => import('../screens/alerts/Rules')) },
  { id: 'notifiers', title: 'place.notifiers', key: '3', role: 'viewer', screen: lazy(() => import('../screens/alerts/Notifiers')) },
  { id: 'integrations', title: 'place.integrations', key: '6', role: 'viewer', screen: lazy(() => import('../screens/integrations/Integrations')) },
  { id: 'flow', title: 'place.flow', key: 'f', role: 'viewer', screen: lazy(() => import('../screens/flow/FlowMap')) },
  { id: 'guide', title: 'place.guide', key: 'z', role: 'developer', screen: NewIntegration },
  { id: 'messages', title: 'place.messages', key: 'm', role: 'support', screen: lazy(() => import('../screens/messages/Messages')) },
  { id: 'rejected', title: 'place.rejected', key: '9', role: 'support', screen: lazy(() => import('../screens/integrations/AllRejected')) },
  { id: 'devices', title: 'place.devices', key: '0', role: 'viewer', screen: lazy(() => import('../screens/definitions/devices/Devices')) },
  { id: 'queues', title: 'place.queues', key: 'q', role: 'viewer', screen: lazy(() => import('../screens/queues/Queues')) },
  { id: 'outcomes', title: 'place.outcomes', key: '8', role: 'support', screen: lazy(() => import('../screens/outcomes/Outcomes')) },
  { id: 'workflows', title: 'place.workflows', key: '7', role: 'support', screen: lazy(() => import('../screens/workflows/Workflows')) },
  { id: 'statistics', title: 'place.statistics', key: 't', role: 'viewer', screen: lazy(() => import('../screens/statistics/Statistics')) },
  { id: 'logs', title: 'place.logs', key: 'i', role: 'support', screen: lazy(() => import('../screens/logs/Logs')) },
  { id: 'services', title: 'place.services', key: 's', role: 'viewer', screen: lazy(() => import('../screens/services/Services')) },
  { id: 'jobs', title: 'place.jobs', key: 'j', role: 'viewer', screen: lazy(() => import('../screens/jobs/Jobs')) },
  { id: 'nodes', title: 'place.nodes', key: 'n', role: 'viewer', screen: lazy(() => import('../screens/nodes/Nodes')) },
  { id: 'upgrade', title: 'place.upgrade', key: '4', role: 'viewer', screen: lazy(() => import('../screens/upgrade/Upgrade')) },
  { id: 'balancer', title: 'place.balancer', key: 'l', role: 'viewer', screen: lazy(() => import('../screens/balancer/Balancer')) },
  { id: 'state', title: 'place.state', key: 'v', role: 'operator', screen: lazy(() => import('../screens/state/State')) },
  { id: 'history', title: 'place.history', key: 'r', role: 'viewer', screen: lazy(() => import('../screens/history/History')) },
  { id: 'drift', title: 'place.drift', key: '5', role: 'viewer', screen: lazy(() => import('../screens/drift/Drift')) },
  { id: 'apply', title: 'place.apply', key: 'p', role: 'developer', screen: lazy(() => import('../screens/apply/Apply')) },
  { id: 'export', title: 'place.export', key: 'e', role: 'viewer', screen: lazy(() => import('../screens/export/Export')) },
  { id: 'access', title: 'place.access', key: 'y', role: 'viewer', screen: lazy(() => import('../screens/access/Access')) },
  { id: 'audit', title: 'place.audit', key: 'a', role: 'admin', screen: lazy(() => import('../screens/audit/Audit')) },
  { id: 'accounts', title: 'place.accounts', key: 'u', role: 'admin', screen: lazy(() => import('../screens/accounts/Accounts')) },
  { id: 'keys', title: 'place.keys', key: 'k', role: 'viewer', screen: lazy(() => import('../screens/keys/Keys')) },
  { id: 'backup', title: 'place.backup', key: 'b', role: 'admin', screen: lazy(() => import('../screens/backup/Backup')) },
  { id: 'odb', title: 'place.odb', key: 'd', role: 'viewer', screen: lazy(() => import('../screens/odb/Odb')) },
]

/** A screen outside a cluster. App.tsx renders it. */
export interface AppPlace {
  id: Area
  title: Key
  /** Whether a node's own console has it too. */
  onNode?: true
}

/** sections.ts arranges some of these in the navigation, and the palette finds all of them. */
export const appPlaces: AppPlace[] = [
  { id: '', title: 'home.title' },
  { id: 'todo', title: 'todo.heading', onNode: true },
  { id: 'rollouts', title: 'rollout.title' },
  { id: 'compare', title: 'drift.title' },
  { id: 'add', title: 'add.title' },
  { id: 'setup', title: 'setup.title' },
  { id: 'preferences', title: 'prefs.title' },
  { id: 'about', title: 'about.title' },
  { id: 'manual', title: 'manual.title', onNode: true },
]

/** Definition lists that have a key after g. */
export const kindKeys = new Map([['channel', 'c'], ['outgoing', 'x']])

export const addressOf = (place: Place, cluster: Cluster) => href(place.id ? ['c', cluster.id, place.id] : ['c', cluster.id])
