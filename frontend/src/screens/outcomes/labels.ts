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
  return at === undefined ? line : t(line.includes(' is unknown again;') ? 'outcomes.unknown.again' : 'outcomes.unknown.other', { at: time(at) })
}
