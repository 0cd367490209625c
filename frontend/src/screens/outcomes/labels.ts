import type { OnceRecord } from '../../api/types'
import { t, time } from '../../text'
import type { Verb } from './queries'

/** Settling a completed operation corrects its result. */
export const decisionLabel = (record: OnceRecord, verb: Verb): string => t(record.state === 'done' && verb === 'settle' ? 'outcomes.correct' : `outcomes.${verb}`)

export const businessKeys = (record: OnceRecord): string => record.keys?.map(({ name, value }) => `${name}=${value}`).join(', ') ?? '–'

export const operation = ({ target, key, value }: OnceRecord): string => (target ?? key) + (value === undefined ? '' : ` = ${value}`)

/** Replaces the advice for the CLI in a line of a decision's warning. */
export function warningText(line: string): string {
  const at = /for the attempt at (\S+), then decide/.exec(line)?.[1]
  return at === undefined ? recordWarning(line) : t(line.includes(' is unknown again;') ? 'outcomes.unknown.again' : 'outcomes.unknown.other', { at: time(at) })
}

/** Translates a record's warning about device writes, naming the buttons instead of the commands. */
export function recordWarning(warning: string): string {
  const [, position, open] = /before its write (\d+),.*? not yet matched: (.*)\. Settle it/s.exec(warning) ?? []
  if (position && open) return t('outcomes.warning.held', { position, writes: open }) + (warning.endsWith('any value') ? ` ${t('outcomes.warning.varies')}` : '')
  const omitted = /may have omitted: (.*)\. Settle it/s.exec(warning)?.[1]
  if (omitted) return t('outcomes.warning.omitted', { writes: omitted })
  const later = /after this write, starting with (.*)\. Releasing/s.exec(warning)?.[1]
  if (later) return t('outcomes.warning.order', { writes: later })
  if (warning.startsWith('its function was interrupted')) return t('outcomes.warning.partial')
  if (warning.startsWith('it ran together')) return t('outcomes.warning.shared')
  return warning.startsWith('any device writes') ? t('outcomes.warning.unrecorded') : warning
}
