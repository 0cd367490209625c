// The kinds of sources, steps and targets, and their titles in the editor.
import {
  Cable, Calculator, Clock, CodeXml, Database, FileOutput, FolderInput, Funnel, Gauge, GitCompareArrows, Globe, HeartPulse, Inbox, Layers, ListFilter, type LucideIcon, Mail, Radio, Reply, Search, Send, Settings, ShieldCheck, SquareTerminal,
} from 'lucide-react'
import type { IntegrationCondition, IntegrationLookup, IntegrationPreviewStage, IntegrationProblem, IntegrationSource, IntegrationStep, IntegrationTarget } from '../../../api/types'
import { t } from '../../../text'
import { isWithin, optionText } from './context'
import type { Draft, List, Part } from './draft'
import { pathLabel } from './paths'

export const stepKinds = ['filter', 'check', 'compute', 'lookup', 'list', 'group', 'changed'] as const
export const targetKinds = ['sql', 'statement', 'http', 'soap', 'file', 'mail', 'publish', 'hl7', 'reply'] as const

export const newLookups: Record<'table' | 'query' | 'request' | 'file', IntegrationLookup> = {
  table: { table: { connection: '', driver: '', table: '', match: {} } }, query: { query: { connection: '', sql: '' } }, request: { request: { connection: '' } },
  file: { file: { connection: '', name: '', format: 'csv', match: {} } },
}

export const stepKind = (step: IntegrationStep) => stepKinds.find((kind) => step[kind]) ?? 'compute'
export const targetKind = (target: IntegrationTarget) => targetKinds.find((kind) => target[kind]) ?? 'soap'

/** The channel's transport, or what the job reads. */
export function sourceKind({ channel, query, request }: IntegrationSource): string {
  if (channel) return (channel['transport'] as string | undefined) ?? 'http'
  return query ? 'query' : request ? 'request' : 'schedule'
}

export const icons = { filter: Funnel, check: ShieldCheck, compute: Calculator, lookup: Search, list: ListFilter, group: Layers, changed: GitCompareArrows, sql: Database, statement: SquareTerminal, http: Send, soap: CodeXml, file: FileOutput, mail: Mail, publish: Inbox, hl7: HeartPulse, reply: Reply }

const sourceIcons: Record<string, LucideIcon> = {
  file: FolderInput, http: Globe, query: Database, request: Globe, schedule: Clock, topic: Inbox, amqp: Inbox, kafka: Inbox, mqtt: Radio, imap: Mail, tcp: HeartPulse, sql: Database, modbus: Gauge, opcua: Gauge,
}

/** Something that the user can select. */
export interface Entry {
  id: string
  /** Its location in problems. */
  at: string
  icon: LucideIcon
  title: string
  detail?: string | undefined
  stage?: IntegrationPreviewStage | undefined
  /** Its name in the preview's rejections. */
  rejects?: string
  member?: { list: List; index: number; part: Part }
}

function conditionText({ all, any, field, is = '', value, values, other, expression }: IntegrationCondition): string | undefined {
  const members = all ?? any
  if (members) return t('builder.conditions', { n: members.length })
  return field ? `${pathLabel(field)} ${optionText('is', is)} ${value ?? values?.join(', ') ?? pathLabel(other ?? '')}` : expression
}

function stepDetail({ filter, check, group, changed, name }: IntegrationStep): string | undefined {
  const condition = filter ?? check?.that
  return condition ? conditionText(condition) : (group?.by ?? changed?.key)?.map(pathLabel).join(', ') ?? (name && `$${name}`)
}

function destinationText({ name, when, otherwise, sql, http, soap, file, mail, publish, hl7, reply, connection }: IntegrationTarget): string | undefined {
  const route = when ? conditionText(when) : otherwise ? optionText('routing', 'otherwise') : undefined
  if (reply) return [reply.status ?? 200, route].filter(Boolean).join(': ')
  return [route, sql?.table, http?.path, soap?.operation, file && connection, mail?.to?.[0], publish?.topic, hl7 && name, connection].find(Boolean)
}

/** Starts with the target's name if another card would look the same. */
function targetDetail(target: IntegrationTarget, all: readonly IntegrationTarget[]): string | undefined {
  const text = destinationText(target)
  const hasTwin = all.some((other) => other !== target && targetKind(other) === targetKind(target) && destinationText(other) === text)
  return hasTwin ? [target.name, text].filter(Boolean).join(': ') : text
}

/** The source, the steps, the targets and the general settings. */
export function entriesOf({ model, steps, targets, preview }: Draft): [Entry, ...Entry[]] {
  const { source } = model
  const data = preview?.data
  const origin = [source.channel?.['path'], source.channel?.['connection'], source.query?.connection, source.request?.connection].find((one) => typeof one === 'string')
  const member = (list: List, index: number, part: Part) => ({ id: part.id, at: `${list}.${index}`, stage: data?.[list][index], member: { list, index, part } })
  return [
    { id: 'source', at: 'source', rejects: 'source', icon: sourceIcons[sourceKind(source)] ?? Cable, title: optionText('source', sourceKind(source)), detail: origin, stage: data?.source },
    ...steps.map((part, i) => {
      const step = model.steps?.[i] ?? {}
      return { ...member('steps', i, part), rejects: `steps.${i}`, icon: icons[stepKind(step)], title: optionText('step', stepKind(step)), detail: stepDetail(step) }
    }),
    ...targets.map((part, i) => {
      const target = model.targets[i] ?? { name: '' }
      return { ...member('targets', i, part), rejects: `targets.${target.name}`, icon: icons[targetKind(target)], title: optionText('target', targetKind(target)), detail: targetDetail(target, model.targets) }
    }),
    { id: 'general', at: '', icon: Settings, title: t('builder.general'), detail: t('builder.general.detail'), stage: data?.source },
  ]
}

/** The general settings get the problems that belong to no other entry. A missing target is marked at its button. */
export const problemsOf = (entry: Entry, problems: readonly IntegrationProblem[]): IntegrationProblem[] =>
  problems.filter(({ at }) => (entry.at === '' ? !/^(source|steps\.\d|targets(\.\d|$))/.test(at) : isWithin(at, entry.at)))
