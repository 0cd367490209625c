// The manual page of every screen. A screen that is missing here is a type error in places.ts or App.tsx.
import type { Route } from '../shared/router/router'

/** Screens outside a cluster, by the first part of their address. A value is a page below docs, with an optional anchor. */
export const appTopics = {
  '': 'tasks/desktop#find-your-way',
  about: 'tasks/desktop',
  add: 'tasks/desktop',
  claim: 'tasks/access#first-administrator',
  compare: 'tasks/promotion',
  manual: 'README',
  open: 'tasks/desktop',
  preferences: 'reference/desktop#safeguards-and-local-data',
  rollouts: 'tasks/rollouts',
  setup: 'start/setup#in-the-desktop-app',
  todo: 'tasks/todo',
}

/** Screens of a cluster, by the part of their address that follows the cluster. */
export const clusterTopics = {
  '': 'reference/health',
  access: 'reference/security#roles',
  accounts: 'tasks/access#accounts-and-tokens',
  'alert-rules': 'tasks/alert-rules',
  alerts: 'tasks/alerts',
  apply: 'reference/desktop#change-the-configuration',
  audit: 'reference/access#audit-log',
  backup: 'tasks/backup',
  balancer: 'reference/balancer',
  d: 'reference/kinds',
  devices: 'tasks/devices-app',
  drift: 'tasks/drift',
  export: 'reference/desktop#change-the-configuration',
  flow: 'reference/flow-map',
  guide: 'tasks/builder',
  history: 'reference/desktop#change-the-configuration',
  integrations: 'tasks/integrations',
  jobs: 'tasks/scheduler',
  keys: 'reference/access#secrets',
  logs: 'tasks/logs',
  manual: 'README',
  messages: 'tasks/messages',
  new: 'reference/kinds',
  nodes: 'tasks/clusters',
  notifiers: 'tasks/alerts',
  odb: 'reference/odb',
  outcomes: 'tasks/messages#settle-an-outcome',
  package: 'tasks/services',
  queues: 'reference/topics#backlogs',
  rejected: 'tasks/integrations',
  resume: 'tasks/restore#paused-restore',
  services: 'tasks/services',
  settings: 'reference/desktop#safeguards-and-local-data',
  'sign-in': 'tasks/access',
  state: 'reference/state',
  statistics: 'reference/statistics',
  timeline: 'reference/alerts#when-an-incident-ends',
  upgrade: 'tasks/upgrade',
  workflows: 'tasks/workflows',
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
  if ((section === 'd' || section === 'new') && kind === 'secret') return 'tasks/secrets'
  if (section === 'd' || section === 'new') return kind === 'variable' ? 'tasks/variables' : `${clusterTopics[section]}#${kind ?? ''}`
  return clusterTopics[section]
}
