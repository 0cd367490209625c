// Icons, texts and links of elements and edges.
import { ArrowLeftRight, Box, Braces, Clock, Database, Folder, Globe, Inbox, ListChecks, type LucideIcon, Mail, Network, Plug, Radio, Users } from 'lucide-react'
import type { FlowTraffic } from '../../api/types'
import { objectAt } from '../../shared/health/action'
import type { MessageFilter } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { number, optionalText, t } from '../../text'
import type { Edge, Element } from './graph'

const typeIcons: Readonly<Record<string, LucideIcon>> = {
  http: Globe, websocket: ArrowLeftRight, sql: Database, redis: Database, ldap: Users, smtp: Mail, imap: Mail, topic: Inbox,
  file: Folder, folder: Folder, ftp: Folder, sftp: Folder, smb: Folder, s3: Box, amqp: Network, mqtt: Network, kafka: Network,
}
const kindIcons: Readonly<Record<string, LucideIcon>> = { service: Braces, job: Clock, topic: Radio }

export const iconOf = ({ kind, type = '', workflow }: Element): LucideIcon => (workflow ? ListChecks : kindIcons[kind] ?? typeIcons[type] ?? Plug)

export const kindText = ({ kind, workflow }: Element): string => (workflow ? t('workflows.workflow') : optionalText(`flow.kind.${kind}`) ?? kind)

/** Why an element cannot work, apart from findings; empty if nothing is known. */
export function stateText(element: Element): string {
  if (element.undefined) return t(element.kind === 'topic' ? 'flow.noSubscription' : 'flow.undefined')
  if (element.disabled) return t('flow.disabled')
  return element.paused ? t('status.paused') : ''
}

/** A rate covers one minute, so a low one is a whole number of calls per minute. */
export const rateText = ({ per_second: rate = 0 }: FlowTraffic): string =>
  (rate < 2 ? t('chart.per.minute', { n: Math.round(60 * rate) }) : t('chart.per.second', { n: number(rate, rate < 10 ? 1 : 0) }))

export const edgeTitle = ({ source, target }: Edge): string => t('flow.edge', { from: source.name, to: target.name })

/** The traffic of an edge in words. */
export const trafficText = (edge: Edge): string =>
  [rateText(edge), edge.failed && t('flow.failedCount', { n: edge.failed }), edge.backlog && t('flow.backlogCount', { n: edge.backlog })].filter(Boolean).join(', ')

export const pageOf = (cluster: string, { kind, name }: Element): string => (kind === 'topic' ? href(['c', cluster, 'queues']) : objectAt(cluster, kind, name))

const isNested = (service: Element) => service.incoming.some((edge) => edge.source.kind === 'service' && !edge.source.workflow)

/** Selects the messages that passed through an element. The message log records a publication like a call of a connection. */
export function messagesOf(element: Element): MessageFilter {
  if (element.kind === 'channel') return { channel: element.name }
  if (element.kind === 'service') return isNested(element) ? { invoked: element.name } : { service: element.name }
  if (element.kind === 'job') return { job: element.name }
  // A source connection, or a topic to which no service publishes: the messages of its channels.
  if (element.outgoing.length > 0 && element.incoming.length === 0) return { channel: element.outgoing.map((edge) => edge.target.name).join(',') }
  return { outgoing: element.name }
}

export function messagesOn({ source, target }: Edge): MessageFilter {
  if (target.kind === 'channel') return messagesOf(target)
  if (source.kind !== 'service') return messagesOf(source)
  if (target.kind !== 'service') return { ...messagesOf(source), outgoing: target.name }
  if (source.workflow) return { service: target.name, transport: 'workflow' } // each step is a message of its own
  // Messages can be filtered by their first service and one other.
  return { invoked: target.name, service: isNested(source) ? undefined : source.name }
}
