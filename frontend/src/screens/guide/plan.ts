// Turns the user's choices into a package and definitions. It has no side effects.
import { privateNetwork } from '../../shared/connections/network'
import type { Rule } from '../../shared/jobs/rules'
import type { Files } from '../../shared/packages/files'
import { createTable, serviceName, type Target, type TemplateLanguage, templateFiles } from '../../shared/packages/templates'

export const sources = ['http', 'schedule', 'file', 'topic'] as const
export type Source = (typeof sources)[number]

/** A text field that is undefined follows the name; see `defaults`. A connection of '' means a new one. */
export interface Choices {
  name: string
  /** Set if only a channel or job is added to this existing service. */
  service?: string | undefined
  source: Source
  method: string
  path?: string
  access: 'key' | 'credential' | 'public'
  credential: string
  /** The HTTP channel stores each request and responds at once. */
  queued?: boolean
  rule: Rule
  zone: string
  /** The job's payload, as JSON text. */
  payload: string
  inbox: string
  inboxFolder?: string
  topic?: string
  language: TemplateLanguage
  target: Target
  connection: string
  /** Driver of an existing SQL connection. */
  driver?: string | undefined
  table?: string
  url: string
  allow?: string
  /** The security definition of a new HTTP connection. */
  security?: string | undefined
  apiPath: string
  outboxFolder?: string
}

export const sampleInput = '{"message": "Hello"}'

export const initialChoices = (name: string, zone: string): Choices => ({
  name, source: 'http', method: 'POST', access: 'key', credential: '', rule: { interval: '5m' }, zone, payload: sampleInput, inbox: '',
  language: 'typescript', target: 'sql', connection: '', url: '', apiPath: '',
})

/** The values of the fields that follow the name until the user edits them. */
export const defaults = (c: Choices) => ({
  path: c.path ?? `/${c.name.replaceAll('.', '/')}`,
  inboxFolder: c.inboxFolder ?? `${c.name}-in`,
  outboxFolder: c.outboxFolder ?? `${c.name}-out`,
  topic: c.topic ?? c.name,
  table: c.table ?? c.name.toLowerCase().replace(/\W/g, '_').slice(0, 30),
  allow: c.allow ?? privateNetwork(c.url),
})

export interface NewDefinition {
  kind: string
  name: string
  spec: Record<string, unknown>
}

export interface Plan {
  service: string
  /** Connections and credentials, which must exist before the service and its trigger. */
  prerequisites: NewDefinition[]
  /** Absent if the service exists. */
  code?: { name: string; files: Files }
  /** The channel or job, which is created last because it starts the traffic. */
  trigger: NewDefinition
}

/** `apiKey` is used only for a new credential, and `payload` only for a job. */
export function planOf(c: Choices, apiKey: string, payload: unknown, httpSettings: object = {}): Plan {
  const service = c.service ?? serviceName(c.name, c.target)
  const { needs, trigger } = sourceOf(c, service, apiKey, payload)
  if (c.service !== undefined) return { service, prerequisites: needs, trigger }
  const created = c.connection === '' ? targetConnection(c, httpSettings) : undefined
  const files = templateFiles({
    name: c.name, language: c.language, target: c.target, connection: created?.name ?? c.connection,
    table: defaults(c).table, driver: created ? 'sqlite' : c.driver ?? 'sqlite', tableExists: created !== undefined, path: created ? '' : c.apiPath.trim(),
  })
  return { service, prerequisites: [...needs, ...(created ? [created] : [])], code: { name: c.name, files }, trigger }
}

const folder = (name: string, root: string): NewDefinition => ({ kind: 'outgoing', name, spec: { type: 'folder', folder: { root: root.trim() } } })

function targetConnection(c: Choices, httpSettings: object): NewDefinition | undefined {
  const { table, allow, outboxFolder } = defaults(c)
  const networks = allow.split(/[\s,]+/).filter(Boolean)
  return {
    sql: { kind: 'outgoing', name: `${c.name}.db`, spec: { type: 'sql', driver: 'sqlite', database: `${c.name}.sqlite`, init: [createTable(table, 'sqlite')] } },
    http: { kind: 'outgoing', name: `${c.name}.api`, spec: { type: 'http', url: c.url.trim(), ...httpSettings, ...(networks.length > 0 && { allow: networks }), ...(c.security && { security: c.security }) } },
    file: folder(`${c.name}.outbox`, outboxFolder),
    respond: undefined,
  }[c.target]
}

function sourceOf(c: Choices, service: string, apiKey: string, payload: unknown): { needs: NewDefinition[]; trigger: NewDefinition } {
  const { path, inboxFolder, topic } = defaults(c)
  const channel = (spec: Record<string, unknown>): NewDefinition => ({ kind: 'channel', name: c.name, spec: { ...spec, service } })
  if (c.source === 'schedule') return { needs: [], trigger: { kind: 'job', name: c.name, spec: { ...c.rule, zone: c.zone, service, ...(payload !== undefined && { payload }) } } }
  if (c.source === 'topic') return { needs: [], trigger: channel({ transport: 'topic', topic: { name: topic.trim() } }) }
  if (c.source === 'file') {
    const needs = c.inbox === '' ? [folder(`${c.name}.inbox`, inboxFolder)] : []
    // An existing connection may be a remote server, so it keeps the more cautious default timing.
    const file = { pattern: '*.{json,xml,csv}', ...(c.inbox === '' && { settle: '2s', every: '1s' }) }
    return { needs, trigger: channel({ transport: 'file', connection: needs[0]?.name ?? c.inbox, file }) }
  }
  const needs = c.access === 'key' ? [{ kind: 'security', name: `${c.name}.key`, spec: { type: 'apikey', username: c.name, key: apiKey } }] : []
  return { needs, trigger: channel({ method: c.method, path: path.trim(), ...(c.queued && { async: true }), ...(c.access !== 'public' && { security: [needs[0]?.name ?? c.credential] }) }) }
}
