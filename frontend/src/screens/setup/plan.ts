// What the user chose in the wizard, and the request and command that follow from it.
import type { Cluster, Setup, SetupHost } from '../../api/types'
import type { Words } from '../../shared/router/actions'
import type { Key } from '../../text'
import { nameError } from './names'

export const actions = ['init', 'join', 'replace', 'restore'] as const
export type Action = (typeof actions)[number]

export const odbKinds = ['replicated', 'sqlite', 'server'] as const

export interface Plan {
  action: Action
  /** Keys of node.toml. An empty value keeps the default, or the value of the cluster or backup. */
  settings: Record<string, string>
  odb: (typeof odbKinds)[number]
  dsn: string
  password: string
  repeated: string
  /** ID of the saved cluster to join; empty if a token is pasted. */
  cluster: string
  token: string
  /** Name of the failed node. */
  replaces: string
  file: File | undefined
  passphrase: string
  oldNodesStopped: boolean
  /** Otherwise the restored cluster is a test copy. */
  replaceCluster: boolean
  paused: boolean
  /** Has no default: a test copy must not take over the relay's port, and a real site may need it. */
  tunnels: 'start' | 'wait' | ''
}

const minPassword = 10
const firstUnprivilegedPort = 1024

export const emptyPlan: Plan = {
  action: 'init', settings: {}, odb: 'replicated', dsn: '', password: '', repeated: '', cluster: '', token: '', replaces: '', file: undefined, passphrase: '', oldNodesStopped: false,
  replaceCluster: false, paused: true, tunnels: '',
}

export const joins = (plan: Plan): boolean => plan.action === 'join' || plan.action === 'replace'

/** The settings to send, without those of another action and those that the host has fixed. */
export function settingsOf(plan: Plan, host: SetupHost): Record<string, string> {
  const chosen = { ...plan.settings }
  if (plan.action !== 'init') chosen.cluster = ''
  if (plan.action === 'replace') chosen.name = plan.replaces
  if (joins(plan)) chosen.floating_address = ''
  else chosen.odb = { replicated: 'replicated', sqlite: '', server: plan.dsn }[plan.odb]
  const sent = (key: string) => !host.fixed.includes(key) || (key === 'name' && plan.action === 'replace')
  return Object.fromEntries(Object.entries(chosen).map(([key, value]) => [key, value.trim()] as const).filter(([key, value]) => value !== '' && sent(key)))
}

export function requestOf(plan: Plan, host: SetupHost, token: string): Setup {
  const settings = settingsOf(plan, host)
  if (plan.action === 'init') return { action: 'init', settings, password: plan.password }
  if (plan.action === 'restore') {
    const pause = plan.paused && { paused: true, start_tunnels: plan.tunnels === 'start' }
    return { action: 'restore', settings, passphrase: plan.passphrase, ...pause, ...(plan.replaceCluster && { replace_cluster: true }) }
  }
  return { action: 'join', settings, token, replace: plan.action === 'replace' }
}

/** What the user must still do before the setup can start, in the order of the form. */
export function missingSteps(plan: Plan, host: SetupHost): Key[] {
  const { name, cluster } = settingsOf(plan, host)
  const creates = plan.action === 'init'
  const restores = plan.action === 'restore'
  const needsDSN = !joins(plan) && plan.odb === 'server' && !host.fixed.includes('odb')
  const steps: [boolean, Key][] = [
    [nameError(cluster) !== undefined, 'setup.missing.cluster'],
    [creates && plan.password.length < minPassword, 'setup.missing.password'],
    [creates && plan.password.length >= minPassword && plan.password !== plan.repeated, 'setup.missing.repeated'],
    [joins(plan) && plan.cluster === '' && plan.token.trim() === '', 'setup.missing.token'],
    [plan.action === 'replace' && plan.replaces.trim() === '', 'setup.missing.failed'],
    [restores && plan.file === undefined, 'setup.missing.file'],
    [restores && plan.passphrase === '', 'setup.missing.passphrase'],
    [restores && plan.paused && plan.tunnels === '', 'setup.missing.tunnels'],
    [restores && !plan.paused && !plan.oldNodesStopped, 'setup.missing.stopped'],
    [nameError(name) !== undefined, 'setup.missing.name'],
    [needsDSN && plan.dsn.trim() === '', 'setup.missing.dsn'],
  ]
  return steps.filter(([isMissing]) => isMissing).map(([, step]) => step)
}

const isOnThisComputer = ({ urls }: Cluster): boolean => urls.every((url) => /^https:\/\/(127\.|localhost[:/]|\[::1\])/.test(url))

/** The ID of the cluster to propose for a join: the requested one, or else the one that a host can most likely reach. */
export function proposedCluster(joinable: readonly Cluster[], requested: string): string {
  const drawbacks = (one: Cluster): number => [one.state !== 'up', isOnThisComputer(one), one.copy_of].filter(Boolean).length
  return (joinable.find(({ id }) => id === requested) ?? joinable.toSorted((a, b) => drawbacks(a) - drawbacks(b))[0])?.id ?? ''
}

/** Whether the settings require capabilities that the packaged service lacks. */
export function needsRoot(settings: Record<string, string>): boolean {
  const ports = [settings.traffic, settings.control].map((address) => Number(/:(\d+)$/.exec(address ?? '')?.[1]))
  return settings.floating_address !== undefined || ports.some((port) => port > 0 && port < firstUnprivilegedPort)
}

/** The equivalent command, with placeholders for the link, the token and the DSN, which are secret. */
export function commandOf(plan: Plan, host: SetupHost, forwarded = false): Words {
  const settings = settingsOf(plan, host)
  if (plan.odb === 'server' && settings.odb) settings.odb = 'DSN'
  const pause = plan.paused ? ['--paused', ...(plan.tunnels === 'start' ? ['--start-tunnels'] : [])] : []
  const replacement = plan.replaceCluster ? ['--replace-cluster'] : []
  const action = { init: ['--init'], join: ['--join', 'TOKEN'], replace: ['--join', 'TOKEN', '--replace', plan.replaces || 'NAME'], restore: ['--restore', plan.file?.name ?? 'FILE', ...replacement, ...pause] }[plan.action]
  const flags = Object.entries(settings).filter(([key]) => key !== 'name' || plan.action !== 'replace').flatMap(([key, value]) => ['--set', `${key}=${value}`])
  if (forwarded) action.splice(0, 2, '--forward')
  return ['setup', 'LINK', ...action, ...flags]
}
