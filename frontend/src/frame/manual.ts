// The manual page of every screen. A screen that is missing here is a type error in places.ts or App.tsx.
import type { Route } from '../shared/router/router'

/** Screens outside a cluster, by the first part of their address. A value is a page below docs, with an optional anchor. */
export const appTopics = {
  '': 'operations/desktop#find-your-way',
  about: 'operations/desktop',
  add: 'operations/desktop',
  claim: 'operations/access#first-administrator',
  compare: 'operations/promotion',
  manual: 'README',
  open: 'operations/desktop',
  preferences: 'operations/desktop#safeguards-and-local-data',
  rollouts: 'operations/rollouts',
  setup: 'getting-started/setup#in-the-desktop-app',
  todo: 'operations/todo',
}

/** Screens of a cluster, by the part of their address that follows the cluster. */
export const clusterTopics = {
  '': 'operations/health',
  access: 'operations/security#roles',
  accounts: 'operations/access#accounts-and-tokens',
  'alert-rules': 'operations/health#changing-and-adding-rules',
  alerts: 'operations/alerts',
  apply: 'operations/desktop#change-the-configuration',
  audit: 'operations/access#audit-log',
  backup: 'operations/backup',
  balancer: 'guides/balancer',
  d: 'reference/kinds',
  devices: 'guides/devices-app',
  drift: 'operations/drift',
  export: 'operations/desktop#change-the-configuration',
  flow: 'operations/flow-map',
  guide: 'guides/builder',
  history: 'operations/desktop#change-the-configuration',
  integrations: 'operations/integrations',
  jobs: 'guides/scheduler',
  keys: 'operations/access#secrets',
  logs: 'operations/logs#logs-in-the-console',
  manual: 'README',
  messages: 'operations/messages',
  new: 'reference/kinds',
  nodes: 'operations/clusters',
  notifiers: 'operations/alerts#notifiers',
  odb: 'operations/databases',
  outcomes: 'operations/outcomes',
  package: 'guides/services',
  queues: 'guides/topics#operate',
  rejected: 'operations/integrations',
  resume: 'operations/backup#paused-restore',
  services: 'guides/services',
  settings: 'operations/desktop#safeguards-and-local-data',
  'sign-in': 'operations/access',
  state: 'guides/state',
  statistics: 'operations/statistics',
  timeline: 'operations/alerts#when-an-incident-ends',
  upgrade: 'operations/upgrade',
  workflows: 'guides/workflows',
}

export type Area = keyof typeof appTopics
export type Section = keyof typeof clusterTopics

const isArea = (name: string): name is Area => Object.hasOwn(appTopics, name)
const isSection = (name: string): name is Section => Object.hasOwn(clusterTopics, name)

/** The screen of an address outside a cluster; undefined if there is none. */
export const areaOf = ({ path: [name = ''] }: Route): Area | undefined => (isArea(name) ? name : undefined)

/** The screen of an address inside a cluster; undefined if there is none. */
export const sectionOf = ({ path: [area, , name = ''] }: Route): Section | undefined => (area === 'c' && isSection(name) ? name : undefined)

/** The topic of what an address shows. Without a session, a cluster shows the sign-in form. */
export function topicOf(route: Route, signedIn: boolean): string {
  const section = sectionOf(route)
  const kind = route.path[3]
  if (section === undefined) return appTopics[areaOf(route) ?? 'manual']
  if (!signedIn && section !== 'settings' && section !== 'manual') return clusterTopics['sign-in']
  if ((section === 'd' || section === 'new') && kind === 'secret') return 'guides/secrets'
  if (section === 'd' || section === 'new') return kind === 'variable' ? 'guides/variables#in-the-console' : `${clusterTopics[section]}#${kind ?? ''}`
  return clusterTopics[section]
}
