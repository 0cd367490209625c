import type { OnceRecord } from '../../api/types'
import { t } from '../../text'
import type { Verb } from './queries'

/** Settling a completed operation corrects its result. */
export function decisionLabel(record: OnceRecord, verb: Verb): string {
  if (record.kind === 'mail' || record.kind === 'hl7' || record.kind === 'commit') return t(`outcomes.${record.kind}.${verb}`)
  return t(record.state === 'done' && verb === 'settle' ? 'outcomes.correct' : `outcomes.${verb}`)
}

export function decisionHelp(record: OnceRecord, verb: Verb): string {
  if (record.kind === 'mail' || record.kind === 'hl7' || record.kind === 'commit') return t(`outcomes.${record.kind}.${verb}.help`)
  return t(record.state === 'done' ? `outcomes.${verb}.force` : `outcomes.${verb}.help`)
}

export const businessKeys = (record: OnceRecord): string => record.keys?.map(({ name, value }) => `${name}=${value}`).join(', ') ?? '–'

export function operation({ kind, target, key, value, recipients, subject = '' }: OnceRecord): string {
  if (kind === 'hl7') return t('outcomes.hl7', { subject }).trim()
  if (kind === 'commit') return t(value ? 'outcomes.commit.first' : 'outcomes.commit', { tables: target ?? '', row: value ?? '' })
  if (kind === 'mail') return recipients === undefined ? t('outcomes.mail') : t('outcomes.mail.to', { recipients, subject })
  return (target ?? key) + (value === undefined ? '' : ` = ${value}`)
}
