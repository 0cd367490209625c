// Where the messages behind a figure are, the trace of a correlation id, the lines of the
// log and the line of source: every screen that tells of one of these leads there.
import { href } from './router'

/** What selects messages; the address of their screen has the same words. */
export const messageFields = ['channel', 'job', 'service', 'outgoing', 'outcome', 'unresolved', 'cause', 'invoked', 'node', 'transport', 'search', 'key', 'last', 'from', 'to'] as const
export type MessageField = (typeof messageFields)[number]
export type MessageFilter = Partial<Record<MessageField, string | undefined>>

export const messagesAt = (cluster: string, filter: MessageFilter = {}): string => href(['c', cluster, 'messages'], filter)

/** Those that failed of late. Refused ones are their senders' fault, and not among them. */
export const failedAt = (cluster: string, filter: MessageFilter = {}): string => messagesAt(cluster, { outcome: 'failed', last: '1h', ...filter })

/** All that happened under a correlation id. */
export const traceAt = (cluster: string, cid: string, more: { message?: string } = {}): string => href(['c', cluster, 'messages', cid], more)

/** The timeline of a business key, given as VALUE or NAME=VALUE. */
export const keyAt = (cluster: string, key: string): string => href(['c', cluster, 'messages'], { view: 'timeline', key })

export type RunFilter = Partial<Record<'workflow' | 'state' | 'step' | 'reason' | 'q', string | undefined>>

export const runsAt = (cluster: string, filter: RunFilter = {}): string => href(['c', cluster, 'workflows'], filter)

/** The timeline of a workflow's run. */
export const runAt = (cluster: string, workflow: string, id: string): string => href(['c', cluster, 'workflows', workflow, id])

export const logsAt = (cluster: string, filter: Record<string, string | undefined> = {}): string => href(['c', cluster, 'logs'], filter)

/** The source of a service at a place such as orders.ts:12, in the version that ran. */
export function sourceAt(cluster: string, service: string, place: string, version?: string): string {
  const [, file = place, line] = /^(.*?):(\d+)(?::\d+)?$/.exec(place) ?? []
  return href(['c', cluster, 'services', service], { tab: 'source', file, line, hash: version })
}

export const integrationAt = (cluster: string, name: string): string => href(['c', cluster, 'integrations', name])

/** The editor of an integration. `input` is the ID of a stored input that the editor loads as its sample. */
export const editorAt = (cluster: string, name: string, input?: string): string => href(['c', cluster, 'guide'], { edit: name, rejected: input })

/** The to-do list of one cluster, or of one of its services. */
export const todoAt = (cluster: string, service?: string): string => href(['todo'], { cluster, service })
