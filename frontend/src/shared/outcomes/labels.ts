import type { OnceRecord } from '../../api/types'
import { t } from '../../text'
import type { Verb } from './queries'

/** Settling a completed operation corrects its result. */
export const decisionLabel = (record: OnceRecord, verb: Verb): string => t(record.state === 'done' && verb === 'settle' ? 'outcomes.correct' : `outcomes.${verb}`)

export const businessKeys = (record: OnceRecord): string => record.keys?.map(({ name, value }) => `${name}=${value}`).join(', ') ?? '–'

export const operation = ({ target, key, value }: OnceRecord): string => (target ?? key) + (value === undefined ? '' : ` = ${value}`)
