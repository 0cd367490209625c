// Findings that the to-do list reports too, in the terms of the person who resolves them.
import type { Finding, IntegrationSummary, TodoItem } from '../../api/types'
import { t } from '../../text'
import { type Subject, titleOf } from './describe'

/** The kinds of items that say that an integration's targets may have wrong data. */
const decisionKinds: readonly string[] = ['not_removed', 'unconfirmed_keys', 'affected_inputs']

/** The kinds of items that resolve a condition. */
const itemKinds: Readonly<Record<string, readonly string[]>> = {
  unresolved: ['failed_messages', 'rejected_records', 'changed_input', 'outcome'],
  unknown_outcome: ['outcome'], input_changed: ['changed_input'], workflow_parked: ['parked_run'], workflow_failed: ['failed_runs'],
  decision_needed: decisionKinds,
}

const isOfIntegration = ({ kind }: TodoItem): boolean => kind === 'rejected_records' || kind === 'changed_input' || decisionKinds.includes(kind)

/** A viewer's items have only a subject, from which an integration's service usually follows. */
const serviceOf = (item: TodoItem): string => item.service ?? (isOfIntegration(item) ? `${item.subject}.run` : item.subject)

const itemsFor = ({ condition, kind, name }: Subject, items: readonly TodoItem[]): TodoItem[] =>
  items.filter((one) => kind === 'service' && itemKinds[condition]?.includes(one.kind) && serviceOf(one) === name)

const isStoppedQueue = ({ condition, name }: Subject, items: readonly TodoItem[]): boolean =>
  condition === 'channel_down' && items.some(({ reason, failure }) => reason === 'queue_stopped' && failure?.sample.channel === name)

export const isListed = (finding: Finding, items: readonly TodoItem[]): boolean => itemsFor(finding, items).length > 0 || isStoppedQueue(finding, items)

export const hasRejectedRecords = (finding: Subject, items: readonly TodoItem[]): boolean => itemsFor(finding, items).some(({ kind }) => kind === 'rejected_records')

/** The item of an integration's rejected records, if they are all that a finding counts. */
export const rejectedRecordsOf = (finding: Subject, items: readonly TodoItem[]): TodoItem | undefined =>
  itemsFor(finding, items).find(({ kind, count }) => kind === 'rejected_records' && count >= (finding.value ?? 0))

/** Names the target whose queue has that service or channel. */
export function receiverOf({ kind, name }: Pick<Subject, 'kind' | 'name'>, integrations: readonly IntegrationSummary[]): string | undefined {
  for (const one of integrations) {
    const queue = one.queues?.find(({ service, channel }) => (kind === 'service' && service === name) || (kind === 'channel' && channel === name))
    if (queue) return `${one.name} → ${queue.target}`
  }
  return undefined
}

/** Names an integration instead of its generated service. */
export function listedTitle(finding: Subject, items: readonly TodoItem[], integrations: readonly IntegrationSummary[] = []): string {
  const name = receiverOf(finding, integrations) ?? integrationOf(finding, integrations) ?? itemsFor(finding, items).find(isOfIntegration)?.subject ?? finding.name
  if (rejectedRecordsOf(finding, items)) return t('todo.title.rejected_records', { name, n: finding.value ?? 0 })
  return titleOf({ ...finding, name })
}

/** The name of the integration that has generated a service. */
export const integrationOf = ({ kind, name }: Pick<Subject, 'kind' | 'name'>, integrations: readonly IntegrationSummary[]): string | undefined =>
  integrations.find(({ service }) => kind === 'service' && service === name)?.name
