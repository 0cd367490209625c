// The labels of the forms' choices, for screens that show a value without its schema.
import { currentLanguage, type Language, t } from '../../text'
import catalog from '../../text/forms/choices.json'

/** The labels of values, or "verbatim" for standard names such as HS256. */
export const choices = new Map<string, string | Record<string, Record<Language, string>>>(Object.entries(catalog))

/** The label of a value of the field at a path, such as "outgoing.driver". An unknown value is returned unchanged. */
export function choiceLabel(path: string, value: string): string {
  const entry = choices.get(path)
  return (typeof entry === 'string' ? undefined : entry?.[value]?.[currentLanguage()]) ?? value
}

/** The transport of a channel, or of a message, which can also come from a job or a workflow. */
export function transportLabel(transport: string): string {
  if (transport === 'workflow') return t('workflows.workflow')
  if (transport === 'late_ack') return t('messages.lateAck')
  return transport === 'scheduler' ? t('kinds.one.job') : choiceLabel('channel.transport', transport)
}

/** The type of the cluster's own database. */
export const databaseLabel = (kind: string): string => (kind === 'replicated' ? t('setup.odb.replicated') : choiceLabel('outgoing.driver', kind))
